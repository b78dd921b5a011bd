package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.metroon.client.loopback.Fault;
import io.metroon.client.loopback.LoopbackCluster;
import io.metroon.client.loopback.LoopbackNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each call takes effect once, whatever faults nodes have. */
@Tag("full")
class ClientRetryTest {
    private LoopbackCluster cluster;

    @BeforeEach
    void start() {
        cluster = LoopbackCluster.start(3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** A client that leaves a node only because of a fault, never because the machine is busy. */
    private static MetroonClient.Builder client(String endpoints) {
        return MetroonClient.builder()
                .endpoints(endpoints)
                .discovery(false)
                .timeout(Duration.ofSeconds(30))
                .attemptTimeout(Duration.ofSeconds(30));
    }

    /** A client that soon leaves a node that hangs, or that is slow on a busy machine. */
    private static MetroonClient.Builder hasty(String endpoints) {
        return client(endpoints).attemptTimeout(Duration.ofMillis(200));
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void changeWithQuickStart_takesEffectOnce_despiteAnyFault(Fault fault) {
        cluster.node(1).fail(fault);
        try (MetroonClient client = hasty(cluster.endpoints()).quickStart(true).build()) {
            client.blocking().createFile("/once");
            assertThat(cluster.effects()).isEqualTo(1);
            assertThat(cluster.tree().size()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void change_takesEffectOnce_despiteAnyFault(Fault fault) {
        cluster.node(1).fail(fault);
        try (MetroonClient client = hasty(cluster.endpoints()).build()) {
            Stat stat = client.blocking().createFile("/once");
            assertThat(stat.path()).isEqualTo(MetroonPath.of("/once"));
            assertThat(cluster.effects()).isEqualTo(1);
            assertThat(cluster.tree().size()).isEqualTo(1);
        }
    }

    @Test
    @SuppressWarnings("NullAway") // the mistake of a caller
    void anOperationThatCannotBeEncoded_isRefused_andHoldsUpNoOtherCall() {
        Operation broken = new Operation.Rename("/a", "/b", null);
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            List<CompletableFuture<?>> good = new ArrayList<>();
            List<CompletableFuture<?>> bad = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                bad.add(client.execute(broken));
                good.add(client.createFile("/" + i));
            }
            good.forEach(call -> assertThat(call).succeedsWithin(Duration.ofMinutes(1)));
            bad.forEach(call -> assertThat(call)
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withCauseInstanceOf(RefusedException.class));
            assertThat(cluster.tree().size()).isEqualTo(20);
        }
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void brokenDownload_continuesWhereItStopped(boolean quickStart) {
        byte[] content = random(3_000_000);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (MetroonClient client =
                client(cluster.endpoints()).quickStart(quickStart).build()) {
            client.blocking().putContent("/f", content);
            for (int id = 1; id <= 3; id++) {
                cluster.node(id).fail(Fault.DROP_HALFWAY, Fault.UNAVAILABLE, Fault.DROP_HALFWAY);
            }
            assertThat(client.blocking().getContent(MetroonPath.of("/f"), out)).isEqualTo(content.length);
            cluster.node(1).fail(Fault.DROP_HALFWAY);
            assertThat(client.blocking().getContent("/f")).isEqualTo(content);
        }
        assertThat(out.toByteArray()).isEqualTo(content);
        assertThat(cluster.node(2).requests())
                .anyMatch(request -> request.contains("at-least=") && request.contains("bytes="));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void brokenDownload_throughAProxyThatIgnoresRanges_repeatsNoBytes(boolean quickStart) {
        byte[] content = random(3_000_000);
        try (MetroonClient client =
                client(cluster.endpoints()).quickStart(quickStart).build()) {
            client.blocking().putContent("/f", content);
            cluster.node(1).fail(Fault.DROP_HALFWAY);
            cluster.node(1).ignoreRanges();
            cluster.node(2).ignoreRanges();
            assertThat(client.blocking().getContent("/f")).isEqualTo(content);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void brokenDownload_ofAFileThatChanged_isRefused(boolean quickStart) {
        try (MetroonClient client =
                        client(cluster.endpoints()).quickStart(quickStart).build();
                MetroonClient other = client(cluster.node(3).url()).build()) {
            client.blocking().putContent("/f", new byte[3_000_000]);
            cluster.node(1).fail(Fault.DROP_HALFWAY);
            OutputStream changing = new ByteArrayOutputStream() {
                @Override
                public synchronized void write(byte[] bytes, int offset, int length) {
                    other.blocking().putContent("/f", new byte[] {1});
                }
            };
            assertThatThrownBy(() -> client.blocking().getContent(MetroonPath.of("/f"), changing))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("/f changed during the download");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void brokenDownload_thatNoNodeContinues_failsAfterTheTimeout(boolean quickStart) {
        try (LoopbackCluster one = LoopbackCluster.start(1);
                MetroonClient writer = client(one.endpoints()).build();
                MetroonClient client = client(one.endpoints())
                        .timeout(Duration.ofMillis(500))
                        .quickStart(quickStart)
                        .build()) {
            writer.blocking().putContent("/f", new byte[3_000_000]);
            one.node(1).fail(Fault.DROP_HALFWAY);
            one.node(1).fail(Collections.nCopies(100, Fault.UNAVAILABLE).toArray(Fault[]::new));
            assertThatThrownBy(() -> client.blocking().getContent("/f")).isInstanceOf(UnavailableException.class);
        }
    }

    @Test
    void brokenBackup_fails() {
        cluster.node(1).backup(new byte[300_000]);
        cluster.node(1).fail(Fault.DROP_HALFWAY);
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            assertThatThrownBy(() -> client.blocking().backup(new ByteArrayOutputStream()))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("broke off after");
        }
    }

    /** As behind a proxy that speaks HTTP/1.0 to a node, and takes its crash for the end of the body. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10, 100, 123})
    void aBackupWithoutItsEnd_fails(int length) {
        cluster.node(1).backup(Arrays.copyOf(LoopbackNode.wholeBackup(new byte[100]), length));
        OutputStream out = OutputStream.nullOutputStream();
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            for (ThrowingCallable call : List.<ThrowingCallable>of(
                    () -> client.blocking().backup(out),
                    () -> client.blocking().backup(out, false),
                    () -> client.blocking().space().salvage(out))) {
                assertThatThrownBy(call)
                        .isInstanceOf(UnavailableException.class)
                        .hasMessageContaining("lacks its end");
            }
        }
    }

    @Test
    void slowBackup_isRequestedOnce() {
        cluster.node(1).backup(LoopbackNode.wholeBackup());
        cluster.node(1).backupTakes(Duration.ofMillis(600));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            assertThat(client.blocking().backup(out).octets()).isEqualTo(24);
        }
        assertThat(cluster.node(1).requests()).containsOnlyOnce("GET /v1/backup");
        assertThat(cluster.node(2).requests()).doesNotContain("GET /v1/backup");
    }

    @ParameterizedTest
    @EnumSource(
            value = Fault.class,
            names = {"UNAVAILABLE", "UNAVAILABLE_FOR_A_WHILE"})
    void clusterChange_isRepeated_ifNothingHappened(Fault fault) {
        cluster.node(1).fail(fault);
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            ClusterChange.Done done = client.blocking().change(new ClusterChange.Remove(3));
            assertThat(done).isEqualTo(new ClusterChange.Done(2, true, "epoch 2 began"));
            assertThat(cluster.effects()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Fault.class,
            names = {"UNAVAILABLE", "UNAVAILABLE_FOR_A_WHILE"},
            mode = EnumSource.Mode.EXCLUDE)
    void clusterChange_isNotRepeated_ifItMayHaveHappened(Fault fault) {
        cluster.node(1).fail(fault);
        try (MetroonClient client =
                client(cluster.endpoints()).timeout(Duration.ofSeconds(1)).build()) {
            assertThatThrownBy(() -> client.blocking().change(new ClusterChange.Remove(3)))
                    .isInstanceOf(OutcomeUnknownException.class);
            assertThat(cluster.effects()).isLessThanOrEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Fault.class,
            names = {"DROP_BEFORE", "DROP_AFTER", "HANG_AFTER"})
    void clusterChangeWithQuickStart_isSentOnce_ifItMayHaveHappened(Fault fault) {
        try (MetroonClient client = client(cluster.node(1).url())
                .quickStart(true)
                .timeout(Duration.ofSeconds(1))
                .build()) {
            assertThat(client.blocking().stat("/").isDirectory()).isTrue(); // the next request reuses the connection
            cluster.node(1).fail(fault);
            assertThatThrownBy(() -> client.blocking().change(new ClusterChange.SwitchEngine("raft")))
                    .isInstanceOf(OutcomeUnknownException.class);
        }
        assertThat(cluster.node(1).requests()).containsOnlyOnce("POST /v1/cluster/engine");
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void rename_isNotRefusedBecauseOfItsOwnEffect_despiteAnyFault(Fault fault) {
        try (MetroonClient client = hasty(cluster.endpoints()).build()) {
            client.blocking().createDirectory("/a");
            cluster.node(1).fail(fault);
            cluster.node(2).fail(fault);
            cluster.node(3).fail(fault);
            Stat stat = client.blocking().rename("/a", "/b");
            assertThat(stat.path()).isEqualTo(MetroonPath.of("/b"));
            assertThat(cluster.effects()).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void read_isAnsweredByAnotherNode_despiteAnyFault(Fault fault) {
        cluster.node(1).fail(fault);
        try (MetroonClient client = hasty(cluster.endpoints()).build()) {
            assertThat(client.blocking().stat("/").isDirectory()).isTrue();
        }
    }

    @Test
    void manyChanges_useFewLanes() {
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            client.blocking().createDirectory("/d");
            IntStream.range(0, 2_000)
                    .mapToObj(i -> client.createFile("/d/" + i))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        assertThat(cluster.effects()).isEqualTo(2_001);
        assertThat(cluster.keys().stream()
                        .filter(key -> key.startsWith("session:"))
                        .map(key -> key.substring(0, key.lastIndexOf('/')))
                        .distinct())
                .hasSizeBetween(1, 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeInALostSession_isSentAgain_andBeginsAnother(boolean quickStart) {
        try (MetroonClient client =
                client(cluster.endpoints()).quickStart(quickStart).build()) {
            client.blocking().createFile("/a");
            client.blocking().createFile("/b");
            cluster.forgetSessions();
            client.blocking().createFile("/c");
            client.blocking().putContent(MetroonPath.of("/d"), () -> new ByteArrayInputStream(new byte[3]));
        }
        assertThat(cluster.effects()).isEqualTo(4);
        assertThat(cluster.keys()).hasSize(3).last().asString().startsWith("session:");
    }

    @Test
    void aLostSession_leavesTheOutcomeUnknown_ifAnEarlierAttemptMayHaveHappened() {
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            client.blocking().createFile("/a");
            client.blocking().createFile("/b");
            cluster.forgetSessions();
            cluster.node(1).fail(Fault.TIMEOUT_BEFORE);
            assertThatThrownBy(() -> client.blocking().createFile("/c"))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("EKEYEXPIRED");
        }
        assertThat(cluster.effects()).isEqualTo(2);
    }

    /** By this refusal a mount knows that the lanes of a crashed process are closed, and that a batch will never be answered. */
    @Test
    void aCallersNumberedKeyThatHasExpired_isRefused() {
        String key = "session:1.a/0/17";
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            Operation create = Operation.Create.file(MetroonPath.of("/a"));
            client.blocking().execute(create, key);
            cluster.forgetSessions();

            assertThatThrownBy(() -> client.blocking().execute(create, key))
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.code()).isEqualTo("EKEYEXPIRED"));
        }
    }

    @Test
    void aCallersKeyWhoseReplyIsGone_leavesTheOutcomeUnknown() {
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            Operation create = Operation.Create.file(MetroonPath.of("/a"));
            client.blocking().execute(create, "job-7");
            cluster.dropReply("job-7");

            assertThatThrownBy(() -> client.blocking().execute(create, "job-7"))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("EKEYEXPIRED");
        }
        assertThat(cluster.effects()).isEqualTo(1);
    }

    @Test
    void aListenerForLanesThatThrows_failsOnlyItsChange() {
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            AtomicBoolean fails = new AtomicBoolean();
            client.onLanes((session, lanes) -> {
                if (fails.get()) {
                    throw new IllegalStateException("no room");
                }
            });

            fails.set(true);
            for (int i = 0; i < 5; i++) {
                assertThat(client.createFile("/a"))
                        .failsWithin(Duration.ofSeconds(20))
                        .withThrowableThat()
                        .withCauseInstanceOf(UnavailableException.class);
            }
            fails.set(false);

            assertThat(client.createFile("/a")).succeedsWithin(Duration.ofSeconds(20));
        }
    }

    @Test
    void refusal_isFinal_andRepeatedAfterALostReply() {
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            client.blocking().createFile("/taken");
            cluster.node(1).fail(Fault.DROP_AFTER);
            RefusedException refused = catchThrowableOfType(
                    RefusedException.class, () -> client.blocking().createFile("/taken"));
            assertThat(refused.code()).isEqualTo("EEXIST");
            assertThat(refused.path()).isEqualTo(MetroonPath.of("/taken"));
            assertThat(cluster.effects()).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @CsvSource({"507, ENOSPC", "401, EAUTH", "403, EACCES", "404, ENOSYS", "400, EPROTO", "404, ''", "302, ''"})
    void aRefusalBeforeTheKeyIsLookedAt_leavesAnEarlierAttemptUnknown(int status, String code) {
        try (LoopbackCluster one = LoopbackCluster.start(1);
                MetroonClient client = client(one.endpoints()).build()) {
            one.node(1).fail(Fault.DROP_AFTER);
            one.node(1).refuse(10, status, code);
            assertThatThrownBy(() -> client.blocking().putContent("/f", new byte[100_000]))
                    .isInstanceOf(OutcomeUnknownException.class);
            assertThat(one.effects()).isEqualTo(1);
            assertThat(one.node(1).requests()).hasSizeLessThanOrEqualTo(3);
        }
    }

    /** A node gives up on the body of a client that is paused or suspended. */
    @ParameterizedTest
    @ValueSource(ints = {10, 100_000})
    void aRequestWhoseBodyHasStalled_isSentAgain(int bytes) {
        try (LoopbackCluster one = LoopbackCluster.start(1);
                MetroonClient client = client(one.endpoints()).build()) {
            one.node(1).refuse(1, 408, "EPROTO");

            assertThat(client.blocking().putContent("/f", new byte[bytes]).size())
                    .isEqualTo(bytes);
            assertThat(one.effects()).isEqualTo(1);
        }
    }

    @Test
    void aStalledUploadThatCannotBeRepeated_failsWithTheNodesReason() {
        try (LoopbackCluster one = LoopbackCluster.start(1);
                MetroonClient client = client(one.endpoints()).build()) {
            one.node(1).refuse(1, 408, "EPROTO");
            ContentSource pipe = ContentSource.once(new ByteArrayInputStream(new byte[1 << 20]));

            assertThatThrownBy(() -> client.blocking().putContent("/f", pipe))
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.status()).isEqualTo(408));
        }
    }

    @Test
    void aProxyWithoutARoute_makesNoFileAbsent() {
        List<Consumer<BlockingMetroonClient>> calls = List.of(
                client -> client.exists("/"),
                client -> client.contentSummary("/"),
                client -> client.webHdfs().call("GET", "GETFILESTATUS", "/", Map.of()),
                client -> client.watch(MetroonPath.ROOT, 3).next());
        for (Consumer<BlockingMetroonClient> call : calls) {
            try (LoopbackCluster one = LoopbackCluster.start(1);
                    MetroonClient client = client(one.endpoints()).build()) {
                one.node(1).refuse(1, 404, "");

                assertThatThrownBy(() -> call.accept(client.blocking()))
                        .isInstanceOfSatisfying(
                                RefusedException.class,
                                refused -> assertThat(refused.code()).isEqualTo("HTTP404"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"RemoteException\":{\"exception\":\"FileNotFoundException\"}}",
                "<D:error xmlns:D=\"DAV:\"><code xmlns=\"https://metroon.io/webdav\">ENOENT</code></D:error>"
            })
    void a404OfWebHdfsOrWebDav_isOfANode(String body) {
        HttpReply reply = new HttpReply(404, -1, "", -1, false, false, body.getBytes(StandardCharsets.UTF_8));

        assertThat(reply.isOfProxy()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {404, 302, 307})
    void aProxyThatHasLostItsRoute_isAnOutage(int status) {
        try (LoopbackCluster one = LoopbackCluster.start(1);
                MetroonClient client = client(one.endpoints()).build()) {
            client.blocking().createDirectory("/d");

            one.node(1).fail(Fault.DROP_AFTER);
            one.node(1).refuse(2, status, "");
            client.blocking().createFile("/d/f");
            assertThat(one.effects()).isEqualTo(2);

            one.node(1).refuse(1_000, status, "");
            assertThatThrownBy(() ->
                            client.within(Duration.ofSeconds(2)).blocking().exists("/d"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("HTTP status " + status);
        }
    }

    /** These routes give most refusals the status 403, and mark none as replayed. */
    @ParameterizedTest
    @CsvSource({
        "403, EACCES, false",
        "413, E2BIG, false",
        "404, ENOENT, false",
        "401, EAUTH, true",
        "507, ENOSPC, true",
        "404, '', true",
        "407, '', true",
        "302, '', true"
    })
    void aRefusedRetryOfWebHdfsOrWebDav_isFinal_exceptForALoginALowDiskOrAProxy(
            int status, String code, boolean unknown) {
        List<Consumer<BlockingMetroonClient>> calls = List.of(
                client -> client.webHdfs().call("PUT", "MKDIRS", "/d", Map.of()), client -> client.copy("/a", "/b"));
        for (Consumer<BlockingMetroonClient> call : calls) {
            try (LoopbackCluster one = LoopbackCluster.start(1);
                    MetroonClient client = client(one.endpoints()).build()) {
                one.node(1).fail(Fault.TIMEOUT_BEFORE);
                one.node(1).refuse(10, status, code);
                assertThatThrownBy(() -> call.accept(client.blocking()))
                        .isInstanceOf(unknown ? OutcomeUnknownException.class : RefusedException.class);
            }
        }
    }

    @Test
    void aStoredRefusal_isFinal_alsoIfOnlyARetryGotIt() {
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            client.blocking().createDirectory("/d");
            client.blocking().createFile("/d/f");
            cluster.tree().limitDeletes(0);
            cluster.node(1).fail(Fault.TIMEOUT_BEFORE);
            Operation delete = new Operation.Delete(MetroonPath.of("/d"), true, Precondition.NONE);
            assertThatThrownBy(() -> client.blocking().execute(delete))
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            refused -> assertThat(refused.code()).isEqualTo("E2BIG"));
        }
    }

    /** Otherwise its writer would send it again with a new key, and the first attempt could land over later bytes. */
    @Test
    void aPartThatMayWaitInAnotherNode_keepsItsKeyUntilTheFileIsLongEnough() {
        try (LoopbackCluster one = LoopbackCluster.start(1);
                MetroonClient client = client(one.endpoints()).build()) {
            one.node(1).fail(Fault.DROP_AFTER);
            one.node(1).refuse(3, 412, "ECONDITION");
            Operation part = new Operation.Write(
                    MetroonPath.of("/f"), 5, ByteBuffer.allocate(100_000), Attributes.NONE, Precondition.NONE, 5);
            assertThat(client.blocking().execute(part).replayed()).isTrue();
        }
    }

    @Test
    void noNodeListening_isUnavailable() throws IOException {
        int port = freePort();
        try (MetroonClient client =
                client("127.0.0.1:" + port).timeout(Duration.ofMillis(300)).build()) {
            assertThatThrownBy(() -> client.blocking().createFile("/x"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("127.0.0.1:" + port);
        }
    }

    @Test
    void status503FromAllNodes_isUnavailable() {
        for (int id = 1; id <= 3; id++) {
            cluster.node(id).retryAfter(Duration.ofMinutes(1));
            cluster.node(id).fail(Fault.UNAVAILABLE_FOR_A_WHILE);
        }
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            assertThatThrownBy(() -> client.blocking().createFile("/x")).isInstanceOf(UnavailableException.class);
            assertThat(cluster.effects()).isZero();
        }
    }

    @Test
    void aNodeThatHangs_leavesTimeForAnother_howeverShortTheTimeout() {
        cluster.node(1).fail(Fault.HANG_BEFORE);
        try (MetroonClient client = client(cluster.endpoints())
                .timeout(Duration.ofSeconds(2))
                .attemptTimeout(Duration.ofSeconds(3))
                .build()) {
            client.blocking().createFile("/x");
            assertThat(cluster.effects()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTimeoutBelowAMillisecond_isNotTakenForNone(boolean quickStart) {
        Fault[] always = new Fault[20];
        Arrays.fill(always, Fault.HANG_BEFORE);
        try (LoopbackCluster one = LoopbackCluster.start(1);
                MetroonClient client = client(one.endpoints())
                        .quickStart(quickStart)
                        .timeout(Duration.ofMillis(300))
                        .attemptTimeout(Duration.ofNanos(1))
                        .build()) {
            one.node(1).fail(always);
            assertThat(client.stat("/"))
                    .failsWithin(Duration.ofSeconds(20))
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(UnavailableException.class);
        }
    }

    @Test
    void retryAfter_isRespected_whileOtherNodesAreTried() {
        cluster.node(1).retryAfter(Duration.ofMinutes(1));
        cluster.node(1).fail(Fault.UNAVAILABLE_FOR_A_WHILE);
        try (MetroonClient client = client(cluster.endpoints()).build()) {
            client.blocking().createFile("/x");
            client.blocking().createFile("/y");
            assertThat(cluster.node(1).requests()).hasSize(1);
        }
    }

    @Test
    void lostRepliesUntilTheTimeout_areAnUnknownOutcome_withTheKey() {
        try (LoopbackCluster one = LoopbackCluster.start(1);
                MetroonClient client =
                        client(one.endpoints()).timeout(Duration.ofSeconds(1)).build()) {
            one.node(1).fail(Fault.HANG_AFTER);
            OutcomeUnknownException unknown = catchThrowableOfType(
                    OutcomeUnknownException.class, () -> client.blocking().createFile("/x"));
            assertThat(unknown.key()).isNotEmpty();
            assertThat(unknown).hasMessageContaining(unknown.key());
            assertThat(one.effects()).isEqualTo(1);
        }
    }

    @Test
    void unknownOutcome_staysUnknown_after503() {
        try (LoopbackCluster one = LoopbackCluster.start(1);
                MetroonClient client = client(one.endpoints()).build()) {
            one.node(1).retryAfter(Duration.ofMinutes(1));
            one.node(1).fail(Fault.TIMEOUT_AFTER, Fault.UNAVAILABLE_FOR_A_WHILE);
            assertThatThrownBy(() -> client.blocking().createFile("/x")).isInstanceOf(OutcomeUnknownException.class);
        }
    }

    @Test
    void readWithoutReply_isUnavailable_notUnknown() {
        try (LoopbackCluster one = LoopbackCluster.start(1);
                MetroonClient client =
                        client(one.endpoints()).timeout(Duration.ofMillis(300)).build()) {
            one.node(1).fail(Fault.HANG_BEFORE, Fault.HANG_BEFORE);
            assertThatThrownBy(() -> client.blocking().stat("/")).isInstanceOf(UnavailableException.class);
        }
    }

    @Test
    void oneEndpoint_isEnoughToFindTheOthers() {
        try (MetroonClient client =
                client(cluster.node(2).url()).discovery(true).build()) {
            client.blocking().createFile("/x");
            org.awaitility.Awaitility.await().untilAsserted(() -> {
                client.blocking().stat("/x");
                assertThat(cluster.node(1).requests()).anyMatch(request -> request.contains("/v1/fs/x"));
            });
            cluster.node(1).stop();
            cluster.node(2).stop();
            assertThat(client.blocking().stat("/x").size()).isZero();
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
