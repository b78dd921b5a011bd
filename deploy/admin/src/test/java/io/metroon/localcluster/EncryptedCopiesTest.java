package io.metroon.localcluster;

import static io.metroon.localcluster.OperatedCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import io.metroon.age.Identities;
import io.metroon.cli.Main;
import io.metroon.cli.console.Terminal;
import io.metroon.client.MetroonClient;
import io.metroon.client.Space;
import io.metroon.content.HiddenNames;
import io.metroon.content.ObjectCipher;
import io.metroon.content.ObjectStore;
import io.metroon.localcluster.released.BucketServer;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.model.Keyring;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.EncryptionSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.node.encryption.KeyFile;
import io.metroon.node.encryption.KeyFiles;
import io.metroon.testing.Ports;
import io.vertx.core.Vertx;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups and restored copies of a cluster that encrypts, and files of keys that it has not written. All nodes run in this process. */
@Tag("full")
@Tag("encryption")
class EncryptedCopiesTest {
    private static Vertx vertx;
    private static BucketServer s3;

    @TempDir
    Path temporary;

    private final List<Machines> clusters = new ArrayList<>();
    private String bucket;
    private ObjectStore objects;
    private String recipient;
    private Path identity;
    private Path backup;

    @BeforeAll
    static void startBucket(@TempDir Path directory) throws Exception {
        vertx = Vertx.vertx();
        s3 = BucketServer.start(vertx, directory);
    }

    @AfterAll
    static void stopBucket() {
        s3.close();
        vertx.close().await();
    }

    @BeforeEach
    void prepare() throws Exception {
        bucket = s3.location().replace(BucketServer.PREFIX + "?", temporary.getFileName() + "?");
        objects = ObjectStore.open(bucket);
        recipient = newRecipient("identity");
        identity = temporary.resolve("identity");
        backup = temporary.resolve("backup");
    }

    @AfterEach
    void stop() {
        clusters.forEach(Machines::close);
        objects.close();
    }

    @Test
    void aRestoreIntoASharedBucket_leavesItsChunksReadableForTheOthers() throws Exception {
        Machines production = inBucket(start(this::encrypting));
        must(production, "backup", backup);
        Machines copy = restored(config -> config, "--identity", identity);
        must(copy, "backup", backup, "--force");

        assertThat(restore(backup, "--identity", identity, "--bucket", bucket)).startsWith("0 ");
        must(production, "fsck", "--read");

        damageChunks();
        assertThat(restore(backup, "--identity", identity, "--bucket", bucket)).startsWith("0 ");
        must(production, "fsck", "--read");
    }

    @Test
    void aFileOfKeysByAFormerRecipient_choosesNeitherRecipientsNorSecret() throws Exception {
        Path archive = temporary.resolve("archive");
        Machines production = start(config -> archiving(encrypting(config)));
        must(production, "space", "rotate-key");
        soon().until(() -> must(production, "status").contains("  revisions "));
        production.stop(1);
        KeyFiles files = new KeyFiles(ObjectStore.open(archive + "/encrypted"), "the archive");
        KeyFile real = files.read(Identities.read(List.of(identity))).get(0);
        String former = newRecipient("former");
        Keyring longer = new Keyring(
                List.of(real.keys().first(), ObjectCipher.newKey(), ObjectCipher.newKey()),
                List.of(recipient, former),
                false);
        files.write(new KeyFile(real.cluster(), longer, "a secret of somebody else".getBytes(StandardCharsets.UTF_8)));

        Path data = temporary.resolve("restored");
        assertThat(run("restore", archive, "--identity", identity, "--nodes", 1, "--data", data))
                .startsWith("0 ")
                .contains(recipient)
                .doesNotContain(former);
        assertThat(data.resolve("node-1/secret"))
                .hasSameTextualContentAs(production.data(1).resolve("secret"));
        assertThat(run("drill", archive, "--identity", identity))
                .startsWith("0 ")
                .doesNotContain(former);
    }

    @Test
    void theRecipientsOfATrial_areNotThoseOfTheNextRestore() throws Exception {
        must(inBucket(start(this::encrypting)), "backup", backup, "--without-content");
        soon().until(() -> !keyFiles().ids().isEmpty());
        Keyring real =
                keyFiles().read(Identities.read(List.of(identity))).get(0).keys();
        String tester = newRecipient("tester");
        leaveKeys(real.plus(List.of(ObjectCipher.newKey())).withRecipients(List.of(recipient, tester)));

        assertThat(restore(backup, "--identity", identity)).startsWith("1 ").contains("--recipient");
        leaveUnrelatedKeys();
        assertThat(restore(backup, "--identity", identity, "--recipient", recipient))
                .startsWith("0 ")
                .doesNotContain(tester);
    }

    @Test
    void nothingIsUploaded_underAKeyThatOnlyTheBucketKnows() throws Exception {
        must(start(config -> config), "backup", backup, "--recipient", recipient);
        leaveUnrelatedKeys();

        assertThat(restore(backup, "--identity", identity, "--recipient", recipient, "--bucket", bucket))
                .startsWith("1 ")
                .contains("an empty prefix");
    }

    @Test
    void anIdentity_refusesAPlainSource_unlessThatIsAskedFor() throws Exception {
        Machines plain = start(this::archiving);
        must(plain, "backup", backup);
        soon().until(() -> must(plain, "status").contains("  revisions "));

        Map.of("verify", backup, "drill", temporary.resolve("archive")).forEach((verb, source) -> {
            assertThat(run(verb, source, "--identity", identity))
                    .startsWith("1 ")
                    .contains("is not encrypted");
            assertThat(restore(source, "--identity", identity)).startsWith("1 ").contains("is not encrypted");
            assertThat(run(verb, source, "--identity", identity, "--plain")).startsWith("0 ");
            assertThat(restore(source, "--plain")).startsWith("0 ").contains("does not encrypt");
        });
    }

    @Test
    void aBackupWithKeys_isOnlyForAClientThatKnowsOfTheNewest() throws Exception {
        Machines production = start(this::encrypting);
        OutputStream out = OutputStream.nullOutputStream();
        try (MetroonClient client = production.client(1)) {
            assertThatThrownBy(() -> client.blocking().backup(out)).hasMessageContaining("has the cluster's keys");
            Space space = client.blocking().space();
            String seen = space.status().encryption().orElseThrow().keyId();
            space.rotateKey();
            for (String stale : List.of("", seen)) {
                assertThatThrownBy(() -> space.backup(out, true, stale)).hasMessageContaining("key has changed");
            }
        }
        must(production, "backup", backup, "--plain");
    }

    @Test
    void theKeysOfADiscardedCopy_areNotAskedFor_whileAllChunksArePlain() throws Exception {
        Machines production = inBucket(start(config -> config));
        must(production, "backup", backup, "--without-content");
        leaveUnrelatedKeys();
        must(production, "space", "take-over");

        assertThat(run("verify", backup)).startsWith("0 ");
        assertThat(restore(backup)).startsWith("0 ");
    }

    @Test
    void aBackupForAnotherRecipient_outlivesARotation() throws Exception {
        Machines production = inBucket(start(this::encrypting));
        must(production, "backup", backup, "--without-content", "--recipient", newRecipient("offsite"));
        List<Long> before = soon().until(keyFiles()::ids, ids -> !ids.isEmpty());
        must(production, "space", "rotate-key");
        soon().until(() -> !keyFiles().ids().containsAll(before));

        assertThat(run("verify", backup, "--identity", temporary.resolve("offsite")))
                .startsWith("0 ");
    }

    @Test
    void aBucketThatACopyHasEncrypted_isNotTakenBack() throws Exception {
        Machines original = inBucket(start(config -> config));
        must(original, "backup", backup, "--without-content");
        Machines copy = restored(this::encrypting);
        must(copy, "space", "take-over", "--force");
        must(copy, "space", "move", bucket);

        assertThat(at(original, "space", "take-over", "--force"))
                .doesNotStartWith("0 ")
                .contains("--identity");
        assertThat(run("verify", backup)).startsWith("1 ").contains("--identity");
        assertThat(restore(backup, "--plain", "--identity", identity))
                .startsWith("1 ")
                .contains("--recipient");
        assertThat(restore(backup, "--plain", "--identity", identity, "--recipient", recipient))
                .startsWith("0 ");
    }

    @Test
    void whileTheEncryptionCannotBegin_backupsAreEncrypted() throws Exception {
        Machines production = inBucket(start(config -> config));
        leaveUnrelatedKeys();
        production.stop(1);
        configure(production, 1, this::encrypting);
        production.start(1);

        assertThat(must(production, "backup", backup, "--timeout", 20)).contains("Encrypted for " + recipient);
    }

    @Test
    void aMove_canBeAwaitedUnderALock() throws Exception {
        Machines production = inBucket(start(this::encrypting));
        must(production, "snapshot", "create", "/", "audit", "--lock", "1d");

        must(production, "space", "move", bucket);
    }

    @Test
    void rotations_cannotBeUsedUpAtOnce() throws Exception {
        try (MetroonClient client = start(this::encrypting).client(1)) {
            for (int i = 0; i < 100; i++) {
                client.blocking().space().rotateKey();
            }
            assertThatThrownBy(client.blocking().space()::rotateKey).hasMessageContaining("one an hour");
        }
    }

    @Test
    void aMemberThatWouldArchiveAnotherSecretForS3_isAnAlarm() throws Exception {
        Machines cluster = machines(2, config -> archiving(encrypting(config)));
        Path key = Files.writeString(temporary.resolve("s3.key"), "the secret of the keys for S3");
        Files.writeString(
                cluster.config(1),
                "s3: {port: " + Ports.freeBlock(1) + ", keyFile: " + key + "}\n",
                StandardOpenOption.APPEND);
        for (int node : List.of(1, 2)) {
            assertThat(run("node", "init", "--config", cluster.config(node))).startsWith("0 ");
        }
        cluster.start(1, 2);

        soon().atMost(Duration.ofSeconds(20))
                .until(() -> at(cluster, "status"), status -> status.contains("the same s3.keyFile"));
    }

    @Test
    void aNodeThatMayHaveMissedTheKeys_uploadsNothing() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(temporary, 2, ContentSettings.DEFAULT)) {
            cluster.must(1, "POST", "/v1/space/move", "{\"to\":\"" + bucket + "\"}");
            assertThat(cluster.call(1, "PUT", "/v1/content/first", new byte[99_000])
                            .ok())
                    .isTrue();
            cluster.nodes().forEach(cluster::stop);
            cluster.start(1);

            OperatedCluster.Answer answer = soon().atMost(Duration.ofSeconds(60))
                    .until(
                            () -> cluster.call(1, "PUT", "/v1/content/second", new byte[100_000]),
                            early -> early.status() != 0 && !early.toString().contains("still reading"));
            assertThat(s3.chunkHashes(temporary.getFileName().toString())).hasSize(1);
            assertThat(answer.toString()).contains("majority since its start");
        }
    }

    private String newRecipient(String file) throws Exception {
        KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
        Files.write(temporary.resolve(file), pair.getPrivate().getEncoded());
        return pair.getPublic().toString();
    }

    private KeyFiles keyFiles() {
        return new KeyFiles(objects, "the bucket");
    }

    private void leaveKeys(Keyring keys) throws IOException {
        keyFiles().write(new KeyFile("another", keys, new byte[0]));
    }

    private void leaveUnrelatedKeys() throws IOException {
        leaveKeys(new Keyring(List.of(ObjectCipher.newKey()), List.of(recipient), false));
    }

    private void damageChunks() throws IOException {
        List<String> names = new ArrayList<>();
        try (ObjectStore all = ObjectStore.open(s3.location().replace("/" + BucketServer.PREFIX + "?", "?"))) {
            all.list(temporary.getFileName().toString(), (name, bytes) -> names.add(name));
        }
        objects.put(names.stream().filter(HiddenNames::isHidden).findAny().orElseThrow(), new byte[1]);
    }

    private NodeConfig encrypting(NodeConfig config) {
        return config.withEncryption(new EncryptionSettings(List.of(recipient)));
    }

    private NodeConfig archiving(NodeConfig config) {
        return config.withArchive(
                new ArchiveSettings(temporary.resolve("archive").toString(), 1, 0, 0, 0));
    }

    private static void configure(Machines cluster, int node, UnaryOperator<NodeConfig> settings) throws Exception {
        NodeConfigFile.write(cluster.config(node), settings.apply(NodeConfigFile.read(cluster.config(node))));
    }

    private Machines machines(int nodes, UnaryOperator<NodeConfig> settings) throws Exception {
        Machines cluster = new Machines(temporary.resolve("cluster-" + clusters.size()), nodes);
        clusters.add(cluster);
        for (int node = 1; node <= nodes; node++) {
            configure(cluster, node, settings);
        }
        return cluster;
    }

    /** One node with one large file. */
    private Machines start(UnaryOperator<NodeConfig> settings) throws Exception {
        Machines cluster = machines(1, settings);
        assertThat(run("node", "init", "--config", cluster.config(1))).startsWith("0 ");
        cluster.start(1);
        try (MetroonClient client = cluster.client(1)) {
            client.blocking().putContent("/large", new byte[100_000]);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.blocking().cluster().featureLevel() == FeatureLevel.NEWEST);
        }
        return cluster;
    }

    private Machines inBucket(Machines cluster) {
        must(cluster, "space", "move", bucket);
        return cluster;
    }

    private Machines restored(UnaryOperator<NodeConfig> settings, Object... options) throws Exception {
        Machines cluster = machines(1, settings);
        assertThat(run("restore", backup, "--config", cluster.config(1), options))
                .startsWith("0 ");
        cluster.start(1);
        must(cluster, "mkdir", "/started");
        return cluster;
    }

    private String restore(Path source, Object... options) {
        return run("restore", source, "--nodes", 1, "--data", temporary.resolve("copy-" + UUID.randomUUID()), options);
    }

    private String must(Machines cluster, Object... words) {
        String result = at(cluster, words);
        assertThat(result).startsWith("0 ");
        return result;
    }

    private String at(Machines cluster, Object... words) {
        return run(words, "--endpoints", cluster.url(1));
    }

    /** The exit code and all output. An array among the words stands for its elements. */
    private String run(Object... words) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int exit = Main.run(
                new Terminal(InputStream.nullInputStream(), out, out, false, false, Map.of(), temporary),
                Stream.of(words)
                        .flatMap(word -> word instanceof Object[] several ? Stream.of(several) : Stream.of(word))
                        .map(Object::toString)
                        .toArray(String[]::new));
        return exit + " " + bytes.toString(StandardCharsets.UTF_8);
    }
}
