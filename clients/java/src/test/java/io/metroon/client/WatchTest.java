package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.metroon.client.loopback.Fault;
import io.metroon.client.loopback.LoopbackCluster;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Following the changes at a path, whatever happens to nodes and connections. */
class WatchTest {
    private LoopbackCluster cluster;
    private MetroonClient client;

    @BeforeEach
    void start() {
        cluster = LoopbackCluster.start(2);
        client = MetroonClient.builder()
                .endpoints(cluster.endpoints())
                .discovery(false)
                .timeout(Duration.ofSeconds(30))
                .build();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private static String event(String name, long revision) {
        return "event: " + name + "\nid: " + revision + "\ndata: {\"revision\":" + revision + "}\n\n";
    }

    private List<String> watches() {
        return Stream.of(1, 2)
                .flatMap(node -> cluster.node(node).requests().stream())
                .toList();
    }

    @Test
    void aStreamThatBreaksInTheMiddleOfAnEvent_isContinuedAtAnotherNode_withoutLossOrRepetition() {
        String second = event("change", 7);
        cluster.stream(
                event("change", 5) + second.substring(0, second.length() - 1),
                ": a comment\n\n" + second.replace("\n", "\r\n") + event("later", 8),
                event("gap", 9));

        try (Watcher changes = client.blocking().watch(MetroonPath.of("/d"), 3)) {
            List<WatchEvent> events = List.of(changes.next(), changes.next(), changes.next());
            assertThat(events).extracting(WatchEvent::revision).containsExactly(5L, 7L, 9L);
            assertThat(events.get(2)).isInstanceOf(WatchEvent.Gap.class);
        }

        assertThat(cluster.node(1).requests()).isNotEmpty();
        assertThat(cluster.node(2).requests()).isNotEmpty();
        assertThat(watches()).contains("GET /v1/watch/d?after=3", "GET /v1/watch/d?after=5", "GET /v1/watch/d?after=7");
    }

    @Test
    void theEndOfAStream_isToldBeforeTheEventsOfTheNext() {
        cluster.stream(event("progress", 5), event("progress", 7));
        List<String> told = new CopyOnWriteArrayList<>();

        CompletableFuture<Void> unused = ConsumedEvents.of(
                client.watch("/d", 3, () -> told.add("broken")), event -> told.add("at " + event.revision()));

        Awaitility.await().until(() -> told.contains("at 7"));
        assertThat(told).containsSubsequence("broken", "at 7");
    }

    @Test
    void aProxyThatHasLostItsRoute_endsNoWatch() {
        cluster.stream(event("progress", 5), "404", event("progress", 7));

        try (Watcher changes = client.blocking().watch(MetroonPath.of("/d"), 3)) {
            assertThat(List.of(changes.next(), changes.next()))
                    .extracting(WatchEvent::revision)
                    .containsExactly(5L, 7L);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewWatch_waitsForALostRoute_ifTheClientHasReachedANode(boolean byAWatch) {
        if (byAWatch) {
            cluster.stream(event("progress", 4), "403");
            try (Watcher earlier = client.blocking().watch(MetroonPath.of("/e"), 3)) {
                assertThat(earlier.next().revision()).isEqualTo(4);
                assertThatExceptionOfType(RefusedException.class).isThrownBy(earlier::hasNext);
            }
        } else {
            client.blocking().createDirectory("/d");
        }
        cluster.stream("404", event("progress", 5));

        try (Watcher changes = client.blocking().watch(MetroonPath.of("/d"), 3)) {
            assertThat(changes.next().revision()).isEqualTo(5);
        }
    }

    @Test
    void aWatchThatCanNotBegin_isToldAsBroken() {
        cluster.node(1).fail(Fault.UNAVAILABLE);
        cluster.node(2).fail(Fault.UNAVAILABLE);
        cluster.stream(event("progress", 5));
        List<String> told = new CopyOnWriteArrayList<>();

        CompletableFuture<Void> unused = ConsumedEvents.of(
                client.watch("/d", 3, () -> told.add("broken")), event -> told.add("at " + event.revision()));

        Awaitility.await().until(() -> told.contains("at 5"));
        assertThat(told).startsWith("broken", "broken");
    }

    @Test
    void nodesThatCanNotAnswer_areLeftForOthers_andARefusalEndsTheWatch() {
        cluster.node(1).fail(Fault.UNAVAILABLE, Fault.DROP_BEFORE);
        cluster.node(2).fail(Fault.TIMEOUT_BEFORE, Fault.UNAVAILABLE);
        cluster.stream(event("progress", 4), "403");

        try (Watcher changes = client.blocking().watch("/d")) {
            assertThat(changes.next()).isEqualTo(new WatchEvent.Progress(4));
            assertThatExceptionOfType(RefusedException.class)
                    .isThrownBy(changes::hasNext)
                    .returns("EACCES", RefusedException::code);
            assertThat(changes.hasNext()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWatchFromNow_hasItsRevisionWhenItReturns(boolean consumer) {
        cluster.node(1).fail(Fault.UNAVAILABLE, Fault.UNAVAILABLE);
        cluster.node(2).fail(Fault.UNAVAILABLE, Fault.UNAVAILABLE);
        cluster.stream(event("progress", 4));

        Object unused = consumer
                ? client.blocking().watch("/d", event -> {})
                : client.blocking().watch("/d");

        assertThat(watches()).filteredOn("GET /v1/watch/d"::equals).hasSize(5);
    }

    @Test
    void anActionOnTheEventLoop_canBeginAnotherWatch() {
        cluster.stream(event("progress", 4));
        CompletableFuture<CompletableFuture<Void>> inner = new CompletableFuture<>();
        try (MetroonClient direct = MetroonClient.builder()
                .endpoints(cluster.endpoints())
                .discovery(false)
                .executor(Runnable::run)
                .build()) {
            CompletableFuture<Void> unused = direct.blocking()
                    .watch("/a", event -> inner.complete(direct.blocking().watch("/b", other -> {})));

            assertThat(inner).succeedsWithin(Duration.ofSeconds(20));
        }
    }

    @Test
    void aThreadThatWaitsForAWatchToBegin_canBeInterrupted() {
        Thread.currentThread().interrupt();
        try {
            assertThatExceptionOfType(UnavailableException.class)
                    .isThrownBy(() -> client.blocking().watch("/"));
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void withoutAnyNode_aWatchFailsAfterTheTimeout() {
        try (MetroonClient nobody = MetroonClient.builder()
                        .endpoints("http://127.0.0.1:1")
                        .timeout(Duration.ofMillis(100))
                        .build();
                Watcher changes = nobody.blocking().watch("/")) {
            assertThatExceptionOfType(UnavailableException.class).isThrownBy(changes::hasNext);
        }
    }

    @Test
    void closingTheClient_endsItsWatches() throws InterruptedException {
        Watcher changes = client.blocking().watch("/", 3);
        CompletableFuture<Watcher> beginning =
                CompletableFuture.supplyAsync(() -> client.blocking().watch("/"));
        await().until(() -> watches().size() >= 2);
        Thread closing = new Thread(client::close);
        closing.start();

        assertThat(changes.hasNext()).isFalse();
        assertThat(beginning.join().hasNext()).isFalse();
        closing.join();
        assertThat(client.blocking().watch("/").hasNext()).isFalse();
    }

    /** Asks for one event at a time, when it is told to. */
    private static final class Patient implements Flow.Subscriber<WatchEvent> {
        private final List<Long> seen = Collections.synchronizedList(new ArrayList<>());
        private final CountDownLatch over = new CountDownLatch(1);

        @SuppressWarnings("NullAway.Init") // the publisher sets it before it returns
        private Flow.Subscription subscription;

        @Override
        public void onSubscribe(Flow.Subscription given) {
            subscription = given;
        }

        @Override
        public void onNext(WatchEvent event) {
            seen.add(event.revision());
        }

        @Override
        public void onError(Throwable failure) {
            over.countDown();
        }

        @Override
        public void onComplete() {
            over.countDown();
        }
    }

    @Test
    void aPublisher_tellsEachSubscriberOnlyAsMuchAsItAsksFor() throws InterruptedException {
        cluster.stream(event("change", 1) + event("change", 2) + event("change", 3));
        Patient subscriber = new Patient();
        client.watch(MetroonPath.ROOT, 0).subscribe(subscriber);

        subscriber.subscription.request(2);
        await().until(() -> subscriber.seen.size() == 2);
        assertThat(subscriber.seen).containsExactly(1L, 2L);
        // Nothing is read any further until these are taken.
        assertThat(watches()).hasSize(1);
        subscriber.subscription.request(1);
        await().until(() -> subscriber.seen.size() == 3 && watches().size() == 2);

        subscriber.subscription.request(0);
        assertThat(subscriber.over.await(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void changes_areReadAsTheGatewayWritesThem() {
        String document = new String(GoldenJsonTest.golden("changes.json"), StandardCharsets.UTF_8).replace("\n", "");

        List<WatchEvent> events =
                new EventStream().read(("event: change\ndata: " + document + "\n\n").getBytes(StandardCharsets.UTF_8));

        WatchEvent.Changes changes = (WatchEvent.Changes) events.get(0);
        assertThat(changes.changes())
                .extracting(change -> change.kind() + " " + change.from() + " " + change.to())
                .startsWith("CREATED null /golden/batch")
                .endsWith("DELETED /golden/batch null")
                .contains("MOVED /golden/batch/note /golden/batch/letter");
        assertThat(changes.changes().get(1).to()).isEqualTo(MetroonPath.ofEncoded("/golden/batch/%FF"));
        assertThat(changes.changes().get(1).stat().isSymlink()).isTrue();
    }

    @Test
    void aBodyThatIsNoEventStream_isAFailure() {
        assertThatExceptionOfType(UncheckedIOException.class)
                .isThrownBy(() ->
                        new EventStream().read("event: change\ndata: <html>\n\n".getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void anExecutorThatRejectsAnEvent_failsTheWatch() {
        cluster.stream(event("progress", 5));
        RuntimeException full = new RejectedExecutionException("full");

        requireFailure(
                client.operations.watch(MetroonPath.ROOT, 3, task -> {
                    throw full;
                }),
                full);
    }

    @Test
    void aCallbackForBrokenStreamsThatThrows_failsTheWatch() {
        cluster.stream(event("progress", 5));
        RuntimeException bug = new IllegalStateException("bug");

        requireFailure(
                client.watch("/d", 3, () -> {
                    throw bug;
                }),
                bug);
    }

    private static void requireFailure(Flow.Publisher<WatchEvent> watch, Throwable cause) {
        assertThat(ConsumedEvents.of(watch, event -> {}))
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withCause(cause);
    }
}
