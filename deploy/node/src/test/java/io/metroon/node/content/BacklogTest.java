package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.model.Chunk;
import io.metroon.node.status.ContentProgress;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The log, the checks, the fetches and the scans take their steps in a random order, each on what it saw a while ago. */
class BacklogTest {
    private static final int PARTS_USED = 2;

    private final Backlog backlog = new Backlog(3);
    private final Map<Chunk, Long> held = new LinkedHashMap<>();
    private final Set<Chunk> disk = new HashSet<>();
    /** For each thread, the second half of what it has begun. */
    private final Map<String, Runnable> begun = new TreeMap<>();

    private long revision;

    static LongStream seeds() {
        return Seeds.of("backlog", Effort.of(2, 10, 300));
    }

    @Tag(Effort.SCALED)
    @ParameterizedTest
    @MethodSource("seeds")
    void aNode_neverClaimsAChunkThatItLacks_andEndsComplete(long seed) {
        Random random = new Random(seed);
        for (int step = 0; step < 1_500; step++) {
            switch (random.nextInt(5)) {
                case 0 -> step("log", () -> entry(random));
                case 1 -> step("check", this::check);
                case 2 -> step("fetch", () -> fetch(random.nextInt(4) > 0));
                default -> step("scan", () -> scan(random.nextInt(PARTS_USED), random.nextInt(4) > 0));
            }
            long completeUpTo = backlog.progress(0, Set.of()).completeUpTo();
            assertThat(held.entrySet().stream()
                            .filter(chunk -> chunk.getValue() <= completeUpTo && !disk.contains(chunk.getKey())))
                    .isEmpty();
        }

        begun.values().forEach(Runnable::run);
        check().run();
        fetch(true).run();
        IntStream.range(0, PARTS_USED).forEach(part -> scan(part, true).run());
        assertThat(backlog.progress(0, Set.of())).isEqualTo(ContentProgress.complete(revision));
    }

    private void step(String thread, Supplier<Runnable> begin) {
        Optional.ofNullable(begun.remove(thread)).ifPresentOrElse(Runnable::run, () -> begun.put(thread, begin.get()));
    }

    /** A refused entry leaves the numbers of its chunks to the next one. */
    private Runnable entry(Random random) {
        boolean transferred = random.nextInt(30) == 0;
        boolean refused = random.nextInt(4) == 0;
        List<Chunk> chunks = IntStream.range(held.size(), held.size() + random.nextInt(1 + random.nextInt(6)))
                .mapToObj(BacklogTest::chunk)
                .toList();
        revision++;
        if (!transferred) {
            chunks.forEach(chunk -> backlog.named(revision, chunk));
        }
        return () -> {
            if (!refused) {
                chunks.forEach(chunk -> held.put(chunk, revision));
            }
            if (transferred) {
                backlog.replaced(revision);
            } else {
                backlog.applied(revision);
            }
        };
    }

    private static Chunk chunk(int number) {
        byte[] hash = new byte[Chunk.HASH_BYTES];
        hash[0] = (byte) (number % PARTS_USED);
        return new Chunk(hash, 1, number);
    }

    private boolean lacks(Chunk chunk) {
        return held.containsKey(chunk) && !disk.contains(chunk);
    }

    private void store(Chunk chunk) {
        disk.add(chunk);
        backlog.stored(chunk);
    }

    private Runnable check() {
        List<Backlog.Queued> all = backlog.toCheck();
        List<Backlog.Queued> lacking =
                all.stream().filter(queued -> lacks(queued.chunk())).toList();
        return () -> all.forEach(queued -> backlog.checked(queued, lacking.contains(queued)));
    }

    private Runnable fetch(boolean succeeds) {
        List<Backlog.Queued> due = backlog.toFetch(Duration.ZERO);
        return () -> due.forEach(queued -> {
            if (succeeds) {
                store(queued.chunk());
            }
            backlog.fetched(queued, !succeeds);
        });
    }

    private Runnable scan(int part, boolean fetches) {
        IntStream.of(backlog.uncounted())
                .filter(empty -> empty >= PARTS_USED)
                .forEach(
                        empty -> backlog.endScan(empty, backlog.beginScan(empty), Backlog.Gap.NONE, Backlog.Lost.NONE));
        long number = backlog.beginScan(part);
        List<Chunk> absent = held.keySet().stream()
                .filter(chunk -> chunk.hash()[0] == part && lacks(chunk) && !backlog.isQueued(chunk))
                .toList();
        return () -> {
            if (fetches) {
                absent.forEach(this::store);
                absent.forEach(backlog::narrowGap);
            }
            backlog.endScan(
                    part,
                    number,
                    fetches ? Backlog.Gap.NONE : new Backlog.Gap(absent.size(), absent.size()),
                    Backlog.Lost.NONE);
        };
    }
}
