package io.metroon.namespace.tree;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Tells whether a number was added twice. Takes a bit a number if they are dense, as inodes mostly are, and else up to 4 bytes. */
final class DistinctNumbers {
    private final Map<Long, Block> blocks = new HashMap<>();

    /** The lower 16 bits of numbers whose other bits are equal, in any order. */
    private static final class Block {
        /** So many take as much room as a bit for each. */
        private static final int LISTED_MAX = 4_096;

        private char[] lows = new char[4];
        private int size;
        private @Nullable BitSet bits;

        void add(char low) {
            if (size == LISTED_MAX) {
                bits = new BitSet(1 << 16);
                for (char listed : lows) {
                    bits.set(listed);
                }
                lows = new char[0];
            }
            if (bits == null) {
                lows = size == lows.length ? Arrays.copyOf(lows, 2 * size) : lows;
                lows[size] = low;
            } else {
                bits.set(low);
            }
            size++;
        }

        boolean isDistinct() {
            if (bits != null) {
                return bits.cardinality() == size;
            }
            Arrays.sort(lows, 0, size);
            for (int i = 1; i < size; i++) {
                if (lows[i] == lows[i - 1]) {
                    return false;
                }
            }
            return true;
        }
    }

    void add(long number) {
        blocks.computeIfAbsent(number >>> 16, high -> new Block()).add((char) number);
    }

    /** Whether no number was added twice. */
    boolean areDistinct() {
        return blocks.values().stream().allMatch(Block::isDistinct);
    }
}
