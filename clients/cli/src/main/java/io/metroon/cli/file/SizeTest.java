package io.metroon.cli.file;

import io.metroon.cli.console.ByteSize;
import io.metroon.client.Search;
import picocli.CommandLine.ITypeConverter;

/**
 * A condition on a size, such as {@code +10M}.
 *
 * @param sign 1 for more than, -1 for less than, 0 for exactly
 * @param bytes the size to compare with
 */
record SizeTest(int sign, long bytes) {
    boolean matches(long size) {
        return Integer.signum(Long.compare(size, bytes)) == sign;
    }

    /** A search that leaves out most of what doesn't match. */
    Search narrow(Search search) {
        long bound = Math.min(bytes, (1L << 53) - 1);
        Search atLeast = sign < 0 ? search : search.minSize(bound);
        return sign > 0 ? atLeast : atLeast.maxSize(bound);
    }

    static SizeTest parse(String text) {
        int sign = text.startsWith("+") ? 1 : text.startsWith("-") ? -1 : 0;
        return new SizeTest(sign, ByteSize.parse(sign == 0 ? text : text.substring(1)));
    }

    /** Converts an option's value. */
    static final class Converter implements ITypeConverter<SizeTest> {
        @Override
        public SizeTest convert(String text) {
            return parse(text);
        }
    }
}
