package io.metroon.client;

/**
 * Revisions in which nothing has changed at or below a path. A watcher that has been told everything up to {@code after} is up to date.
 *
 * @param after the revision of the last change or gap, or the one that was asked for if there is none
 * @param through the newest revision
 */
public record QuietSpan(long after, long through) {}
