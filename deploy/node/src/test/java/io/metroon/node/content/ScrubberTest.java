package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStore.Scrub;
import io.metroon.content.HeldChunks;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeDirectory;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ScrubberTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    /** What the store finds in each part. */
    private Scrub found = new Scrub(1, 0, 0);

    private final Map<Integer, Scrub> foundInPart = new HashMap<>();
    private final List<Integer> partsRead = new ArrayList<>();
    private ContentCounts counts = new ContentCounts();
    private int knowsChunksAfter;
    private int failsOnceIn = -1;
    private int losesLeadIn = -1;
    private boolean leads = true;
    private boolean storeIsReady = true;
    private Placement.Kind place = Placement.Kind.BUCKET;

    @ParameterizedTest
    @CsvSource({
        "PT1M, PT2S, PT1M",
        "PT1M, PT30S, PT10M",
        "PT1M, P30D, PT1H",
        "PT1S, PT30S, PT1M",
        "PT10M, P30D, PT1H",
        "PT2H, P30D, PT2H"
    })
    void thePause_growsWithTheRound_withinItsBounds(Duration sweep, Duration round, Duration pause) throws IOException {
        assertThat(pauseAfter(scrubber(sweep), round)).isEqualTo(pause);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "0, 1"})
    void afterDamage_thePauseIsOneSweep_untilARoundFindsNone(int repaired, int damaged) throws IOException {
        Scrubber scrubber = scrubber(MINUTE);
        found = new Scrub(1, repaired, damaged);
        assertThat(pauseAfter(scrubber, MINUTE)).isEqualTo(MINUTE);

        found = new Scrub(1, 0, 0);
        assertThat(pauseAfter(scrubber, MINUTE)).hasMinutes(20);
    }

    @Test
    void aPositionThatCannotBeReadOrDeleted_stopsNoRound() throws IOException {
        Files.createDirectories(directory.resolve("scrub-position/in-the-way"));

        scrubber(MINUTE).round();

        assertThat(partsRead).isEqualTo(parts(0, Backlog.PARTS));
    }

    @Test
    void afterARoundThatBeganBeforeARestart_thePauseIsOneSweep() throws IOException {
        Files.write(directory.resolve("scrub-position"), new byte[] {(byte) 0x80});
        Scrubber scrubber = scrubber(MINUTE);

        assertThat(pauseAfter(scrubber, MINUTE)).isEqualTo(MINUTE);
        assertThat(pauseAfter(scrubber, MINUTE)).hasMinutes(20);
    }

    @Test
    void damage_countsAtOnce_andOutlastsAFailureInTheSameRound() throws IOException {
        Scrubber scrubber = scrubber(MINUTE);
        foundInPart.put(3, new Scrub(0, 2, 1));
        failsOnceIn = 200;

        assertThatIOException().isThrownBy(scrubber::round);
        assertThat(counts.damaged()).isOne();

        scrubber.round();
        assertThat(counts.damaged()).isOne();
        assertThat(counts.repaired()).isEqualTo(2);
        assertThat(partsRead).isEqualTo(parts(0, Backlog.PARTS));
    }

    @Test
    void damage_stillCounts_whileTheStoreRefusesAChunkOfItsPart() throws IOException {
        Scrubber scrubber = scrubber(MINUTE);
        foundInPart.put(3, new Scrub(0, 0, 2));
        scrubber.round();

        foundInPart.put(3, new Scrub(1, 0, 0, 1));
        foundInPart.put(4, new Scrub(0, 0, 0, 1));
        scrubber.round();

        assertThat(counts.damaged()).isOne();
    }

    @Test
    void damage_countsUntilItsPartIsReadAgain() throws IOException {
        Scrubber scrubber = scrubber(MINUTE);
        foundInPart.put(3, new Scrub(0, 0, 1));
        scrubber.round();
        foundInPart.clear();

        losesLeadIn = 3;
        scrubber.round();
        assertThat(counts.damaged()).isOne();

        losesLeadIn = -1;
        leads = true;
        scrubber.round();
        assertThat(counts.damaged()).isZero();
    }

    @Test
    void aNodeThatLosesTheLead_countsWhatItHasFound_andGoesOnThereWhenItLeadsAgain() throws IOException {
        Scrubber scrubber = scrubber(MINUTE);
        foundInPart.put(100, new Scrub(0, 0, 1));
        losesLeadIn = 100;
        scrubber.round();
        scrubber.round();
        assertThat(counts.damaged()).isOne();

        partsRead.clear();
        losesLeadIn = -1;
        leads = true;
        scrubber.round();

        assertThat(partsRead).isEqualTo(parts(100, Backlog.PARTS));
        assertThat(counts.damaged()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    void aNodeThatCannotRead_keepsItsPosition(boolean leading, boolean ready) throws IOException {
        Path position = Files.write(directory.resolve("scrub-position"), new byte[] {(byte) 0x80});
        leads = leading;
        storeIsReady = ready;

        assertThat(pauseAfter(scrubber(MINUTE), MINUTE)).isEqualTo(MINUTE);

        assertThat(position).hasBinaryContent(new byte[] {(byte) 0x80});
    }

    @Test
    void damageOnTheDisks_noLongerCounts_whenTheContentMovesToABucket() throws IOException {
        place = Placement.Kind.DISKS;
        Scrubber scrubber = scrubber(MINUTE);
        foundInPart.put(3, new Scrub(0, 0, 1));
        scrubber.round();
        assertThat(counts.damaged()).isOne();

        place = Placement.Kind.MOVING;
        storeIsReady = false;
        scrubber.round();

        assertThat(counts.damaged()).isZero();
    }

    @Test
    void damage_outlastsARestart_untilItsPartIsReadAgain() throws IOException {
        foundInPart.put(3, new Scrub(0, 0, 2));
        scrubber(MINUTE).round();
        foundInPart.clear();

        Scrubber restarted = restart();
        assertThat(counts.damaged()).isEqualTo(2);

        restarted.round();
        restart();
        assertThat(counts.damaged()).isZero();
    }

    @Test
    void damage_isReadAgainAsSoonAsTheStateHasCaughtUp() throws IOException {
        foundInPart.put(200, new Scrub(0, 0, 2));
        scrubber(MINUTE).round();
        foundInPart.clear();
        Scrubber restarted = restart();
        partsRead.clear();
        knowsChunksAfter = 2;

        restarted.round();

        assertThat(partsRead).startsWith(0, 1, 200, 2);
    }

    @Test
    void damageOnTheDisks_outlastsARestart_unlessTheContentHasMovedMeanwhile() throws IOException {
        place = Placement.Kind.DISKS;
        foundInPart.put(3, new Scrub(0, 0, 1));
        scrubber(MINUTE).round();
        restart();
        assertThat(counts.damaged()).isOne();

        place = Placement.Kind.BUCKET;
        restart();

        assertThat(counts.damaged()).isZero();
    }

    @Test
    void afterARestart_aNodeReadsItsDamagedPartsOnce_alsoIfItDoesNotLead() throws IOException {
        foundInPart.put(3, new Scrub(0, 0, 2));
        foundInPart.put(200, new Scrub(0, 0, 1));
        scrubber(MINUTE).round();
        foundInPart.remove(3);
        partsRead.clear();
        leads = false;
        storeIsReady = false;

        Scrubber restarted = restart();
        restarted.round();
        assertThat(counts.damaged()).isEqualTo(3);

        storeIsReady = true;
        restarted.round();
        restarted.round();
        assertThat(partsRead).containsExactly(3, 200);
        assertThat(counts.damaged()).isOne();
    }

    private Scrubber restart() {
        counts = new ContentCounts();
        return scrubber(MINUTE);
    }

    @Test
    void aDuty_getsTheTimeOfItsLastRound() throws InterruptedException {
        BlockingQueue<Long> took = new LinkedBlockingQueue<>();
        try (Duties duties = new Duties(1, 1_000, () -> false)) {
            duties.repeat(
                    "scrub",
                    millis -> {
                        took.add(millis);
                        return 0;
                    },
                    () -> Thread.sleep(50));

            assertThat(took.take()).isZero();
            assertThat(took.take()).isGreaterThanOrEqualTo(49);
        }
    }

    private static Duration pauseAfter(Scrubber scrubber, Duration round) throws IOException {
        scrubber.round();
        return Duration.ofMillis(scrubber.pauseMillis(round.toMillis()));
    }

    private Scrubber scrubber(Duration sweep) {
        ContentSettings settings =
                new ContentSettings(ContentSettings.EMBEDDED, Map.of(), 1, 1_000, 0, sweep.toMillis(), 1);
        ContentStore store = (ContentStore) Proxy.newProxyInstance(
                ContentStore.class.getClassLoader(),
                new Class<?>[] {ContentStore.class},
                (self, method, arguments) -> scrub((int) arguments[0], (ContentStore.Holdings) arguments[1]));
        return new Scrubber(
                new NodeDirectory(directory),
                settings,
                store,
                () -> place,
                new OneChunkInEachPart(),
                () -> partsRead.size() >= knowsChunksAfter,
                counts);
    }

    /** As a bucket does it: the leader reads, and stops without a word when it no longer leads. */
    private Scrub scrub(int part, ContentStore.Holdings holdings) throws IOException {
        if (!storeIsReady || !holdings.leads()) {
            return Scrub.NONE;
        }
        if (part == failsOnceIn) {
            failsOnceIn = -1;
            throw new IOException("the bucket doesn't answer");
        }
        assertThat(new HeldChunks(part, holdings).next()).isNotNull();
        leads &= part != losesLeadIn;
        if (holdings.leads()) {
            partsRead.add(part);
        }
        return foundInPart.getOrDefault(part, found);
    }

    private static List<Integer> parts(int from, int before) {
        return IntStream.range(from, before).boxed().toList();
    }

    private final class OneChunkInEachPart implements ContentStore.Holdings {
        @Override
        public boolean holds(Chunk chunk) {
            return true;
        }

        @Override
        public List<Chunk> held(Chunk after, int chunksMax) {
            return after.deadlineMillis() == 0 ? List.of(new Chunk(after.hash(), 1, 1)) : List.of();
        }

        @Override
        public boolean isGarbage(Chunk chunk) {
            return false;
        }

        @Override
        public boolean leads() {
            return leads;
        }
    }
}
