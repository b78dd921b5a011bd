package io.metroon.namespace.model;

import io.metroon.namespace.bytes.Utf8;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * A shell pattern for names: {@code *} matches any text, {@code ?} one character, {@code [a-z]} one of a set,
 * {@code [!a-z]} any other, {@code \x} x itself. A character is a UTF-8 sequence, or a single byte where a name is not
 * UTF-8. An unclosed bracket and a trailing backslash match themselves. Matching takes at most the product of the
 * lengths. Immutable.
 */
public final class Glob {
    /** Bytes that are not UTF-8 become code points above all of Unicode. */
    private static final int NOT_UTF8 = 0x110000;

    private final List<IntPredicate> elements = new ArrayList<>();

    /** Matches any text. */
    private record Star() implements IntPredicate {
        @Override
        public boolean test(int character) {
            return true;
        }
    }

    /** How many characters several matches may look at together. For one thread. */
    public static final class Budget {
        private long steps;

        public Budget(long steps) {
            this.steps = steps;
        }

        public boolean isSpent() {
            return steps < 0;
        }

        private boolean spend(int count) {
            steps -= count;
            return !isSpent();
        }
    }

    private Glob(int[] pattern) {
        int at = 0;
        while (at < pattern.length) {
            at = parse(pattern, at);
        }
    }

    /** Compiles a pattern. Every text is valid. */
    public static Glob of(String pattern) {
        return new Glob(pattern.codePoints().toArray());
    }

    private int parse(int[] pattern, int at) {
        int c = pattern[at];
        int close = c == '[' ? closingBracket(pattern, at) : -1;
        if (c == '*') {
            elements.add(new Star());
        } else if (c == '?') {
            elements.add(any -> true);
        } else if (close > 0) {
            elements.add(set(pattern, at + 1, close));
            return close + 1;
        } else if (c == '\\' && at + 1 < pattern.length) {
            int escaped = pattern[at + 1];
            elements.add(other -> other == escaped);
            return at + 2;
        } else {
            elements.add(other -> other == c);
        }
        return at + 1;
    }

    /**
     * The index of the closing bracket, or -1. A bracket right after the opening one or the {@code !} is a member of
     * the set.
     */
    private static int closingBracket(int[] pattern, int open) {
        int first = open + 1 < pattern.length && pattern[open + 1] == '!' ? open + 2 : open + 1;
        for (int i = first + 1; i < pattern.length; i++) {
            if (pattern[i] == ']') {
                return i;
            }
        }
        return -1;
    }

    private static IntPredicate set(int[] pattern, int from, int close) {
        boolean negated = pattern[from] == '!';
        IntPredicate members = c -> false;
        int i = negated ? from + 1 : from;
        while (i < close) {
            boolean range = i + 2 < close && pattern[i + 1] == '-';
            int low = pattern[i];
            int high = range ? pattern[i + 2] : low;
            members = members.or(c -> c >= low && c <= high);
            i += range ? 3 : 1;
        }
        return negated ? members.negate() : members;
    }

    /** Whether the whole name matches. */
    public boolean matches(byte[] name) {
        if (elements.size() == 1 && isStar(0)) {
            return true;
        }
        return matches(characters(name), new Budget(Long.MAX_VALUE));
    }

    /** Whether one of the patterns matches the whole name. The answer is void once the budget is spent. */
    public static boolean anyMatches(List<String> patterns, byte[] name, Budget budget) {
        if (!budget.spend(name.length)) {
            return false;
        }
        int[] text = characters(name);
        return patterns.stream().anyMatch(pattern -> of(pattern).matches(text, budget));
    }

    private boolean matches(int[] text, Budget budget) {
        int element = 0;
        int at = 0;
        int star = -1;
        int starAt = 0;
        while (at < text.length) {
            if (!budget.spend(1)) {
                return false;
            } else if (isStar(element)) {
                star = element++;
                starAt = at;
            } else if (element < elements.size() && elements.get(element).test(text[at])) {
                element++;
                at++;
            } else if (star >= 0) {
                // The last star takes one more character. Earlier stars need no retry.
                element = star + 1;
                at = ++starAt;
            } else {
                return false;
            }
        }
        while (isStar(element)) {
            element++;
        }
        return element == elements.size();
    }

    private boolean isStar(int element) {
        return element < elements.size() && elements.get(element) instanceof Star;
    }

    private static int[] characters(byte[] name) {
        int[] characters = new int[name.length];
        int count = 0;
        for (int i = 0; i < name.length; count++) {
            int length = Utf8.sequenceLength(name, i);
            characters[count] = length == 0 ? NOT_UTF8 + (name[i] & 0xFF) : Utf8.codePoint(name, i, length);
            i += Math.max(length, 1);
        }
        return count == name.length ? characters : java.util.Arrays.copyOf(characters, count);
    }
}
