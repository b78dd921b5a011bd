package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.Change;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Outcome;
import io.metroon.client.Stat;
import io.metroon.client.WatchEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StatusCacheTest {
    private static final MetroonPath FILE = MetroonPath.of("/d/file");

    private long nanos;
    private final StatusCache cache = new StatusCache(Duration.ofSeconds(1), () -> nanos);

    private static Stat stat(MetroonPath path, EntryType type, long inode) {
        return new Stat(
                path,
                inode,
                type,
                0,
                0644,
                "ada",
                "ada",
                Instant.EPOCH,
                Instant.EPOCH,
                Instant.EPOCH,
                1,
                1,
                1,
                false,
                null,
                Map.of(),
                null);
    }

    /** Whether the cache asked the cluster, which answers at this revision. */
    private boolean asks(MetroonPath path, long inode, long revision, Runnable meanwhile) {
        AtomicBoolean asked = new AtomicBoolean();
        Stat unused = cache.get(path, () -> {
            asked.set(true);
            meanwhile.run();
            return new Outcome.Done(
                    Optional.of(stat(path, EntryType.FILE, inode)), false, false, revision, Optional.empty());
        });
        return asked.get();
    }

    private boolean asks(long revision) {
        return asks(FILE, 7, revision, () -> {});
    }

    private void update(long revision, EntryType type, long inode) {
        MetroonPath other = MetroonPath.of("/other");
        cache.onNext(new WatchEvent.Changes(
                revision,
                Instant.EPOCH,
                List.of(new Change(Change.Kind.UPDATED, other, other, 1, stat(other, type, inode), false))));
    }

    @BeforeEach
    void follow() {
        cache.onNext(new WatchEvent.Progress(1));
    }

    @Test
    void aFile_staysUntilItOrADirectoryChanges_orItsAgeIsOver() {
        assertThat(asks(1)).isTrue();
        update(2, EntryType.FILE, 8);
        assertThat(asks(2)).isFalse();
        update(3, EntryType.FILE, 7);
        assertThat(asks(3)).as("changed under another name").isTrue();
        update(4, EntryType.DIRECTORY, 9);
        assertThat(asks(4)).isTrue();
        assertThat(asks(4)).isFalse();
        nanos += Duration.ofSeconds(1).toNanos();
        assertThat(asks(4)).isTrue();
    }

    @Test
    void anAnswerThatAChangeHasOvertaken_isNotKept() {
        assertThat(asks(FILE, 7, 1, () -> update(2, EntryType.FILE, 7))).isTrue();
        assertThat(asks(FILE, 7, 2, cache::clear)).isTrue();
        assertThat(asks(2)).isTrue();
    }

    @Test
    void withoutTheFeed_nothingIsKept_untilItHasCaughtUp() {
        assertThat(asks(1)).isTrue();
        cache.broken();
        update(2, EntryType.FILE, 8);
        assertThat(List.of(asks(2), asks(2))).containsExactly(true, true);
        cache.onNext(new WatchEvent.Progress(2));
        assertThat(List.of(asks(2), asks(2))).containsExactly(true, false);
    }

    @Test
    void aFeedThatFailed_isAskedForAgainByOneRead_aSecondLater() {
        AtomicInteger subscriptions = new AtomicInteger();
        cache.subscribeTo(subscriber -> subscriptions.incrementAndGet());
        cache.onError(new IllegalStateException("refused"));
        assertThat(List.of(asks(1), asks(1))).containsExactly(true, true);
        assertThat(subscriptions).hasValue(1);

        nanos += Duration.ofSeconds(1).toNanos();

        assertThat(List.of(asks(1), asks(1))).containsExactly(true, true);
        assertThat(subscriptions).hasValue(2);
        cache.onNext(new WatchEvent.Progress(2));
        assertThat(List.of(asks(2), asks(2))).containsExactly(true, false);
    }

    @Test
    void theLeastRecentlyUsedGo_whenItIsFull() {
        assertThat(asks(1)).isTrue();
        for (int other = 100; other < 50_100; other++) {
            assertThat(asks(MetroonPath.of("/" + other), other, 1, () -> {})).isTrue();
        }
        assertThat(asks(1)).isTrue();
    }
}
