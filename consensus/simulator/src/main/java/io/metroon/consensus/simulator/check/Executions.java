package io.metroon.consensus.simulator.check;

import io.metroon.consensus.Entry;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which chosen commands took effect. A replica adds a session and a number to each command, and proposes it again if it
 * doesn't know the outcome. The command must take effect once, and at the same slot on all replicas.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class Executions {
    /** The header of a command: format, session, number in the session, lowest pending number. */
    private static final int CALL_HEADER_BYTES = 1 + 3 * Long.BYTES;

    private record Call(long session, long sequence) {}

    private static final byte[] SKIPPED = {};

    private final Map<Long, byte[]> bySlot = new HashMap<>();
    private final Map<Call, Long> slots = new HashMap<>();

    /** The command that took effect at a slot; null if none did, or no replica has been there. */
    public byte @Nullable [] at(long slot) {
        byte[] command = bySlot.get(slot);
        return command == SKIPPED ? null : command;
    }

    void executed(Entry chosen, byte[] command) {
        byte[] known = bySlot.putIfAbsent(chosen.slot(), command.clone());
        if (known == SKIPPED) {
            throw new Violation(
                    Invariant.REPLICAS_AGREE, "one replica skipped slot " + chosen.slot() + ", another executed it");
        }
        Long first = slots.putIfAbsent(callOf(chosen), chosen.slot());
        if (first != null && first != chosen.slot()) {
            throw new Violation(
                    Invariant.ACKNOWLEDGED_IS_CHOSEN,
                    "the command executed at slot " + first + " was executed again at slot " + chosen.slot());
        }
    }

    void skipped(Entry chosen) {
        byte[] known = bySlot.putIfAbsent(chosen.slot(), SKIPPED);
        if (known != null && known != SKIPPED) {
            throw new Violation(
                    Invariant.REPLICAS_AGREE, "one replica executed slot " + chosen.slot() + ", another skipped it");
        }
    }

    private static Call callOf(Entry chosen) {
        ByteBuffer header = ByteBuffer.wrap(chosen.payload(), 0, CALL_HEADER_BYTES);
        header.get();
        return new Call(header.getLong(), header.getLong());
    }
}
