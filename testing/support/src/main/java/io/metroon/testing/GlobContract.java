package io.metroon.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URLDecoder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** The server and the clients share no class, so each has a glob. Both pass the cases of {@code globs.csv}. */
public abstract class GlobContract {
    /** Whether the glob under test matches the whole name. */
    protected abstract boolean matches(String pattern, byte[] name);

    @ParameterizedTest
    @CsvFileSource(resources = "/io/metroon/testing/globs.csv")
    void pattern_matchesAsInAShell(String pattern, String name, boolean expected) {
        String escapedBytes = new String(name.getBytes(UTF_8), ISO_8859_1).replace("+", "%2B");
        assertEquals(
                expected,
                matches(pattern, URLDecoder.decode(escapedBytes, ISO_8859_1).getBytes(ISO_8859_1)));
    }
}
