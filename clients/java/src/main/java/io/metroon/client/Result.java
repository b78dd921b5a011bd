package io.metroon.client;

/** What an operation returns besides the attributes of an entry; see {@link Outcome.Done}. */
public sealed interface Result permits Page, Bytes, DataRanges, Lease, RangeLock, Room {}
