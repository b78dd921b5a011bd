package io.metroon.nio;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.embedded.InMemoryNode;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Paths behave as those of the JDK for Linux. */
class NioPathTest {
    private static final List<String> PATHS = List.of(
            "", "/", ".", "..", "a", "a/", "/a", "a/b", "//a//b/", "/a/b/c", "b/c", "a/../b", "/../a", "../a", "a/./b",
            "x %");

    private static String result(Supplier<@Nullable Object> call) {
        try {
            return String.valueOf(call.get());
        } catch (IllegalArgumentException refused) {
            return "refused";
        }
    }

    private static List<String> describe(Path one, Path other) {
        return Stream.<Supplier<@Nullable Object>>of(
                        one::toString,
                        one::getParent,
                        one::getFileName,
                        one::getRoot,
                        one::getNameCount,
                        one::normalize,
                        () -> one.subpath(0, 1),
                        () -> one.subpath(1, 2),
                        () -> one.resolve(other),
                        () -> one.resolveSibling(other),
                        () -> one.relativize(other),
                        () -> one.startsWith(other),
                        () -> one.endsWith(other),
                        () -> Integer.signum(one.compareTo(other)),
                        () -> one.getFileSystem()
                                .getPathMatcher("glob:{/a,b}/*")
                                .matches(one))
                .map(NioPathTest::result)
                .toList();
    }

    @Test
    void everyPairOfPaths_givesWhatLocalPathsGive() throws IOException {
        try (InMemoryNode node = InMemoryNode.start();
                FileSystem metroon = ProviderTest.open(node, "127.0.0.1")) {
            for (String one : PATHS) {
                for (String other : PATHS) {
                    assertThat(describe(metroon.getPath(one), metroon.getPath(other)))
                            .as("'%s' and '%s'", one, other)
                            .isEqualTo(describe(Path.of(one), Path.of(other)));
                }
                assertThat(Path.of(metroon.getPath(one).toUri()).toString())
                        .isEqualTo(Path.of("/", one).toString());
            }
        }
    }
}
