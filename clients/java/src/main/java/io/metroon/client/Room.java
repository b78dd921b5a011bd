package io.metroon.client;

/**
 * How much can still be written to an open file. Nothing is reserved.
 *
 * @param bytes the least that its quotas and the disk of the answering node have left
 */
public record Room(long bytes) implements Result {}
