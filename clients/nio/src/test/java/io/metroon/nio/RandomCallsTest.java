package io.metroon.nio;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.embedded.InMemoryNode;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The same random calls on the provider and in a local directory give the same results and the same kinds of exceptions. Many threads share the file
 * system, each with a directory of its own and with one in which they race. A call may begin with the interrupt status set, or be interrupted while it waits.
 */
@Tag(Effort.SCALED)
class RandomCallsTest {
    private static final int STEPS = Effort.of(30, 250, 250);
    private static final int THREADS = 8;
    private static final int RACES = 20;

    /** The calls that use a {@code FileChannel}, which an interrupt closes. */
    private static final Set<Integer> INTERRUPTIBLE = Set.of(12, 13);

    private static final List<CopyOption> COPY_OPTIONS =
            List.of(StandardCopyOption.REPLACE_EXISTING, LinkOption.NOFOLLOW_LINKS);

    private static final Set<Integer> WITH_TWO_PATHS = Set.of(6, 7, 8, 10, 11);

    private interface Call {
        Object in(Path top) throws IOException;
    }

    static LongStream seeds() {
        return Seeds.of("nio", Effort.of(1, 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomCalls_giveTheResultsOfALocalDirectory(long seed, @TempDir Path local) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (InMemoryNode node = InMemoryNode.start();
                FileSystem metroon = ProviderTest.open(node, "127.0.0.1")) {
            Path top = Files.createDirectory(metroon.getPath("/top"));
            List<Callable<Integer>> runs = new Random(seed)
                    .longs(THREADS)
                    .<Callable<Integer>>mapToObj(own -> () -> {
                        int lead = race(top) - race(local);
                        compare(
                                new Random(own),
                                Files.createDirectory(top.resolve("t" + own)),
                                Files.createDirectory(local.resolve("t" + own)));
                        return lead;
                    })
                    .toList();
            int lead = 0;
            for (Future<Integer> run : threads.invokeAll(runs)) {
                lead += run.get();
            }
            assertThat(lead).as("more winners of races than on the local disk").isZero();
            assertThat(tree(top)).isEqualTo(tree(local)).hasSizeGreaterThan(RACES + 3 * THREADS);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Calls whose result for all threads together doesn't depend on their order. Returns how many this thread has won. */
    private static int race(Path top) throws IOException {
        int wins = 0;
        for (int round = 0; round < RACES; round++) {
            Path shared = Files.createDirectories(top.resolve("shared/" + round));
            Files.writeString(shared.resolve("log"), "line", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            wins += result(at -> Files.createFile(at.resolve("won")).getFileName(), shared, 0)
                            .equals("won")
                    ? 1
                    : 0;
        }
        return wins;
    }

    private static void compare(Random random, Path top, Path local) throws IOException {
        for (int step = 0; step < STEPS; step++) {
            int kind = random.nextInt(18);
            String one = name(random);
            String other = name(random);
            Call call = call(kind, one, other, random);
            int interrupt = random.nextInt(4);
            boolean during = interrupt == 1 && !INTERRUPTIBLE.contains(kind);
            Call both = interrupt == 0 ? interruptedBefore(call) : call;
            assertThat(result(during ? interruptedDuring(call) : both, top, kind))
                    .as("%s, step %d: call %d with %s and %s, interrupt %d", top, step, kind, one, other, interrupt)
                    .isEqualTo(result(both, local, kind));
        }
        assertThat(tree(top)).isEqualTo(tree(local));
    }

    private static Call interruptedBefore(Call call) {
        return top -> {
            Thread.currentThread().interrupt();
            try {
                return call.in(top);
            } finally {
                assertThat(Thread.interrupted()).as("the interrupt status").isTrue();
            }
        };
    }

    private static Call interruptedDuring(Call call) {
        return top -> {
            CompletableFuture<Void> sent = CompletableFuture.runAsync(
                    Thread.currentThread()::interrupt,
                    CompletableFuture.delayedExecutor(200, TimeUnit.MICROSECONDS, Runnable::run));
            try {
                return call.in(top);
            } finally {
                sent.join();
                assertThat(Thread.interrupted()).as("the interrupt status").isTrue();
            }
        };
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
            case 13 ->
                top -> {
                    try (FileChannel file = FileChannel.open(
                                    top.resolve(one), StandardOpenOption.READ, StandardOpenOption.WRITE);
                            FileLock lock = file.tryLock()) {
                        ByteArrayOutputStream out = new ByteArrayOutputStream();
                        return List.of(
                                lock.isValid(),
                                file.transferFrom(
                                        Channels.newChannel(new ByteArrayInputStream(bytes)), offset, Long.MAX_VALUE),
                                file.transferTo(offset / 2, Long.MAX_VALUE, Channels.newChannel(out)),
                                file.position(),
                                Arrays.toString(out.toByteArray()));
                    }
                };
            case 14 ->
                top -> List.of(
                        Files.exists(top.resolve(one + "/..")),
                        Files.isDirectory(top.resolve(one + "/."), LinkOption.NOFOLLOW_LINKS),
                        Files.isWritable(top.resolve(one)),
                        Files.isExecutable(top.resolve(one)),
                        top.toUri().relativize(top.resolve(one).toUri()));
            case 15 -> top -> Files.deleteIfExists(top.resolve(one + "/."));
            case 16 ->
                top -> {
                    try (DirectoryStream<Path> opened = Files.newDirectoryStream(top.resolve(one))) {
                        SecureDirectoryStream<Path> directory = (SecureDirectoryStream<Path>) opened;
                        directory.deleteFile(top.getFileSystem().getPath(other));
                        return "deleted";
                    }
                };
            default -> RandomCallsTest::tree;
        };
    }

    /** A call with two paths can fail for two causes, and no rule says which one is told. */
    private static String result(Call call, Path top, int kind) {
        try {
            return call.in(top).toString();
        } catch (NoSuchFileException | ClosedByInterruptException | FileAlreadyExistsException known) {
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
