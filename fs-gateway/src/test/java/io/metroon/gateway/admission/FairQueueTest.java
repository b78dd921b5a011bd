package io.metroon.gateway.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.gateway.RawConnection;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Bounds.Shares;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.gateway.http.Response;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who is served when one client asks for much. */
@ExtendWith(VertxExtension.class)
final class FairQueueTest {
    private static final int SERVED_MAX = 2;

    private final AtomicLong clockNanos = new AtomicLong();
    private FairQueue queue = new FairQueue(SERVED_MAX);
    private final List<FairQueue.Ticket> begun = Collections.synchronizedList(new ArrayList<>());
    private final List<Integer> granted = Collections.synchronizedList(new ArrayList<>());
    private Vertx vertx;

    @BeforeEach
    void start(Vertx injected) {
        vertx = injected;
    }

    /** Runs a task on an event loop. No waiting request starts in between. */
    private <T> T atOnce(Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        vertx.runOnContext(here -> {
            try {
                result.complete(task.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        return result.join();
    }

    private boolean send(String client) {
        FairQueue.Ticket ticket = queue.ticket(true);
        int number = begun.size();
        begun.add(ticket);
        Future<Void> taken = ticket.enqueue(client);
        taken.onSuccess(now -> granted.add(number));
        return taken.succeeded();
    }

    private List<Boolean> send(String client, int times) {
        return IntStream.range(0, times).mapToObj(each -> send(client)).toList();
    }

    @Test
    void aClientAlone_hasNoLimit() {
        assertThat(atOnce(() -> send("greedy", 5))).doesNotContain(false);
    }

    @Test
    void aClientThatOnlyRenews_limitsTheOthers() {
        assertThat(atOnce(() -> {
                    queue.ticket(false).enqueueHighPriority("holder");
                    return send("greedy", SERVED_MAX + 1);
                }))
                .endsWith(true, false);
    }

    @Test
    void theRenewalsOfAClientAlone_haveNoLimit() {
        assertThat(atOnce(() -> IntStream.range(0, 200)
                        .mapToObj(each -> queue.ticket(false)
                                .enqueueHighPriority("mounts")
                                .succeeded())
                        .toList()))
                .containsOnly(true);
    }

    @Test
    void aRequestWhoseClientLeftDuringItsLogin_isNotServed() {
        Future<Void> turn = atOnce(() -> {
            FairQueue.Ticket ticket = queue.ticket(false);
            ticket.end();
            return ticket.enqueue("gone");
        });

        assertThat(turn.failed()).isTrue();
    }

    /** Whatever waits for its turn would stay in memory, with HTTP/2 for as long as the connection. */
    @Test
    void aRequestWhoseClientLeavesWhileItWaits_fails() {
        Future<Void> turn = atOnce(() -> {
            send("interactive");
            send("greedy", SERVED_MAX);
            FairQueue.Ticket ticket = queue.ticket(false);
            Future<Void> waits = ticket.enqueue("greedy");
            ticket.end();
            return waits;
        });

        assertThat(turn.toCompletionStage())
                .failsWithin(Duration.ofSeconds(20))
                .withThrowableThat()
                .withMessageContaining("has left");
    }

    @Test
    void aClientAlone_needsNoTimer() {
        List<Boolean> later = atOnce(() -> {
            send("greedy", 5);
            begun.forEach(FairQueue.Ticket::end);
            send("interactive");
            return send("greedy", 3);
        });

        assertThat(later).containsExactly(true, true, false);
    }

    @Test
    void whileOthersUseTheNode_aClientWaits_andTheyDont() {
        boolean first = atOnce(() -> send("interactive"));
        List<Boolean> flood = atOnce(() -> send("greedy", 5));
        boolean second = atOnce(() -> send("interactive"));

        assertThat(flood).startsWith(true, true).endsWith(false, false);
        assertThat(List.of(first, second)).containsOnly(true);
    }

    @Test
    void whenARequestEnds_theNextStarts_butNotBeforeOthersWereRead() {
        List<Boolean> flood = atOnce(() -> {
            send("interactive");
            List<Boolean> taken = send("greedy", 4);
            begun.forEach(FairQueue.Ticket::end);
            return List.of(taken.get(0), taken.get(1), send("greedy"));
        });

        assertThat(flood).containsExactly(true, true, false);
        // The third and fourth of the client are over before they began.
        await().until(() -> granted.size() == 4);
        assertThat(granted).containsExactly(0, 1, 2, 5);
        await().until(() -> queue.waiting() == 0);
    }

    @Test
    @Tag("full")
    void requestsThatWaitForSomethingElse_soonCountNoMore() {
        atOnce(() -> {
            send("interactive");
            return send("greedy", 6);
        });

        await().untilAsserted(() -> assertThat(granted).containsExactly(0, 1, 2, 3, 4, 5, 6));
    }

    @Test
    void aFlood_hasOneRequestServedAndThenPauses_untilTheOthersAreSilent() {
        endFirstRequestsAfterTenMillis(100, 0);

        assertThat(waitingAfter(29)).isEqualTo(98);
        assertThat(waitingAfter(1)).isEqualTo(97);
        assertThat(waitingAfter(900)).isEqualTo(97);
        assertThat(waitingAfter(60)).isEqualTo(96);
    }

    @Test
    void aLargeRequestThatDelayedOthers_makesItsFloodPauseMuchLonger() {
        endFirstRequestsAfterTenMillis(100, 5);

        assertThat(waitingAfter(799)).isEqualTo(98);
        assertThat(waitingAfter(1)).isEqualTo(97);
    }

    @Test
    void aShortQueue_isNoFlood() {
        endFirstRequestsAfterTenMillis(64, 0);

        assertThat(waitingAfter(0)).isEqualTo(60);
    }

    @Test
    void backgroundWork_isThrottledForItsOwnClientToo_untilThatIsSilent() {
        queue = new FairQueue(SERVED_MAX, clockNanos::get);
        atOnce(() -> {
            send("ada");
            FairQueue.Ticket first = queue.ticket(true);
            assertThat(first.enqueueBackground("ada").succeeded()).isTrue();
            IntStream.range(0, 3).forEach(each -> queue.ticket(true).enqueueBackground("ada"));
            clockNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(2));
            assertThat(send("ada", 5)).doesNotContain(false);
            first.end();
            return first;
        });

        assertThat(waitingAfter(37)).isEqualTo(3);
        assertThat(waitingAfter(1)).isEqualTo(2);
        assertThat(waitingAfter(61)).isEqualTo(2);
        assertThat(waitingAfter(1)).isEqualTo(1);
    }

    @Test
    void aSearch_pausesOnlyWhileThereAreOtherRequests() {
        queue = new FairQueue(SERVED_MAX, clockNanos::get);
        atOnce(() -> {
            for (int page = 0; page < 2; page++) {
                FairQueue.Ticket ticket = queue.ticket(false);
                assertThat(ticket.enqueueSearch("eve").succeeded()).isTrue();
                clockNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(3));
                ticket.end();
            }
            send("ada");
            return queue.ticket(false).enqueueSearch("eve");
        });

        assertThat(waitingAfter(5)).isOne();
        assertThat(waitingAfter(1)).isZero();
    }

    @Test
    void backgroundWork_pausesAlsoIfItSendsOneRequestAtATime() {
        queue = new FairQueue(SERVED_MAX, clockNanos::get);
        atOnce(() -> {
            send("ada");
            FairQueue.Ticket first = queue.ticket(true);
            first.enqueueBackground("eve");
            clockNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(2));
            first.end();
            return first;
        });
        assertThat(waitingAfter(1)).isZero();
        atOnce(() -> queue.ticket(true).enqueueBackground("eve"));

        assertThat(waitingAfter(36)).isOne();
        assertThat(waitingAfter(1)).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"u=7 | true", "i, u=7 | true", "u=7, i | true", "u=3, i | false", "u=70 | false", "menu=7 | false"
            })
    void theLowestUrgency_marksBackgroundWork(String priority, boolean background) {
        assertThat(RequestHeaders.isBackground(HttpHeaders.headers().add("Priority", priority)))
                .isEqualTo(background);
    }

    private void endFirstRequestsAfterTenMillis(int requests, int otherAfterMillis) {
        queue = new FairQueue(SERVED_MAX, clockNanos::get);
        atOnce(() -> {
            send("interactive");
            send("greedy", requests);
            clockNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(otherAfterMillis));
            boolean served = send("interactive");
            clockNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(10L - otherAfterMillis));
            begun.subList(0, 1 + SERVED_MAX).forEach(FairQueue.Ticket::end);
            return served;
        });
    }

    /** Moves the clock, and waits until the timer has run: that is when a request of a third client starts. */
    private int waitingAfter(long millis) {
        clockNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
        atOnce(() -> {
                    String name = "/" + clockNanos;
                    for (int served = 0; served < SERVED_MAX; served++) {
                        FairQueue.Ticket ticket = queue.ticket(true);
                        ticket.enqueueAnonymous(name);
                        ticket.end();
                    }
                    return queue.ticket(true).enqueueAnonymous(name);
                })
                .await();
        return queue.waiting();
    }

    @Test
    void aFloodOfARunningGateway_waits() {
        Promise<Response> never = Promise.promise();
        Resource slow = Resource.at(Access.USERS, "/slow").serves(HttpMethod.GET, call -> never.future());
        try (RunningGateway metroon = new RunningGateway(vertx, () -> List.of(slow))) {
            assertThat(metroon.send("GET", "/v1", "X-Forwarded-For", "192.0.2.7")
                            .status())
                    .isEqualTo(200);
            List<RawConnection> flood = IntStream.range(0, 40 * Shares.DEFAULT.servedMax())
                    .mapToObj(each -> metroon.connect().say("GET /slow HTTP/1.1\nHost: localhost\n\n"))
                    .toList();

            await().until(() -> metroon.send("GET", "/metrics")
                    .text()
                    .lines()
                    .anyMatch(line -> line.matches("metroon_http_requests_waiting [1-9].*")));
            flood.forEach(RawConnection::close);
        }
    }
}
