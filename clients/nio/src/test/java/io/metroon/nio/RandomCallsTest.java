package io.metroon.nio;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.embedded.InMemoryNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same random calls on the provider and in a local directory give the same results and the same kinds of exceptions. */
@Tag("full")
class RandomCallsTest {
    private static final int STEPS = 400;
    private static final List<CopyOption> COPY_OPTIONS =
            List.of(StandardCopyOption.REPLACE_EXISTING, LinkOption.NOFOLLOW_LINKS);

    private static final Set<Integer> WITH_TWO_PATHS = Set.of(6, 7, 8, 10, 11);

    private interface Call {
        Object in(Path top) throws IOException;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomCalls_giveTheResultsOfALocalDirectory(long seed, @TempDir Path local) throws IOException {
        Random random = new Random(seed);
        try (InMemoryNode node = InMemoryNode.start();
                FileSystem metroon = ProviderTest.open(node, "127.0.0.1")) {
            Path top = Files.createDirectory(metroon.getPath("/top"));
            for (int step = 0; step < STEPS; step++) {
                int kind = random.nextInt(14);
                String one = name(random);
                String other = name(random);
                Call call = call(kind, one, other, random);

                assertThat(result(call, top, kind))
                        .as("step %d: call %d with %s and %s", step, kind, one, other)
                        .isEqualTo(result(call, local, kind));
            }
            assertThat(tree(top)).isEqualTo(tree(local)).hasSizeGreaterThan(2);
        }
    }

    private static String name(Random random) {
        return random.ints(1 + random.nextInt(5) / 2, 0, 3)
                .mapToObj(number -> "n" + number)
                .collect(Collectors.joining("/"));
    }

    private static Call call(int kind, String one, String other, Random random) {
        byte[] bytes = new byte[random.nextInt(100)];
        random.nextBytes(bytes);
        int offset = random.nextInt(150);
        CopyOption[] options =
                COPY_OPTIONS.stream().filter(option -> random.nextBoolean()).toArray(CopyOption[]::new);
        return switch (kind) {
            case 0, 1 -> top -> top.relativize(Files.createDirectory(top.resolve(one)));
            case 2 -> top -> top.relativize(Files.write(top.resolve(one), bytes));
            case 3 -> top -> top.relativize(Files.write(top.resolve(one), bytes, StandardOpenOption.APPEND));
            case 4 -> top -> Arrays.toString(Files.readAllBytes(top.resolve(one)));
            case 5 -> top -> Files.deleteIfExists(top.resolve(one));
            case 6 ->
                top -> top.relativize(Files.move(top.resolve(one), top.resolve(other), StandardCopyOption.ATOMIC_MOVE));
            case 7 -> top -> top.relativize(Files.move(top.resolve(one), top.resolve(other)));
            case 8 -> top -> top.relativize(Files.copy(top.resolve(one), top.resolve(other + "c"), options));
            case 9 ->
                top -> top.relativize(Files.createSymbolicLink(
                        top.resolve(one), top.getFileSystem().getPath(other)));
            case 10 -> top -> top.relativize(Files.createLink(top.resolve(one), top.resolve(other)));
            case 11 ->
                top -> top.toRealPath().relativize(top.resolve(one).toRealPath()) + " "
                        + Files.isSameFile(top.resolve(one), top.resolve(other));
            case 12 ->
                top -> {
                    try (FileChannel file =
                            FileChannel.open(top.resolve(one), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                        ByteBuffer read = ByteBuffer.allocate(80);
                        return List.of(
                                file.write(ByteBuffer.wrap(bytes), offset),
                                file.truncate(200).position(offset / 2).read(read),
                                file.size(),
                                Files.size(top.resolve(one)),
                                Arrays.toString(read.array()));
                    }
                };
            default -> RandomCallsTest::tree;
        };
    }

    /** A call with two paths can fail for two causes, and no rule says which one is told. */
    private static String result(Call call, Path top, int kind) {
        try {
            return call.in(top).toString();
        } catch (NoSuchFileException | FileAlreadyExistsException known) {
            return WITH_TWO_PATHS.contains(kind) ? "failed" : known.getClass().getSimpleName();
        } catch (IOException other) {
            return "failed";
        }
    }

    private static Map<String, String> tree(Path top) throws IOException {
        Map<String, String> all = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(top)) {
            for (Path path : paths.toList()) {
                BasicFileAttributes entry =
                        Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
                all.put(
                        top.relativize(path).toString(),
                        entry.isSymbolicLink()
                                ? "to " + Files.readSymbolicLink(path)
                                : entry.isDirectory() ? "directory" : Arrays.toString(Files.readAllBytes(path)));
            }
        }
        return all;
    }
}
