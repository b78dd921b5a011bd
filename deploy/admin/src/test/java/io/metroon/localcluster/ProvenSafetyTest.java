package io.metroon.localcluster;

import static io.metroon.localcluster.OperatedCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.metroon.cli.Main;
import io.metroon.cli.console.Terminal;
import io.metroon.client.MetroonClient;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import io.metroon.content.Hashes;
import io.metroon.content.ObjectStore;
import io.metroon.localcluster.released.BucketServer;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.testing.FaultyDisk;
import io.metroon.testing.Relay;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a cluster calls safe or sound, it has just looked at. No sweep or scrub helps here. */
@Tag("full")
@Tag("failures")
@SuppressWarnings("NullAway.Init") // each test starts its own cluster
class ProvenSafetyTest {
    private static final String MEMBERS = "/v1/cluster/members/";
    private static final ContentSettings SETTINGS =
            new ContentSettings(ContentSettings.EMBEDDED, Map.of(), 1L << 30, 3_600_000, 0, 3_600_000, 0);

    @TempDir
    Path temporary;

    private OperatedCluster cluster;
    private AcknowledgedFiles files;

    private void start(int nodes) throws IOException {
        cluster = new OperatedCluster(temporary, nodes, SETTINGS);
        files = new AcknowledgedFiles(cluster);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    /** Returns the path of a file that all nodes have. */
    private String write() {
        Set<String> before = files.paths();
        files.write(1, () -> 1, "");
        soon().until(() ->
                cluster.nodes().stream().allMatch(node -> cluster.chunks(node).containsAll(files.hashes())));
        awaitNothingLacking();
        return files.paths().stream()
                .filter(path -> !before.contains(path))
                .findFirst()
                .orElseThrow();
    }

    private void awaitNothingLacking() {
        soon().until(() ->
                cluster.status().findValuesAsText("contentLacking").stream().allMatch("0"::equals));
    }

    private void deleteChunks(int... nodes) throws IOException {
        for (int node : nodes) {
            for (int part = 0; part < 256; part++) {
                try (DirectoryStream<Path> chunks = Files.newDirectoryStream(cluster.directory(node)
                        .resolve("content")
                        .resolve(HexFormat.of().toHexDigits((byte) part)))) {
                    for (Path chunk : chunks) {
                        Files.deleteIfExists(chunk);
                    }
                }
            }
        }
    }

    /** Deletes again if a copy was still on its way. */
    private String answerWithoutChunks(String target) {
        return soon().until(
                        () -> {
                            deleteChunks(1, 2);
                            return cluster.answered(1, "DELETE", target + "&dryRun=true", "")
                                    .toString();
                        },
                        said -> said.startsWith("409") && said.contains("loses"));
    }

    private String check(String query) {
        return new String(cluster.must(1, "GET", "/v1/space/check" + query, "").body(), StandardCharsets.UTF_8);
    }

    @Test
    void aVoterWhoseDiskFailsWhileIdle_isNoSpare_andKeepsTheOthersFromLeaving() throws IOException {
        start(3);
        soon().until(() -> cluster.status().path("disksMayBeLost").asInt() == 1);

        new FaultyDisk(cluster.directory(3)).turnReadOnly();

        assertThat(cluster.answered(1, "DELETE", MEMBERS + 2, "").toString()).startsWith("409");
        soon().until(() -> cluster.alarms(3).contains("has failed"));
        assertThat(cluster.status().path("disksMayBeLost").asInt()).isZero();
        cluster.must(1, "DELETE", MEMBERS + 3, "");
    }

    private String rehearse(int asked, int leaving) {
        return cluster.answered(asked, "DELETE", MEMBERS + leaving + "?dryRun=true", "")
                .toString();
    }

    @Test
    void aVoterThatOnlyConsensusHears_keepsARunningOneFromLeaving() throws IOException {
        start(3);
        cluster.must(1, "DELETE", MEMBERS + "2?dryRun=true", "");

        cluster.relay(3).hold();

        assertThat(cluster.answered(1, "DELETE", MEMBERS + 2, "").toString())
                .startsWith("409")
                .contains("node 3 does not answer");
    }

    @Test
    void aVoterInDoubtOrInQuarantine_keepsASoundOneFromLeaving_butNotALostOne() throws IOException {
        start(3);
        cluster.stop(1);
        byte[] none = new byte[0];
        long missed = soon().until(() -> cluster.call(2, "PUT", "/v1/content/missed", none), OperatedCluster.Answer::ok)
                .json()
                .path("version")
                .asLong();
        cluster.stop(3);
        System.setProperty("metroon.refuseRevisions", Long.toString(missed));
        try {
            cluster.start(1);
        } finally {
            System.clearProperty("metroon.refuseRevisions");
        }
        soon().until(() -> cluster.alarms(1).contains("have not confirmed its state"));

        soon().until(() -> rehearse(2, 2), said -> !said.contains("node 1 does not answer"));
        assertThat(rehearse(2, 2)).startsWith("409").contains("node 1 is in doubt");
        cluster.must(2, "DELETE", MEMBERS + "3?dryRun=true", "");

        cluster.start(3);
        cluster.awaitReady(3);
        soon().until(() -> cluster.alarms(1).contains("the state of this node is wrong"));
        assertThat(rehearse(2, 3)).startsWith("409");
        cluster.must(2, "DELETE", MEMBERS + 1, "");
    }

    @Test
    void aDemotion_isCheckedAlsoIfAPromotionOvertakesIt() throws Exception {
        start(4);
        String learner = "{\"role\":\"learner\"}";
        cluster.lead(1);
        cluster.must(4, "PATCH", MEMBERS + 3, learner);
        cluster.must(4, "PATCH", MEMBERS + 4, learner);
        // The body is sent once node 4 has admitted the request, which brings it up to date.
        HttpRequest demotion = HttpRequest.newBuilder(cluster.uri(4, MEMBERS + 3))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", "application/json")
                .expectContinue(true)
                .method("PATCH", HttpRequest.BodyPublishers.ofInputStream(() -> {
                    cluster.must(4, "POST", "/v1/cluster/cut", "{\"seconds\":2}");
                    cluster.must(1, "PATCH", MEMBERS + 3, "{\"role\":\"voter\"}");
                    return new ByteArrayInputStream(learner.getBytes(StandardCharsets.UTF_8));
                }))
                .build();
        new FaultyDisk(cluster.directory(2)).turnReadOnly();

        HttpResponse<String> answer = HttpClient.newHttpClient().send(demotion, HttpResponse.BodyHandlers.ofString());

        // A starved machine may run out of time instead.
        assertThat(answer.statusCode()).as(answer.body()).isIn(409, 503);
    }

    /** Begins a look that outlasts its request, and returns what holds it in the middle of its count. */
    private Relay holdCount(int leaving) {
        Relay relay = cluster.relay(leaving);
        relay.holdWith("metroon-survey-away");
        soon().until(() -> {
            cluster.call(1, "DELETE", MEMBERS + leaving + "?dryRun=true", new byte[0], "Prefer", "wait=1");
            return relay.holds();
        });
        return relay;
    }

    @Test
    void aDiskThatFailsDuringTheCount_keepsAMemberFromLeaving() throws IOException {
        start(3);
        write();
        Relay count = holdCount(2);

        new FaultyDisk(cluster.directory(3)).turnReadOnly();
        count.release();

        assertThat(rehearse(1, 2)).startsWith("409");
    }

    @Test
    void aFinishedLook_waitsForItsRequest_whileAnotherDepartureIsAskedFor() throws IOException {
        start(3);
        write();

        holdCount(2).release();

        for (long began = System.nanoTime();
                System.nanoTime() - began < Duration.ofSeconds(3).toNanos(); ) {
            assertThat(cluster.call(1, "DELETE", MEMBERS + "3?dryRun=true", "").toString())
                    .startsWith("503");
        }
        cluster.must(1, "DELETE", MEMBERS + "2?dryRun=true", "");
        cluster.must(1, "DELETE", MEMBERS + "3?dryRun=true", "");
    }

    @Test
    void aLookThatOutlastsTheTimeoutOfACommand_isWaitedFor_alsoIfTheMemberHangs() throws Exception {
        start(4);
        write();
        cluster.lead(1);
        cluster.pause(4, 1);
        FaultyDisk slow = new FaultyDisk(cluster.directory(3));
        slow.hang();

        try (MetroonClient client = MetroonClient.builder()
                .endpoints(cluster.uri(1, "") + "," + cluster.uri(2, ""))
                .discovery(false)
                .timeout(Duration.ofSeconds(4))
                .build()) {
            // A starved machine may refuse, but must never leave the outcome open.
            soon().ignoreExceptionsMatching(e -> e instanceof RefusedException || e instanceof UnavailableException)
                    .until(() -> LossConsent.ask(client, LossConsent.NONE.removal(4, true), waiting -> {})
                            .detail()
                            .contains("allow it"));
        } finally {
            slow.heal();
        }
    }

    @Test
    void oneOfTwoDisksThatFailsDuringTheCount_voidsIt() throws IOException {
        cluster = new OperatedCluster(temporary, 3, SETTINGS, true);
        files = new AcknowledgedFiles(cluster);
        write();
        Relay count = holdCount(3);

        Path unused = new FaultyDisk(cluster.disks(2).get(0)).unmount();
        count.release();

        assertThat(rehearse(1, 3)).startsWith("409").contains("a disk of node 2 has failed meanwhile");
    }

    @Test
    void aVoterThatStopsDuringTheCount_voidsIt_butNotTheNext() throws IOException {
        start(5);
        write();
        Relay count = holdCount(2);

        cluster.stop(4);
        count.release();

        assertThat(rehearse(1, 2)).startsWith("409").contains("node 4 stopped answering");
        assertThat(rehearse(1, 2)).startsWith("200");
    }

    @Test
    void aNodeThatIsCutOff_callsNoDiskSpare() throws IOException {
        start(5);
        write();
        soon().until(() -> cluster.status().path("disksMayBeLost").asInt() == 2);

        cluster.must(5, "POST", "/v1/cluster/cut", "{\"seconds\":60}");

        JsonNode seen = soon().until(
                        () -> cluster.must(5, "GET", "/v1/cluster", "").json(),
                        status ->
                                !OperatedCluster.member(status, 5).path("ready").asBoolean()
                                        && IntStream.rangeClosed(1, 4)
                                                .allMatch(node -> OperatedCluster.member(status, node)
                                                        .path("ready")
                                                        .asBoolean()));
        assertThat(seen.path("disksMayBeLost").asInt(-1)).isZero();
    }

    @Test
    void aDryRun_passesNeitherTheOnlyVoter_norAStranger() throws IOException {
        start(1);

        assertThat(rehearse(1, 1)).startsWith("409").contains("the only voter");
        assertThat(rehearse(1, 33)).startsWith("404").contains("no member");
    }

    @Test
    void aFullVoter_keepsASoundOneFromLeaving_butNotALostOne() throws IOException {
        start(3);
        cluster.fill(3, SETTINGS);
        cluster.awaitReady(3);

        soon().until(
                        () -> cluster.answered(1, "DELETE", MEMBERS + "2?dryRun=true", "")
                                .toString(),
                        said -> said.startsWith("409") && said.contains("node 3 can't write"));
        cluster.stop(2);
        cluster.must(1, "DELETE", MEMBERS + "2?dryRun=true", "");
    }

    @Test
    void aRemoval_namesTheFilesThatItWouldLose_andAnOverrideAcceptsOnlyThose() throws IOException {
        start(3);
        String first = write();
        cluster.stop(3);

        String refusal = answerWithoutChunks(MEMBERS + "3?giveUpContent=false");
        assertThat(refusal).contains(first);
        assertThat(cluster.answered(1, "DELETE", MEMBERS + 3, "").status()).isEqualTo(409);
        String accepted = MEMBERS + "3?acceptLoss=" + refusal.replaceAll(".*acceptLoss=(\\w+).*", "$1");
        assertThat(cluster.must(1, "DELETE", accepted + "&dryRun=true", "").toString())
                .contains(first);

        files.write(1, () -> 1, "");
        String more = answerWithoutChunks(accepted);
        assertThat(more).contains("not the loss that was accepted");
        cluster.must(1, "DELETE", MEMBERS + "3?acceptLoss=" + more.replaceAll(".*acceptLoss=(\\w+).*", "$1"), "");
    }

    @Test
    void aChunkThatIsOnNoNode_isAnAlarm_andBlocksNoChangeOfMembers() throws IOException {
        start(3);
        String lost = write();

        assertThat(soon().until(
                                () -> {
                                    deleteChunks(1, 2, 3);
                                    return check("");
                                },
                                said -> said.contains("\"result\":\"lost\"")))
                .contains(lost);
        soon().until(() -> cluster.status().path("disksMayBeLost").asInt() == 1
                && cluster.alarms(1).contains("on no node"));
        cluster.remove(3);
    }

    @Test
    void fsck_readsTheSmallFilesToo_andTheirDamageIsRecorded() throws IOException {
        start(1);
        for (int file = 0; file < 40; file++) {
            byte[] bytes = AcknowledgedFiles.bytes(file, 60_000);
            String target = "/v1/content/small" + file;
            soon().until(() -> cluster.call(1, "PUT", target, bytes).ok());
        }
        cluster.stop(1);
        cluster.start(1);
        assertThat(check("?read=true")).contains("\"result\":\"sound\"");

        try (Stream<Path> store = Files.list(cluster.directory(1).resolve("store"));
                FileChannel largest = FileChannel.open(
                        store.max(Comparator.comparingLong(file -> file.toFile().length()))
                                .orElseThrow(),
                        StandardOpenOption.WRITE)) {
            largest.write(ByteBuffer.wrap(AcknowledgedFiles.bytes(-1, 16)), largest.size() / 2);
        }

        assertThat(check("?read=true")).contains("\"result\":\"lost\"", "damaged namespace");
        assertThat(check("")).contains("\"result\":\"lost\"");
        assertThat(cluster.directory(1).resolve("store-damage")).content().contains("restore a backup");
    }

    /** Files with long names, whose chunks all lie in one of the 256 folders. */
    private List<String> writeIntoOneFolder(int count) throws CloneNotSupportedException {
        ByteBuffer bytes = ByteBuffer.allocate(AcknowledgedFiles.BYTES);
        int tail = bytes.capacity() - Integer.BYTES;
        MessageDigest head = Hashes.sha256();
        head.update(bytes.array(), 0, tail);
        List<String> paths = new ArrayList<>();
        for (int number = 0; paths.size() < count; number++) {
            MessageDigest whole = (MessageDigest) head.clone();
            whole.update(bytes.putInt(tail, number).array(), tail, Integer.BYTES);
            if (whole.digest()[0] == 0) {
                String path = "/" + number + "x".repeat(245);
                soon().until(() -> cluster.call(1, "PUT", "/v1/content" + path, bytes.array())
                        .ok());
                paths.add(path);
            }
        }
        soon().until(() ->
                cluster.nodes().stream().allMatch(node -> cluster.chunks(node).size() == count));
        return paths;
    }

    /** While all nodes are stopped, so that none repairs another. */
    private void loseChunksAndStart(int... nodes) throws IOException {
        cluster.nodes().forEach(cluster::stop);
        deleteChunks(nodes);
        IntStream.of(nodes).forEach(cluster::start);
        IntStream.of(nodes).forEach(cluster::awaitReady);
    }

    private void awaitOnlyLost(int chunks, int... nodes) {
        soon().until(
                        cluster::status,
                        now -> IntStream.of(nodes)
                                .mapToObj(node -> OperatedCluster.member(now, node))
                                .allMatch(node -> node.path("contentLacking").asInt(-1) == 0
                                        && node.path("contentLost").asInt() == chunks));
    }

    private MetroonClient client() {
        return MetroonClient.builder()
                .endpoints(cluster.uri(1, "").toString())
                .discovery(false)
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    @Test
    void manyKnownLosses_blockNothing_afterRestarts_withANewMember_andWithoutAnOldOne() throws Exception {
        start(3);
        writeIntoOneFolder(80);
        loseChunksAndStart(1, 2, 3);
        awaitOnlyLost(80, 1, 2, 3);

        loseChunksAndStart(1, 2);
        int added = cluster.add(SETTINGS);

        awaitOnlyLost(80, 1, 2, added);
        assertThat(cluster.must(added, "DELETE", MEMBERS + 3, "").toString()).doesNotContain("loses");
    }

    @Test
    void aLostChunkFromAnOldDisk_isLackingAgain_alsoOnAFullNode() throws Exception {
        start(3);
        writeIntoOneFolder(2);
        Path chunk;
        try (Stream<Path> folder = Files.list(cluster.directory(3).resolve("content/00"))) {
            chunk = folder.findFirst().orElseThrow();
        }
        Path old = Files.copy(chunk, temporary.resolve("old"));
        loseChunksAndStart(1, 2, 3);
        awaitOnlyLost(2, 1, 2, 3);
        cluster.fill(2, SETTINGS);
        awaitOnlyLost(2, 2);

        cluster.stop(3);
        Files.copy(old, chunk);
        cluster.start(3);

        awaitOnlyLost(1, 1, 3);
        soon().until(
                        () -> OperatedCluster.member(cluster.status(), 2),
                        full -> full.path("contentLacking").asInt() > 0);
        assertThat(cluster.directory(2).resolve("content/00")).isEmptyDirectory();
    }

    @Test
    void aLossThatARefusalCannotName_hasItsIdOnlyAtTheEndOfTheWholeList() throws Exception {
        start(3);
        List<String> paths = writeIntoOneFolder(80);
        loseChunksAndStart(1, 2);

        assertThat(cluster.answered(1, "DELETE", MEMBERS + 3, "")
                        .json()
                        .path("detail")
                        .asText())
                .contains("more files")
                .doesNotContain("acceptLoss=");
        try (MetroonClient client = client()) {
            List<String> listed = new CopyOnWriteArrayList<>();
            String id = client.blocking()
                    .space()
                    .lossWithout(3, file -> listed.add(file.path().toString()))
                    .id();
            assertThat(listed).containsExactlyInAnyOrderElementsOf(paths);
            cluster.must(2, "DELETE", MEMBERS + "3?dryRun=true&acceptLoss=" + id, "");

            cluster.answered(1, "POST", "/v1/link", "{\"from\":\"" + paths.get(0) + "\",\"to\":\"/unlisted\"}");
            assertThat(cluster.answered(1, "DELETE", MEMBERS + "3?acceptLoss=" + id, "")
                            .toString())
                    .contains("not the loss that was accepted");

            List<String> printed = new CopyOnWriteArrayList<>();
            new LossConsent(true, "")
                    .leave(
                            client,
                            3,
                            agreed -> {
                                assertThat(agreed.anyLoss()).isFalse();
                                assertThat(printed).hasSize(81);
                                return agreed.removal(3, true);
                            },
                            printed::add);
        }
    }

    /** What the command prints about the stopped node 1. */
    private JsonNode recoverQuorum(String... options) throws IOException {
        Path config = temporary.resolve("node.yaml");
        NodeConfigFile.write(config, new NodeConfig(1, cluster.directory(1), cluster.addresses()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                InputStream.nullInputStream(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                System.err,
                false,
                false,
                Map.of(),
                temporary);
        Main.run(
                terminal,
                Stream.concat(
                                Stream.of("members", "recover-quorum", "--json", "--config", config.toString()),
                                Stream.of(options))
                        .toArray(String[]::new));
        return new JsonMapper().readTree(out.toByteArray());
    }

    @Test
    void aSurvivor_namesTheFilesWhoseContentItLacks_andItsIdAcceptsNoOthers() throws IOException {
        start(2);
        String first = write();
        cluster.nodes().forEach(cluster::stop);
        String ofNoFile = recoverQuorum().path("lossId").asText();
        deleteChunks(1);

        JsonNode refused = recoverQuorum("--accept-loss", ofNoFile);

        assertThat(refused.path("lostFiles")).map(JsonNode::asText).containsExactly(first);
        assertThat(recoverQuorum("--accept-loss", refused.path("lossId").asText())
                        .path("done")
                        .toString())
                .contains("continues alone", first);
    }

    @Test
    void aSurvivor_looksIntoItsBucket_andCallsItUnknownIfItCannot() throws Exception {
        start(2);
        try (BucketServer s3 = cluster.startBucket()) {
            String lost = write();
            String hash = files.hashes().iterator().next();
            write();
            cluster.must(1, "POST", "/v1/space/move", "{\"to\":\"" + s3.location() + "\"}");
            soon().until(() -> cluster.chunks(1).isEmpty() && cluster.chunks(2).isEmpty());
            cluster.nodes().forEach(cluster::stop);
            try (ObjectStore objects = ObjectStore.open(s3.location())) {
                objects.list(hash.substring(0, 2), (name, bytes) -> {
                    if (name.startsWith(hash)) {
                        objects.delete(hash.substring(0, 2) + "/" + name);
                    }
                });
            }

            assertThat(recoverQuorum().path("lostFiles")).map(JsonNode::asText).containsExactly(lost);

            Files.writeString(s3.credentials(), "[default]\naws_access_key_id = no\naws_secret_access_key = no\n");
            JsonNode unknown = recoverQuorum();
            assertThat(List.of(unknown.at("/survivors/0/chunksLacking"), unknown.path("lostFiles")))
                    .allMatch(JsonNode::isNull);
        }
    }
}
