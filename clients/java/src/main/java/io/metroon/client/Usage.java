package io.metroon.client;

/**
 * How much the namespace holds, and how much room the answering node has.
 *
 * @param entries names of all types
 * @param bytes the sizes of all files
 * @param freeBytes on the node's disk, without the headroom that it keeps; 0 if unknown
 */
public record Usage(long entries, long bytes, long freeBytes) {}
