package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.Hashes;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.Address;
import io.metroon.node.peer.Peer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class ChunkFetchesTest {
    private static final byte[] BYTES = {1};
    private static final Peer FIRST = new Peer(1, Address.loopback(1));
    private static final Peer SECOND = new Peer(2, Address.loopback(2));

    private final List<Promise<byte[]>> unanswered = new CopyOnWriteArrayList<>();
    private volatile Future<byte[]> ofSecond = Future.succeededFuture(BYTES);
    private Members members = new Members(List.of(FIRST, SECOND), List.of(), true);
    private int chunks;

    private Future<byte[]> get(Peer peer, Chunk chunk) {
        if (peer.equals(SECOND)) {
            return ofSecond;
        }
        Promise<byte[]> answer = Promise.promise();
        unanswered.add(answer);
        return answer.future();
    }

    private Future<byte[]> fetch(ChunkFetches fetches) {
        return fetches.fetch(new Chunk(Hashes.of(BYTES), 1, ++chunks), members, Future::succeededFuture);
    }

    private static ContentStoreException none() {
        return new ContentStoreException(Kind.MISSING, "not here");
    }

    private static Kind kind(Future<byte[]> failed) {
        return Transfers.failure(failed.cause()).kind();
    }

    @Test
    void aMemberThatHangs_isWaitedForOnce(Vertx vertx) {
        ChunkFetches fetches = new ChunkFetches(vertx, this::get, 0, ChunkFetches.Mode.READ);

        for (int chunk = 0; chunk < 100; chunk++) {
            assertThat(fetch(fetches).await()).isEqualTo(BYTES);
        }

        assertThat(unanswered).hasSize(1);
    }

    @Test
    void aChunkIsMissing_onlyIfEveryMemberSaysSo_andARepairSendsOneRequestAtATimeToOneThatIsDown(Vertx vertx) {
        ChunkFetches fetches = new ChunkFetches(vertx, this::get, 0, ChunkFetches.Mode.REPAIR);
        ofSecond = Future.failedFuture(none());

        Future<byte[]> nowhere = fetch(fetches);
        unanswered.remove(0).fail(none());
        Future<byte[]> unknown = fetch(fetches);
        unanswered.remove(0).fail("timed out");
        Future<byte[]> probe = fetch(fetches);

        assertThat(kind(nowhere)).isEqualTo(Kind.MISSING);
        assertThat(kind(unknown)).isEqualTo(Kind.UNAVAILABLE);
        assertThat(kind(fetch(fetches))).isEqualTo(Kind.UNAVAILABLE);
        assertThat(unanswered).hasSize(1);
        unanswered.get(0).complete(BYTES);
        assertThat(probe.await()).isEqualTo(BYTES);
    }

    /** A download asks for a chunk once for each of its windows. */
    @Test
    void aChunkThatCannotBeStored_servesTheNextReads_forAMoment(Vertx vertx) {
        AtomicInteger sent = new AtomicInteger();
        ChunkFetches fetches = new ChunkFetches(
                vertx,
                (peer, chunk) -> Future.succeededFuture(BYTES).andThen(done -> sent.incrementAndGet()),
                0,
                ChunkFetches.Mode.READ);
        IntConsumer read = number -> assertThat(fetches.fetch(
                                new Chunk(Hashes.of(BYTES), 1, number), members, bytes -> Future.failedFuture("full"))
                        .result())
                .isEqualTo(BYTES);

        // On the loop of the timers, so that none fires in between.
        CompletableFuture<Integer> fetched = new CompletableFuture<>();
        vertx.runOnContext(begun -> fetched.completeAsync(
                () -> {
                    IntStream.of(1, 1, 1, 2, 2, 1).forEach(read);
                    return sent.get();
                },
                Runnable::run));

        assertThat(fetched.join()).as("with room for one chunk").isEqualTo(3);
        await().until(() -> {
            read.accept(1);
            return sent.get() == 4;
        });
    }

    @Test
    void aRead_doesNotWaitForTheDisk_andItsChunkServesTheNextReadsMeanwhile(Vertx vertx) throws Exception {
        members = new Members(List.of(SECOND), List.of(), true);
        ChunkFetches fetches = new ChunkFetches(vertx, this::get, 0, ChunkFetches.Mode.READ);
        Chunk chunk = new Chunk(Hashes.of(BYTES), Chunk.BYTES_MAX, 1);
        Promise<byte[]> stored = Promise.promise();

        assertThat(fetches.fetch(chunk, members, bytes -> stored.future()).await(10, TimeUnit.SECONDS))
                .isEqualTo(BYTES);
        ofSecond = Future.failedFuture(none());
        assertThat(fetches.fetch(chunk, members, bytes -> stored.future()).result())
                .isEqualTo(BYTES);

        ofSecond = Future.succeededFuture(BYTES);
        Future<byte[]> beyondTheBudget = fetch(fetches);
        assertThat(beyondTheBudget.isComplete()).isFalse();
        stored.complete(BYTES);
        assertThat(beyondTheBudget.await(10, TimeUnit.SECONDS)).isEqualTo(BYTES);
    }

    @Test
    void aRepair_failsIfItsChunkCannotBeStored(Vertx vertx) {
        members = new Members(List.of(SECOND), List.of(), true);
        ChunkFetches fetches = new ChunkFetches(vertx, this::get, 0, ChunkFetches.Mode.REPAIR);

        Future<byte[]> repair =
                fetches.fetch(new Chunk(Hashes.of(BYTES), 1, 1), members, bytes -> Future.failedFuture("full"));

        assertThatThrownBy(repair::await).hasMessage("full");
    }

    @Test
    void aLearnerThatHasSentAChunk_isStillAskedAfterTheVoters(Vertx vertx) {
        members = new Members(List.of(SECOND), List.of(FIRST), true);
        ChunkFetches fetches = new ChunkFetches(vertx, this::get, 0, ChunkFetches.Mode.READ);
        ofSecond = Future.failedFuture(none());
        Future<byte[]> onlyThere = fetch(fetches);
        unanswered.remove(0).complete(BYTES);
        assertThat(onlyThere.await()).isEqualTo(BYTES);

        ofSecond = Future.succeededFuture(BYTES);

        assertThat(fetch(fetches).await()).isEqualTo(BYTES);
        assertThat(unanswered).isEmpty();
    }
}
