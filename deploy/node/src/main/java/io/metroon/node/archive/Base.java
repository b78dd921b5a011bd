package io.metroon.node.archive;

/**
 * A copy of the whole namespace, without its chunks.
 *
 * @param revision of its state
 * @param timeMillis the writer's wall clock when that was its newest state
 * @param bytes its length
 */
record Base(long revision, long timeMillis, long bytes) {}
