package io.metroon.fuse;

import static io.metroon.fuse.Machine.NOBODY;
import static io.metroon.fuse.Machine.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Listing;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.RenameMode;
import io.metroon.embedded.InMemoryNode;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.LockType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A step of {@link ModelRun}: a mount with {@code --read bounded} reads a tree that another client changes, while its feed hangs and loses
 * events. Each step of a walk must have been right at some time within the bound. Opens for writing and reads after a lock must be right now.
 */
final class BoundedReader {
    static final String RULE = "a bounded read is no older than its bound";

    /** Far above the duration of a test, so that only the steps let time pass. */
    private static final Duration BOUND = Duration.ofHours(4);

    private static final int STEPS_IN_BOUND = 4;
    private static final List<String> FILES = List.of("a/f", "a/g", "b/f", "b/g", "current/f", "current/g", "shared");
    private static final List<String> DIRECTORIES = List.of("a", "b");

    private final InMemoryNode node;
    private final BlockingMetroonClient rest;
    private final Random random;
    private final String top;

    /** For each path, the results that a read has had, and the last time of each. */
    private final Map<String, Map<String, Integer>> results = new HashMap<>();

    private int now;
    private int texts;

    BoundedReader(InMemoryNode node, Random random, String top) {
        this.node = node;
        this.random = random;
        this.top = top;
        rest = Machine.direct(node);
    }

    void play(int steps, boolean delegates, Bug bug) {
        rest.createDirectory(top);
        DIRECTORIES.forEach(directory -> rest.createDirectory(stored(directory)));
        List.of("a/f", "b/f", "shared").forEach(this::write);
        rest.createSymlink(stored("current"), Octets.of("a"));
        rest.execute(new Operation.Link(stored("shared"), MetroonPath.of(top + "-outside")));
        record();
        Duration bound = bug == Bug.TRUSTS_A_SILENT_FEED ? BOUND.multipliedBy(steps) : BOUND;
        try (Machine here = Machine.bounded(node, MetroonPath.of(top), delegates, bound)) {
            for (int i = 0; i < steps; i++) {
                step(here);
            }
        } catch (IOException lost) {
            throw new UncheckedIOException(lost);
        }
    }

    private void step(Machine here) {
        switch (random.nextInt(20)) {
            case 0, 1, 2 -> here.feed.hold();
            case 3 -> here.catchUp();
            case 4 -> {
                if (random.nextInt(4) == 0) {
                    here.feed.loseNext();
                } else {
                    here.kernel.forget();
                }
            }
            case 5, 6, 7 -> {
                change();
                record();
            }
            case 8, 9 -> {
                int passed = 1 + random.nextInt(STEPS_IN_BOUND);
                now += passed;
                here.kernel.clock.skip(BOUND.dividedBy(STEPS_IN_BOUND).multipliedBy(passed));
                here.kernel.rest();
                record();
            }
            case 10 -> {
                String directory = any(DIRECTORIES);
                requireRecent(
                        directory,
                        outcome(here, () -> here.kernel.list(ROOT, directory).toString()));
            }
            case 11 -> readExactly(here);
            default -> {
                String file = any(FILES);
                requireRecent(
                        file, outcome(here, () -> here.kernel.readPages(file.equals("shared") ? NOBODY : ROOT, file)));
            }
        }
    }

    private void change() {
        String file = any(FILES.subList(0, 4));
        switch (random.nextInt(7)) {
            case 0 -> rest.batch(List.of(new Operation.Delete(stored(file), false, Precondition.NONE)));
            case 1 -> {
                write("new");
                rest.execute(new Operation.Rename(stored("new"), stored(file), RenameMode.REPLACE));
            }
            case 2 -> rest.execute(new Operation.Rename(stored("a"), stored("b"), RenameMode.EXCHANGE));
            case 3 -> {
                rest.createSymlink(stored("new"), Octets.of(any(DIRECTORIES)));
                rest.execute(new Operation.Rename(stored("new"), stored("current"), RenameMode.REPLACE));
            }
            case 4 -> rest.setAttributes(stored("shared"), Attributes.NONE.mode(random.nextBoolean() ? 0600 : 0644));
            case 5 -> rest.putContent(top + "-outside", "text " + texts++);
            default -> write(file);
        }
    }

    private void readExactly(Machine here) {
        boolean locks = random.nextBoolean();
        String path = locks ? "shared" : any(FILES);
        assertThat(outcome(here, () -> {
                    ModelKernel.Descriptor file =
                            here.kernel.open(ROOT, path, locks ? ModelKernel.O_RDONLY : ModelKernel.O_RDWR);
                    try {
                        if (locks) {
                            here.operations()
                                    .files()
                                    .lock(file.handle(), new Lock(1, true, LockType.SHARED, 0, Long.MAX_VALUE, 1));
                        }
                        return here.kernel.read(file);
                    } finally {
                        here.kernel.close(file);
                    }
                }))
                .as(path)
                .isEqualTo(content(path));
        if (locks) {
            String other = any(FILES);
            assertThat(outcome(here, () -> here.kernel.readPages(ROOT, other)))
                    .as(other)
                    .isEqualTo(content(other));
        }
    }

    private void requireRecent(String path, String result) {
        assertThat(result)
                .as(path)
                .isIn(ways(path).flatMap(way -> recent(way).stream()).toList());
    }

    /** A walk takes several steps, so it may pass the symlink of one moment, the directory of another, and reach the file of a third. */
    private Stream<String> ways(String path) {
        String first = path.split("/", -1)[0];
        String below = path.substring(first.length());
        if (first.equals("current")) {
            return recent(first).stream().flatMap(target -> ways(target + below));
        }
        return DIRECTORIES.contains(first) ? recent(first).stream().map(inode -> inode + below) : Stream.of(path);
    }

    private List<String> recent(String path) {
        return results.getOrDefault(path, Map.of()).entrySet().stream()
                .filter(last -> now - last.getValue() < STEPS_IN_BOUND)
                .map(Map.Entry::getKey)
                .toList();
    }

    private void record() {
        record("shared", rest.stat(stored("shared")).mode() == 0600 ? "EACCES" : content("shared"));
        record(
                "current",
                String.valueOf(rest.execute(new Operation.GetStat(stored("current"), false))
                        .entry()
                        .target()));
        for (String directory : DIRECTORIES) {
            String inode = "inode " + rest.stat(stored(directory)).inode();
            record(directory, inode);
            List.of("/f", "/g").forEach(file -> record(inode + file, content(directory + file)));
            record(
                    inode,
                    rest.list(stored(directory), Listing.FIRST).entries().stream()
                            .map(entry -> entry.name().toString())
                            .toList()
                            .toString());
        }
    }

    private void record(String path, String result) {
        results.computeIfAbsent(path, first -> new HashMap<>()).put(result, now);
    }

    private String content(String file) {
        try {
            return rest.readString(stored(file));
        } catch (RefusedException refused) {
            return refused.code();
        }
    }

    /** A call that takes long may be waiting for the feed, and gets it. */
    private static String outcome(Machine here, Supplier<String> call) {
        return here.outcome(call, here.feed::release);
    }

    private void write(String file) {
        rest.putContent(top + "/" + file, "text " + texts++);
    }

    private MetroonPath stored(String path) {
        return MetroonPath.of(top + "/" + path);
    }

    private String any(List<String> some) {
        return some.get(random.nextInt(some.size()));
    }
}
