package io.metroon.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.gateway.RawConnection;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.http.GatewayConfig.Shares;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who is served when one client asks for much. */
@ExtendWith(VertxExtension.class)
final class TurnsTest {
    private static final int SERVED_MAX = 2;

    private final AtomicLong clockNanos = new AtomicLong();
    private Turns turns = new Turns(SERVED_MAX);
    private final List<Turns.Turn> begun = Collections.synchronizedList(new ArrayList<>());
    private final List<Integer> granted = Collections.synchronizedList(new ArrayList<>());
    private Vertx vertx;

    @BeforeEach
    void start(Vertx injected) {
        vertx = injected;
    }

    /** Runs a task on an event loop. No turn is given on in between. */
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

    private boolean take(String client) {
        Turns.Turn turn = turns.next(true);
        int number = begun.size();
        begun.add(turn);
        Future<Void> taken = turn.take(client);
        taken.onSuccess(now -> granted.add(number));
        return taken.succeeded();
    }

    private List<Boolean> take(String client, int times) {
        return IntStream.range(0, times).mapToObj(each -> take(client)).toList();
    }

    @Test
    void aClientAlone_hasNoLimit() {
        assertThat(atOnce(() -> take("greedy", 5))).doesNotContain(false);
    }

    @Test
    void aClientAlone_freesItsPlacesWithoutATimer() {
        List<Boolean> later = atOnce(() -> {
            take("greedy", 5);
            begun.forEach(Turns.Turn::end);
            take("modest");
            return take("greedy", 3);
        });

        assertThat(later).containsExactly(true, true, false);
    }

    @Test
    void whileOthersUseTheNode_aClientWaits_andTheyDont() {
        boolean first = atOnce(() -> take("modest"));
        List<Boolean> flood = atOnce(() -> take("greedy", 5));
        boolean second = atOnce(() -> take("modest"));

        assertThat(flood).startsWith(true, true).endsWith(false, false);
        assertThat(List.of(first, second)).containsOnly(true);
    }

    @Test
    void aFreedPlace_goesToTheNextRequest_butNotBeforeOthersWereRead() {
        List<Boolean> flood = atOnce(() -> {
            take("modest");
            List<Boolean> taken = take("greedy", 4);
            begun.forEach(Turns.Turn::end);
            return List.of(taken.get(0), taken.get(1), take("greedy"));
        });

        assertThat(flood).containsExactly(true, true, false);
        // The third and fourth of the client are over before they began.
        await().until(() -> granted.size() == 4);
        assertThat(granted).containsExactly(0, 1, 2, 5);
        await().until(() -> turns.waiting() == 0);
    }

    @Test
    void requestsThatWaitForSomethingElse_soonCountNoMore() {
        atOnce(() -> {
            take("modest");
            return take("greedy", 6);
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
    void aLargeRequestThatWasInSomebodysWay_makesItsFloodPauseMuchLonger() {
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
    void backgroundWork_givesWayToItsOwnClientToo_untilThatIsSilent() {
        turns = new Turns(SERVED_MAX, clockNanos::get);
        atOnce(() -> {
            take("ada");
            Turns.Turn first = turns.next(true);
            assertThat(first.takeInBackground("ada").succeeded()).isTrue();
            IntStream.range(0, 3).forEach(each -> turns.next(true).takeInBackground("ada"));
            clockNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(2));
            assertThat(take("ada", 5)).doesNotContain(false);
            first.end();
            return first;
        });

        assertThat(waitingAfter(37)).isEqualTo(3);
        assertThat(waitingAfter(1)).isEqualTo(2);
        assertThat(waitingAfter(61)).isEqualTo(2);
        assertThat(waitingAfter(1)).isEqualTo(1);
    }

    @Test
    void backgroundWork_pausesAlsoIfItSendsOneRequestAtATime() {
        turns = new Turns(SERVED_MAX, clockNanos::get);
        atOnce(() -> {
            take("ada");
            Turns.Turn first = turns.next(true);
            first.takeInBackground("eve");
            clockNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(2));
            first.end();
            return first;
        });
        assertThat(waitingAfter(1)).isZero();
        atOnce(() -> turns.next(true).takeInBackground("eve"));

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
        turns = new Turns(SERVED_MAX, clockNanos::get);
        atOnce(() -> {
            take("modest");
            take("greedy", requests);
            clockNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(otherAfterMillis));
            boolean served = take("modest");
            clockNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(10L - otherAfterMillis));
            begun.subList(0, 1 + SERVED_MAX).forEach(Turns.Turn::end);
            return served;
        });
    }

    /** Moves the clock, and waits until free places were given on: that is when a place of a third client is. */
    private int waitingAfter(long millis) {
        clockNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
        atOnce(() -> {
                    String name = "/" + clockNanos;
                    for (int place = 0; place < SERVED_MAX; place++) {
                        Turns.Turn turn = turns.next(true);
                        turn.takeAside(name);
                        turn.end();
                    }
                    return turns.next(true).takeAside(name);
                })
                .await();
        return turns.waiting();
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
