package io.metroon.client;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A shell pattern for one name, with the rules of the servers' listings: {@code *} matches any text, {@code ?} one character,
 * {@code [a-z]} one of a set, {@code [!a-z]} any other, {@code \x} x itself. A character is a UTF-8 sequence, or a single byte
 * where a name is not UTF-8. An unclosed bracket and a trailing backslash match themselves. Matching takes at most the product
 * of the lengths. Immutable.
 */
public final class Glob {
    private static final Pattern ELEMENT = Pattern.compile("(?s)\\[(!?+)(.[^]]*)]|\\\\?(.)");
    private static final Pattern MEMBER = Pattern.compile("(?s)(.)(?:-(.))?");

    /** Stands for a byte that is not UTF-8: half a surrogate pair, which no decoded text has. */
    private static final char NOT_UTF8 = Character.MIN_LOW_SURROGATE;

    private final List<IntPredicate> elements;

    /** Matches any text. */
    private record Star() implements IntPredicate {
        @Override
        public boolean test(int character) {
            return true;
        }
    }

    private Glob(List<IntPredicate> elements) {
        this.elements = elements;
    }

    /** Compiles a pattern. Every text is valid. */
    public static Glob of(String pattern) {
        return new Glob(ELEMENT.matcher(pattern).results().map(Glob::element).toList());
    }

    private static IntPredicate element(MatchResult element) {
        if (element.group(2) != null) {
            IntPredicate members =
                    MEMBER.matcher(element.group(2)).results().map(Glob::range).reduce(none -> false, IntPredicate::or);
            return element.group(1).isEmpty() ? members : members.negate();
        }
        int literal = element.group(3).codePointAt(0);
        return switch (element.group()) {
            case "*" -> new Star();
            case "?" -> any -> true;
            default -> character -> character == literal;
        };
    }

    private static IntPredicate range(MatchResult member) {
        int low = member.group(1).codePointAt(0);
        int high = member.group(2) == null ? low : member.group(2).codePointAt(0);
        return character -> character >= low && character <= high && character != NOT_UTF8;
    }

    /** Whether the whole name matches. */
    public boolean matches(Octets name) {
        int[] text = characters(name.bytes());
        // At i: whether the elements so far match the first i characters.
        boolean[] matched = new boolean[text.length + 1];
        matched[0] = true;
        for (IntPredicate element : elements) {
            if (element instanceof Star) {
                for (int i = 1; i <= text.length; i++) {
                    matched[i] |= matched[i - 1];
                }
            } else {
                for (int i = text.length; i > 0; i--) {
                    matched[i] = matched[i - 1] && element.test(text[i - 1]);
                }
                matched[0] = false;
            }
        }
        return matched[text.length];
    }

    private static int[] characters(byte[] name) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer bytes = ByteBuffer.wrap(name);
        CharBuffer text = CharBuffer.allocate(name.length);
        while (decoder.decode(bytes, text, true).isError()) {
            bytes.get();
            text.put(NOT_UTF8);
        }
        return text.flip().codePoints().toArray();
    }
}
