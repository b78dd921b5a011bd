package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.metroon.cli.Main;
import io.metroon.cli.console.Terminal;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Stat;
import io.metroon.client.Versions;
import io.metroon.content.Hashes;
import io.metroon.content.ObjectStore;
import io.metroon.content.Transfers;
import io.metroon.content.s3.FaultyLink;
import io.metroon.localcluster.released.BucketServer;
import io.metroon.node.MetroonNode;
import io.metroon.node.archive.Archive;
import io.metroon.node.archive.History;
import io.metroon.node.config.Address;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.S3ServerSettings;
import io.metroon.testing.Ports;
import io.vertx.core.Vertx;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** {@code restore}, {@code drill} and {@code status} with a node that archives, all in this process. */
@Tag("full")
class ArchiveCommandsTest {
    private static final String PASSWORD = "a long password";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<NodeConfig.Addresses> MEMBERS =
            List.of(new NodeConfig.Addresses(1, Address.loopback(0), Address.loopback(0)));

    @TempDir
    Path temporary;

    private final Vertx vertx = Vertx.vertx();
    private String url = "";

    @AfterEach
    void stop() throws Exception {
        vertx.close().await(60, TimeUnit.SECONDS);
    }

    @Test
    void aDeletedDirectory_comesBackAsItWas_andDrillsAreReported() throws Exception {
        String archive = temporary.resolve("archive").toString();
        Path data = temporary.resolve("data");
        new ClusterBootstrap(MEMBERS).format(1, data);
        NodeConfig config = new NodeConfig(1, data, MEMBERS);

        // Only the stop writes these changes.
        String first = start(config.withArchive(new ArchiveSettings(archive, 60, 0, 0, 0)));
        await().atMost(TIMEOUT).until(() -> run(Map.of(), "status").contains("  revisions "));
        await().atMost(TIMEOUT)
                .until(() ->
                        run(Map.of(), "user", "add", "root", "--password-stdin").startsWith("0 "));
        List<String> before;
        String revision;
        try (BlockingMetroonClient fs = client()) {
            fill(fs);
            before = describe(fs, "/p");
            revision = Long.toString(fs.cluster().revision());
            fs.delete("/p", true);
            fs.createDirectory("/shared");
            fs.setXattr("/shared", "system.acl.default", "user::rwx\nuser:eve:rwx\ngroup::r-x\nmask::rwx\nother::---");
        }
        vertx.undeploy(first).await();
        start(config.withArchive(new ArchiveSettings(archive, 1, 0, 0, 0)));

        assertThat(run("restore", archive, "--at", revision, "--path", "/p", "--to", "/shared/p"))
                .startsWith("0 Restored /p");
        assertThat(run("restore", archive, "--at", revision, "--path", "/p", "--to", "/shared/p"))
                .startsWith("1 ")
                .contains("EEXIST");
        assertThat(run("restore", archive, "--path", "/p")).startsWith("1 ").contains("ENOENT");
        assertThat(run("restore", archive, "--at", "noon", "--path", "/p"))
                .startsWith("2 ")
                .contains("a time with its zone");
        assertThat(run("drill", archive)).startsWith("0 Restored and checked").doesNotContain("gap");
        await().atMost(TIMEOUT).until(() -> lastPassedDrill() > 0);

        try (Stream<Path> files = Files.walk(Path.of(archive, "chunks"))) {
            for (Path chunk : files.filter(Files::isRegularFile).toList()) {
                Files.writeString(chunk, "rot");
            }
        }
        assertThat(run("restore", archive, "--at", revision, "--path", "/p"))
                .doesNotStartWith("0 ")
                .contains("is damaged");
        String rest = temporary.resolve("rest").toString();
        assertThat(run("restore", archive, "--data", rest, "--nodes", "1"))
                .startsWith("1 ")
                .contains("--incomplete");
        assertThat(run("restore", archive, "--data", rest, "--nodes", "1", "--incomplete"))
                .startsWith("0 ")
                .contains("can't be read");
        assertThat(run("drill", archive)).startsWith("1 ").contains("is damaged");
        await().atMost(TIMEOUT).until(() -> lastPassedDrill() == 0);
        assertThat(run("status")).contains("the last drill of the archive failed");
        try (BlockingMetroonClient fs = client()) {
            assertThat(describe(fs, "/shared/p")).isEqualTo(before);
            assertThat(fs.list("/").entries()).hasSize(1);
            assertThat(fs.list("/shared").entries()).hasSize(1);
        }
    }

    @Test
    void aFailedRestore_leavesNothingInTheTrash_andNamesItsCauseEvenIfItCannotCleanUp() throws Exception {
        startArchiving(false, config -> config);
        try (BlockingMetroonClient fs = client()) {
            fs.createDirectories("/p/a/b");
            fs.createSymlink("/p/a/link", "/p");
            fs.createFile("/p/z");
            fs.execute(new Operation.Write(MetroonPath.of("/p/z"), 1 << 20, ByteBuffer.allocate(100_000)));
            String archive = archived(fs);
            Path chunk;
            try (Stream<Path> files = Files.walk(Path.of(archive, "chunks"))) {
                chunk = files.filter(Files::isRegularFile).findFirst().orElseThrow();
            }
            List<String> before = describe(fs, "/p");
            byte[] sound = Files.readAllBytes(chunk);
            Files.writeString(chunk, "rot");

            assertThat(run("restore", archive, "--path", "/p", "--to", "/q")).contains("is damaged");
            assertThat(fs.trash().list()).isEmpty();
            assertThat(fs.list("/").entries()).hasSize(1);
            assertThat(describe(fs, "/p")).isEqualTo(before);

            // The restore waits at a pipe, until a snapshot keeps its directory from being deleted.
            Files.delete(chunk);
            assertThat(new ProcessBuilder("mkfifo", chunk.toString()).start().waitFor())
                    .isZero();
            Executor daemons = task -> Transfers.threads("test").newThread(task).start();
            FutureTask<String> restore = new FutureTask<>(() -> run("restore", archive, "--path", "/p", "--to", "/q"));
            daemons.execute(restore);
            await().atMost(TIMEOUT).until(() -> fs.list("/").entries().size() == 2);
            String staging = "/" + fs.list("/").entries().get(0).name();
            assertThat(run("snapshot", "create", staging, "s")).startsWith("0 ");
            daemons.execute(new FutureTask<>(() -> Files.writeString(chunk, "rot")));

            assertThat(restore.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .doesNotStartWith("0 ")
                    .contains("is damaged", "The unfinished copy " + staging + " may be left");

            // Whoever may write beside the target can put something else in the place of that directory.
            fs.createDirectory("/home");
            FutureTask<String> misled =
                    new FutureTask<>(() -> run("restore", archive, "--path", "/p", "--to", "/home/q"));
            daemons.execute(misled);
            await().atMost(TIMEOUT).until(() -> !fs.list("/home").entries().isEmpty());
            String replaced = "/home/" + fs.list("/home").entries().get(0).name();
            await().atMost(TIMEOUT).until(() -> fs.exists(replaced + "/q/z"));
            fs.createDirectories("/victim/q");
            fs.putContent("/victim/q/z", "kept");
            fs.rename(replaced, "/home/away");
            fs.createSymlink(replaced, "/victim");
            daemons.execute(new FutureTask<>(() -> Files.write(chunk, sound)));

            assertThat(misled.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).doesNotStartWith("0 ");
            assertThat(fs.stat("/victim/q/z").size()).isEqualTo("kept".length());
        }
    }

    @Test
    void anObjectThatWasWithheld_doesNotComeBackPublic() throws Exception {
        int port = Ports.freeBlock(1);
        startArchiving(false, config -> config.withS3(new S3ServerSettings(port, null, null, null)));
        String site = "http://127.0.0.1:" + port;
        try (BlockingMetroonClient fs = client();
                S3Client s3 = s3(site)) {
            s3.createBucket(request -> request.bucket("site"));
            s3.putBucketPolicy(request -> request.bucket("site").policy("""
                    {"Version": "2012-10-17", "Statement": [
                      {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::site/*"}]}"""));
            s3.putObject(request -> request.bucket("site").key("p/open"), RequestBody.fromString("open"));
            fs.createDirectory("/site/p/d");
            List<String> closed = List.of("/file", "/listed", "/d/file");
            closed.forEach(key -> fs.putContent("/site/p" + key, "secret"));
            fs.setXattr("/site/p/listed", "system.acl", "user::rw-\nuser:ann:rw-\ngroup::r--\nother::r--");
            assertThat(run("snapshot", "create", "/site", "s")).startsWith("0 ");
            List.of("/file", "/listed", "/d").forEach(key -> fs.setMode("/site/p" + key, 0700));
            assertThat(run("snapshot", "rollback", "/site", "s")).startsWith("0 ");

            String printed = run("restore", archived(fs), "--path", "/site/p", "--to", "/site/copy");

            for (String top : List.of("/site/p", "/site/copy")) {
                assertThat(statusOf(site + top + "/open")).isEqualTo(200);
                for (String key : closed) {
                    assertThat(statusOf(site + top + key)).as(top + key).isEqualTo(403);
                }
            }
            assertThat(fs.stat("/site/copy/listed").mode()).isEqualTo(0660);
            assertThat(printed)
                    .startsWith("0 ")
                    .contains("Closed to other users: 3 entries", "S3's metadata of ")
                    .doesNotContain("WebDAV");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5_100})
    void aRestoreWhereVersionsAreKept_leavesNoOldOnes(int more) throws Exception {
        startArchiving(false, config -> config);
        try (BlockingMetroonClient fs = client()) {
            fill(fs);
            for (int first = 0; first < more; first += 100) {
                fs.batch(IntStream.range(first, first + 100)
                        .mapToObj(i -> Operation.Create.file("/p/many/more-" + i))
                        .toList());
            }
            List<String> before = describe(fs, "/p");
            MetroonPath kept = fs.createDirectory("/kept").path();
            fs.setXattr(kept, "system.acl.default", Octets.of("user::rwx\nuser:eve:rwx\ngroup::r-x\nother::---"));
            fs.versions()
                    .set(
                            kept,
                            Versions.Settings.of(Versions.State.ENABLED)
                                    .lock(Duration.ofDays(1), Versions.LockMode.COMPLIANCE));
            String archive = archived(fs);

            fs.createSymlink("/link", "kept");

            assertThat(run("restore", archive, "--path", "/p", "--to", "/link/p"))
                    .startsWith("0 ");

            assertThat(fs.versions().status(kept).versions()).isZero();
            assertThat(describe(fs, "/kept/p")).isEqualTo(before);
            assertThat(fs.list(kept.toString()).entries()).hasSize(1);
            fs.delete("/kept/p/patched");
            assertThat(fs.versions().status(kept).lockedBytes()).isGreaterThan(6 << 20);
        }
    }

    @Test
    void aDamagedChunkInTheBucket_isReplacedByTheCopyInTheArchive() throws Exception {
        try (BucketServer s3 = BucketServer.start(vertx, temporary)) {
            String archive = archivedWithDamageIn(s3, true);
            String data = temporary.resolve("restored").toString();

            assertThat(run("restore", archive, "--data", data, "--nodes", "1", "--bucket", s3.location()))
                    .startsWith("0 ");
            assertThat(run("fsck", "--read")).startsWith("0 ");
        }
    }

    @Test
    void aFailedRestore_thatCantLeaveTheBucket_saysSo_andWhyItFailed() throws Exception {
        try (BucketServer s3 = BucketServer.start(vertx, temporary);
                FaultyLink link = new FaultyLink(URI.create(s3.endpoint()).getPort())) {
            String archive = archivedWithDamageIn(s3, true);
            String data = temporary.resolve("restored").toString();
            String bucket = s3.location().replace(s3.endpoint(), link.url());
            link.error = head -> head.matches("(?s)PUT [^? ]*/\\p{XDigit}{64}-.*")
                    ? "403 NoChunksWanted"
                    : link.ofChunks("PUT") > 0 ? "403 AccessDenied" : "";

            assertThat(run("restore", archive, "--data", data, "--nodes", "1", "--bucket", bucket))
                    .startsWith("1 ")
                    .contains("NoChunksWanted", "The clean-up failed too", "metroon space take-over");
        }
    }

    @Test
    void aDrill_saysThatItOnlyListsABucket_andCanReadIt() throws Exception {
        try (BucketServer s3 = BucketServer.start(vertx, temporary)) {
            String archive = archivedWithDamageIn(s3, false);

            assertThat(run("drill", archive)).startsWith("0 ").contains("only listed");
            assertThat(run("drill", archive, "--read")).startsWith("1 ").contains("wrong checksum");
        }
    }

    /** Where versions are kept, the larger copy arrives in parts. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5_100})
    void unfinishedUploads_areLeftOut_unlessTheyWereRenamed(int more) throws Exception {
        int port = Ports.freeBlock(1);
        startArchiving(false, config -> config.withS3(new S3ServerSettings(port, null, null, null)));
        try (BlockingMetroonClient fs = client();
                S3Client s3 = s3("http://127.0.0.1:" + port)) {
            s3.createBucket(request -> request.bucket("site"));
            for (String key : List.of("one", "other")) {
                String id = s3.createMultipartUpload(
                                request -> request.bucket("site").key(key))
                        .uploadId();
                s3.uploadPart(
                        request -> request.bucket("site").key(key).uploadId(id).partNumber(1),
                        RequestBody.fromString("part"));
            }
            fs.rename(fs.list("/site").entries().get(0).stat().path().toString(), "/site/rescued");
            fs.createDirectory("/site/.s3-upload-notes");
            fs.createDirectory("/site/many");
            for (int first = 0; first < more; first += 100) {
                fs.batch(IntStream.range(first, first + 100)
                        .mapToObj(i -> Operation.Create.file("/site/many/" + i))
                        .toList());
            }
            fs.versions().set(fs.createDirectory("/kept").path(), Versions.Settings.of(Versions.State.ENABLED));

            String printed = run("restore", archived(fs), "--path", "/site", "--to", "/kept/site");

            assertThat(fs.list("/kept/site").entries())
                    .extracting(entry -> entry.name().toString())
                    .containsExactly(".s3-upload-notes", "many", "rescued");
            assertThat(printed)
                    .startsWith("0 ")
                    .contains(", " + (5 + more) + " entries", "Left out: 1 unfinished upload of S3;");
        }
    }

    @Test
    void anArchiveThatVanishesDuringARestart_isAnAlarm() throws Exception {
        String first = startArchiving(false, config -> config);
        vertx.undeploy(first).await();
        Path archive = temporary.resolve("archive");
        Files.move(archive, temporary.resolve("away"));
        start(archiving(false));

        await().atMost(Duration.ofSeconds(20)).until(() -> run("status"), status -> status.contains("has vanished"));
        assertThat(archive).doesNotExist();
    }

    /** An archive with a file whose chunk has the right length in the bucket, and one wrong bit. */
    private String archivedWithDamageIn(BucketServer s3, boolean copyBucket) throws Exception {
        startArchiving(copyBucket, config -> config);
        assertThat(run("space", "move", s3.location())).startsWith("0 ");
        try (BlockingMetroonClient fs = client();
                ObjectStore objects = ObjectStore.open(s3.location())) {
            byte[] bytes = new byte[100_000];
            fs.putContent("/large", bytes);
            String archive = archived(fs);
            String directory = HexFormat.of().formatHex(Hashes.of(bytes), 0, 1);
            List<String> names = new ArrayList<>();
            objects.list(directory, (name, length) -> names.add(directory + '/' + name));
            byte[] object = objects.get(names.get(0), 1 << 20).orElseThrow();
            object[object.length / 2] ^= 1;
            objects.put(names.get(0), object);
            return archive;
        }
    }

    private NodeConfig archiving(boolean copyBucket) {
        return new NodeConfig(1, temporary.resolve("data"), MEMBERS)
                .withArchive(new ArchiveSettings(temporary.resolve("archive").toString(), 1, 0, 0, 0, copyBucket));
    }

    private String startArchiving(boolean copyBucket, UnaryOperator<NodeConfig> settings) throws Exception {
        new ClusterBootstrap(MEMBERS).format(1, temporary.resolve("data"));
        String deployment = start(settings.apply(archiving(copyBucket)));
        await().atMost(TIMEOUT).until(() -> run(Map.of(), "status").contains("  revisions "));
        await().atMost(TIMEOUT)
                .until(() ->
                        run(Map.of(), "user", "add", "root", "--password-stdin").startsWith("0 "));
        try (BlockingMetroonClient fs = client()) {
            archived(fs);
        }
        return deployment;
    }

    /** The location of the archive, once it has all changes. */
    private String archived(BlockingMetroonClient fs) throws Exception {
        long revision = fs.cluster().revision();
        String location = temporary.resolve("archive").toString();
        try (Archive archive = Archive.open(location)) {
            await().atMost(TIMEOUT).until(() -> History.of(archive, null).newest() >= revision);
        }
        return location;
    }

    private S3Client s3(String endpoint) throws Exception {
        HttpRequest request = asRoot("/v1/s3/keys")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        JsonNode key = new JsonMapper().readTree(send(request).body());
        return S3Client.builder()
                .endpointOverride(URI.create(endpoint))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(
                        key.get("accessKeyId").asText(),
                        key.get("secretAccessKey").asText())))
                .httpClientBuilder(Apache5HttpClient.builder())
                .build();
    }

    private static int statusOf(String url) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(url)).build()).statusCode();
    }

    private HttpRequest.Builder asRoot(String target) {
        String login = Base64.getEncoder().encodeToString(("root:" + PASSWORD).getBytes(StandardCharsets.UTF_8));
        return HttpRequest.newBuilder(URI.create(url + target)).header("Authorization", "Basic " + login);
    }

    private static HttpResponse<String> send(HttpRequest request) throws Exception {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static void fill(BlockingMetroonClient fs) {
        fs.createDirectories("/p/many");
        fs.batch(IntStream.range(0, 600)
                .mapToObj(i -> Operation.Create.file("/p/many/" + i))
                .toList());
        byte[] large = new byte[5 << 20];
        new Random(1).nextBytes(large);
        fs.putContent("/p/large", large);
        fs.putContent(MetroonPath.ofEncoded("/p/%FF"), "not UTF-8");
        fs.setAttributes(
                "/p/large",
                Attributes.NONE.owner("ann").group("staff").mode(06750).xattr("user.k", Octets.of("v")));
        fs.createSymlink("/p/link", "nowhere");
        fs.link("/p/large", "/p/many/second-name");
        fs.execute(Operation.Create.special(MetroonPath.of("/p/device"), EntryType.CHARACTER_DEVICE, 259));
        fs.putContent("/p/patched", large);
        fs.execute(new Operation.Write(MetroonPath.of("/p/patched"), 1_000, ByteBuffer.wrap(large, 0, 10)));
        fs.execute(new Operation.Write(MetroonPath.of("/p/patched"), 6 << 20, ByteBuffer.wrap(large, 0, 100_000)));
        fs.createFile("/p/elsewhere", Attributes.NONE.size(1L << 40).layout(Octets.of("blocks")));
        for (String list : List.of("system.acl", "system.acl.default")) {
            fs.setXattr("/p/many", list, "user::rwx\nuser:ann:r-x\ngroup::r-x\nmask::r-x\nother::---");
        }
    }

    private static List<String> describe(BlockingMetroonClient fs, String top) {
        return Stream.concat(Stream.of(fs.stat(top)), fs.walk(top))
                .map(stat -> Arrays.asList(
                                stat.path().encoded().substring(top.length()),
                                stat.type(),
                                stat.size(),
                                stat.holeBytes(),
                                stat.nlink(),
                                stat.device(),
                                stat.mode(),
                                stat.owner(),
                                stat.group(),
                                stat.atime(),
                                stat.mtime(),
                                stat.target(),
                                new TreeMap<>(stat.xattrs()),
                                stat.layout(),
                                content(fs, stat))
                        .toString())
                .toList();
    }

    private static int content(BlockingMetroonClient fs, Stat stat) {
        return stat.size() == 0 || stat.isSymlink() || stat.contentAbsent()
                ? 0
                : Arrays.hashCode(fs.getContent(stat.path()));
    }

    private String start(NodeConfig config) {
        MetroonNode node = new MetroonNode(config);
        String deployment = vertx.deployVerticle(node).await();
        node.serving().await();
        url = "http://127.0.0.1:" + node.httpPort();
        return deployment;
    }

    private BlockingMetroonClient client() {
        return MetroonClient.builder()
                .endpoints(url)
                .discovery(false)
                .timeout(TIMEOUT)
                .user("root", PASSWORD)
                .build()
                .blocking();
    }

    private double lastPassedDrill() throws Exception {
        String name = "metroon_archive_drill_passed_seconds ";
        return send(asRoot("/metrics").build())
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    private String run(String... arguments) {
        return run(Map.of("METROON_USER", "root:" + PASSWORD), arguments);
    }

    /** The exit code and all output. */
    private String run(Map<String, String> login, String... arguments) {
        Map<String, String> environment = new HashMap<>(login);
        environment.put("METROON_ENDPOINTS", url);
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        InputStream in = new ByteArrayInputStream(PASSWORD.getBytes(StandardCharsets.UTF_8));
        int code = Main.run(new Terminal(in, out, out, false, false, environment, temporary), arguments);
        return code + " " + printed.toString(StandardCharsets.UTF_8);
    }
}
