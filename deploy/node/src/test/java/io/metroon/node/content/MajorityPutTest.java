package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.Hashes;
import io.metroon.namespace.model.Chunk;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** When a chunk counts as stored, and which members get it. */
class MajorityPutTest {
    private static final byte[] BYTES = {1, 2, 3};
    private static final Chunk CHUNK = new Chunk(Hashes.of(BYTES), BYTES.length, 1);
    private static final OutgoingChunk WHOLE =
            new OutgoingChunk(new Chunk(CHUNK.hash(), Chunk.BYTES_MAX, 1), ChunkBytes.of(BYTES));

    private final List<Promise<Void>> asked = new ArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private final Holder hangs = new Holder(
            chunk -> {
                Promise<Void> promise = Promise.promise();
                asked.add(promise);
                return promise.future();
            },
            nanos::get);
    private final Holder keeps = new Holder(chunk -> Future.succeededFuture());
    private final Holder alsoKeeps = new Holder(chunk -> Future.succeededFuture());
    private final Holder fails = new Holder(
            chunk -> Future.failedFuture(new ContentStoreException(Kind.UNAVAILABLE, "this node does not answer")));
    private final Holder full = new Holder(chunk -> Future.failedFuture(noSpace()));
    private final List<Runnable> timers = new ArrayList<>();

    private static ContentStoreException noSpace() {
        return new ContentStoreException(Kind.NO_SPACE, "this disk is full");
    }

    private static Kind kind(Future<Void> failed) {
        return ((ContentStoreException) failed.cause()).kind();
    }

    private Future<Void> put(List<Holder> voters, List<Holder> learners) {
        return put(new OutgoingChunk(CHUNK, ChunkBytes.of(BYTES)), voters, learners);
    }

    private Future<Void> put(OutgoingChunk chunk, List<Holder> voters, List<Holder> learners) {
        return MajorityPut.start(chunk, voters, voters.size() / 2 + 1, learners, (result, slow) -> timers.add(slow));
    }

    @Test
    void aMajorityOfTheVoters_isEnough() {
        assertThat(put(List.of(keeps, alsoKeeps, fails), List.of()).succeeded()).isTrue();
        assertThat(put(List.of(keeps, alsoKeeps, hangs), List.of()).succeeded()).isTrue();
        assertThat(put(List.of(keeps), List.of()).succeeded()).isTrue();
    }

    @Test
    void learners_getTheChunk_butDoNotCount() {
        assertThat(put(List.of(keeps, fails, fails), List.of(alsoKeeps)).failed())
                .isTrue();
        Future<Void> waits = put(List.of(keeps, hangs, fails), List.of(alsoKeeps, hangs));
        assertThat(asked).hasSize(2);
        assertThat(waits.isComplete()).isFalse();
    }

    @Test
    void tooFew_saysHowManyAndWhy() {
        Future<Void> put = put(List.of(keeps, fails, fails), List.of());
        assertThat(put.cause()).hasMessageContaining("only 1 of the 2").hasMessageContaining("does not answer");
        assertThat(kind(put)).isEqualTo(Kind.UNAVAILABLE);
    }

    /** Clients give up at NO_SPACE, and a mount then drops its buffered writes. */
    @Test
    void oneFullVoter_besideOneThatRestarts_isNoFinalRefusal() {
        for (List<Holder> voters : List.of(List.of(keeps, fails, full), List.of(keeps, full, fails))) {
            Future<Void> put = put(voters, List.of());
            assertThat(kind(put)).isEqualTo(Kind.UNAVAILABLE);
            assertThat(put.cause()).hasMessageContaining("does not answer").hasMessageContaining("is full");
        }
    }

    @Test
    void aFullMajority_isAFinalRefusal_whicheverVoterAnswersLast() {
        assertThat(kind(put(List.of(full, full, fails), List.of()))).isEqualTo(Kind.NO_SPACE);
        assertThat(kind(put(List.of(full, full, hangs), List.of()))).isEqualTo(Kind.NO_SPACE);

        Future<Void> put = put(List.of(full, fails, hangs), List.of());
        asked.get(1).fail(noSpace());
        assertThat(kind(put)).isEqualTo(Kind.NO_SPACE);
    }

    @Test
    void aVoterThatLagged_isAskedOnce_ifAnotherFallsSilent() {
        Holder silent = new Holder(chunk -> Promise.<Void>promise().future());
        for (int i = 0; i < 8; i++) {
            put(List.of(keeps, alsoKeeps, hangs), List.of());
        }
        assertThat(timers).isEmpty();
        Future<Void> put = put(List.of(keeps, silent, hangs), List.of());
        asked.forEach(Promise::complete);

        timers.forEach(Runnable::run);
        timers.forEach(Runnable::run);

        assertThat(asked).hasSize(9);
        asked.get(8).complete();
        assertThat(put.succeeded()).isTrue();
    }

    @Test
    void aVoterThatHangs_getsEightChunks_andMoreOnlyIfTheMajorityNeedsIt() {
        for (int i = 0; i < 100; i++) {
            assertThat(put(List.of(keeps, alsoKeeps, hangs), List.of()).succeeded())
                    .isTrue();
        }
        assertThat(asked).hasSize(8);

        Future<Void> needsIt = put(List.of(keeps, fails, hangs), List.of());
        assertThat(asked).hasSize(9);
        assertThat(needsIt.isComplete()).isFalse();
        asked.get(8).complete();
        assertThat(needsIt.succeeded()).isTrue();
    }

    /** The other follower is busy with eight chunks all the time, so the majority might need either. */
    @Test
    void aVoterThatHangs_holdsEightWholeChunks_alsoBesideOneThatLags() {
        Deque<Promise<Void>> storing = new ArrayDeque<>();
        Holder lags = new Holder(chunk -> {
            storing.add(Promise.promise());
            return storing.getLast().future();
        });
        List<Future<Void>> puts = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            puts.add(put(WHOLE, List.of(keeps, hangs, lags), List.of()));
            if (i >= 9) {
                storing.remove().complete();
            }
        }
        while (!storing.isEmpty()) {
            storing.remove().complete();
        }

        assertThat(puts).allMatch(Future::succeeded);
        asked.get(0).complete();
        assertThat(asked).hasSize(8);
    }

    private List<Future<Void>> twentyThatNeedTheSlowVoter() {
        return Stream.generate(() -> put(WHOLE, List.of(keeps, hangs, fails), List.of()))
                .limit(20)
                .toList();
    }

    @Test
    void chunksThatWait_areSentAfterAQuickFailure() {
        List<Future<Void>> puts = twentyThatNeedTheSlowVoter();

        asked.get(0).fail("connection reset");
        for (int i = 1; i < asked.size(); i++) {
            asked.get(i).complete();
        }

        assertThat(puts.subList(1, 20)).allMatch(Future::succeeded);
    }

    @Test
    void chunksThatWaitForAVoterThatHangs_failWithItsFirstTimeout() {
        List<Future<Void>> puts = twentyThatNeedTheSlowVoter();

        nanos.addAndGet(TimeUnit.SECONDS.toNanos(55));
        asked.get(0).fail("no answer");

        assertThat(puts.subList(8, 20)).allMatch(Future::failed);
    }

    @Test
    void aLearnerThatHangs_delaysNoPut_andHoldsEightChunks() {
        for (int i = 0; i < 100; i++) {
            assertThat(put(List.of(keeps, alsoKeeps, fails), List.of(hangs)).succeeded())
                    .isTrue();
        }
        assertThat(asked).hasSize(8);
    }
}
