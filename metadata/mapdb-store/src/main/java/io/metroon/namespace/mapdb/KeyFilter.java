package io.metroon.namespace.mapdb;

/** Tells for most absent keys of a file that they are absent: every new name is looked up in every run first. Thread-safe. */
sealed interface KeyFilter permits BlockedKeyFilter, HeapKeyFilter {
    /** False only if the file lacks the key. */
    boolean mayContain(byte[] key, KeyHash hash);
}
