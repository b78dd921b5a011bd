package io.metroon.replica.health;

import io.metroon.consensus.Hash128;

/**
 * The digest of a replica's state at a slot. If replicas have different digests at the same slot, one of them is wrong.
 *
 * @param slot a multiple of {@link #EVERY_SLOTS}, or one whose command failed
 * @param digest of the state after it
 */
public record StateChecksum(long slot, Hash128 digest) {
    /** Slots between two checksums. */
    public static final int EVERY_SLOTS = 64;
}
