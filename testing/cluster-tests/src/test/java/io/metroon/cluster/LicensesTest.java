package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code debian/copyright}, which the distribution has as {@code THIRD-PARTY.txt}, gives the license of every jar that ships. */
@Tag("full")
class LicensesTest {
    private static final String FILES = "(?m)^Files: (lib/.+(?:\n .+)*)\nCopyright: .+(?:\n .+)*\nLicense: ";

    /** The words in the first group of each match. */
    private static List<String> words(String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(Launcher.home().resolve("THIRD-PARTY.txt")))
                .results()
                .flatMap(match -> Stream.of(match.group(1).split("\\s+", -1)))
                .toList();
    }

    private static List<Path> jars() throws IOException {
        try (Stream<Path> files = Files.walk(Launcher.home().resolve("lib"))) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .map(Launcher.home()::relativize)
                    .toList();
        }
    }

    private static boolean matches(String glob, Path jar) {
        return jar.getFileSystem().getPathMatcher("glob:" + glob).matches(jar);
    }

    @Test
    void everyLibrary_hasAnEntry() throws IOException {
        List<String> globs = words(FILES);
        assertThat(jars())
                .filteredOn(jar -> !matches("**/metroon-*", jar))
                .isNotEmpty()
                .filteredOn(jar -> globs.stream().noneMatch(glob -> matches(glob, jar)))
                .as("jars that deploy/distribution/debian/copyright lacks")
                .isEmpty();
    }

    @Test
    void everyEntry_namesAJarThatShips() throws IOException {
        List<Path> jars = jars();
        assertThat(words(FILES)).isNotEmpty().allMatch(glob -> jars.stream().anyMatch(jar -> matches(glob, jar)));
    }

    @Test
    void everyLicense_hasItsText() throws IOException {
        assertThat(words("(?m)^License: (.+)"))
                .filteredOn(word -> !word.equals("and"))
                .hasSameElementsAs(words("\n\nLicense: (.+)\n \\S"));
    }
}
