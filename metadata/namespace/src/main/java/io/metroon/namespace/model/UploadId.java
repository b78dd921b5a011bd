package io.metroon.namespace.model;

/**
 * Identifies an unfinished upload. Each command that stages chunks returns a new id, which replaces the old one.
 *
 * @param deadlineMillis log time at which the upload expires
 * @param number of the content that it will become
 */
public record UploadId(long deadlineMillis, long number) {}
