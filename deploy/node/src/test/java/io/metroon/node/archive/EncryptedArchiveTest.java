package io.metroon.node.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import io.metroon.age.Identities;
import io.metroon.age.IdentityException;
import io.metroon.content.Hashes;
import io.metroon.content.KeySource;
import io.metroon.content.ObjectCipher;
import io.metroon.content.ObjectStore;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.extent.StoredKeys;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.RandomCommands;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.DataKey;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Keyring;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.StateHeader;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.content.NodeContent;
import io.metroon.node.encryption.KeyFile;
import io.metroon.node.encryption.PublishedKeys;
import io.metroon.node.namespace.ReplicatedNamespace;
import io.metroon.node.status.ArchiveStatus;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real namespace writes an encrypted archive, which is read with nothing but an identity. */
@Tag("full")
class EncryptedArchiveTest implements ArchiveWriter.Source, KeySource {
    @TempDir
    Path directory;

    @TempDir
    Path home;

    private final Random random = new Random(Seeds.one("encrypted-archive"));
    private final Map<Chunk, byte[]> content = new HashMap<>();
    private final Map<Long, StateHeader> states = new HashMap<>();
    private final Namespace namespace = empty();
    private final ReplicatedNamespace machine = new ReplicatedNamespace(namespace, Runnable::run, nanos -> {});
    private final Tail tail = new Tail(1 << 20);
    private Identities identity = Identities.NONE;
    private long nowMillis = 1_800_000_000_000L;
    private String cluster = "one";

    @BeforeEach
    void start() {
        machine.listen(tail.noting(namespace));
        apply(new Command.RaiseLevel(FeatureLevel.NEWEST));
    }

    @Test
    void underNewKeysAndRetention_everyOfferedRevisionIsRestored_onlyByTheNewestRecipient() throws Exception {
        RandomCommands commands = new RandomCommands(random);
        for (int round = 0; round < 12; round++) {
            Identities former = identity;
            newRecipient();
            for (int i = 0; i < 10; i++) {
                apply(i == 0 ? commands.snapshot() : commands.next());
            }
            put("/large-" + random.nextInt(3));
            settle(leader());
            nowMillis += 3_600_000;
            apply(new Command.Reclaim(1_000));

            ArchiveStatus.Range range = settle(leader()).status().ranges().get(0);
            requireExact(range.from());
            requireExact(random.nextLong(range.from(), namespace.revision() + 1));
            assertThatThrownBy(() -> Archive.open(directory.toString(), former, false))
                    .isInstanceOf(IdentityException.class);
        }
    }

    @Test
    void retention_deletesTheChunksThatNoRevisionNeeds() throws Exception {
        newRecipient();
        for (int hour = 0; hour < 6; hour++) {
            for (int file = 0; hour < 2 && file < 5; file++) {
                put("/" + file);
            }
            settle(leader());
            nowMillis += 3_600_000;
            apply(new Command.Reclaim(1_000));
        }
        settle(leader());

        assertThat(objects("chunks")).hasSize(5);
        requireExact(namespace.revision());
    }

    @Test
    void eachObjectThatARestoreReads_isRefusedIfFlippedCutOrSwapped() throws Exception {
        newRecipient();
        settle(leader());
        List<Path> unread = objects("log");
        put("/a");
        put("/b");
        settle(leader());

        List<Path> read = new ArrayList<>(objects(""));
        read.removeAll(unread);
        read.removeAll(objects("bases"));
        assertThat(read).hasSize(7);
        for (Path object : read) {
            byte[] sound = Files.readAllBytes(object);
            byte[] flipped = sound.clone();
            flipped[random.nextInt(sound.length)] ^= 1;
            byte[] other = Files.readAllBytes(read.get((read.indexOf(object) + 1) % read.size()));
            for (byte[] forged : List.of(flipped, Arrays.copyOf(sound, random.nextInt(sound.length)), other)) {
                Files.write(object, forged);
                assertThatThrownBy(() -> requireExact(namespace.revision()), "%s", object)
                        .hasMessageContaining("damaged");
            }
            Files.write(object, sound);
        }
        Files.delete(objects("log").get(1));
        assertThatThrownBy(() -> requireExact(2)).hasMessageContaining("last segments are missing");
    }

    @Test
    void damagedOrLostKeysAndSigns_areWrittenAgain() throws Exception {
        newRecipient();
        settle(leader());
        for (Path object :
                List.of(objects("keys").get(0), objects("head").get(0), directory.resolve("encrypted/drill"))) {
            Files.writeString(object, "rot");
        }
        put("/a");
        ArchiveWriter writer = settle(leader());
        requireExact(3);

        for (Path object : objects("")) {
            Files.delete(object);
        }
        Files.createFile(directory.resolve("begin"));
        settle(writer);
        requireExact(3);
    }

    @Test
    void aFileOfKeysThatSomebodyElseMadeForTheRecipient_isRefused() throws Exception {
        newRecipient();
        settle(leader());
        Keyring forged =
                new Keyring(List.of(ObjectCipher.newKey()), keys().orElseThrow().recipients(), false);
        Archive.keyFiles(store()).write(new KeyFile(cluster, forged, new byte[0]));

        assertThatThrownBy(() -> requireExact(2)).hasMessageContaining("unrelated clusters");
    }

    @Test
    void aPlainArchive_neverGetsTheKeys_andOnlyItsClusterContinuesIt() throws Exception {
        ArchiveWriter plain = settle(writer(new Archive(new PlainObjects(store(), () -> keys().isPresent()))));
        newRecipient();
        settle(plain);
        cluster = "two";
        assertThat(settle(leader()).alarms()).singleElement().asString().contains("another cluster");
        cluster = "one";

        assertThat(settle(leader()).alarms()).singleElement().asString().contains("still has the plain archive");
        cluster = "two";
        assertThat(settle(leader()).alarms()).singleElement().asString().contains("another cluster");
        assertThat(History.of(Archive.open(directory.toString(), Identities.NONE, true), null)
                        .newest())
                .isEqualTo(1);
        requireExact(2);
    }

    @Test
    void aClusterThatWasSetBackBeforeAKey_beginsAHistory() throws Exception {
        newRecipient();
        settle(leader());
        Keyring abandoned = keys().orElseThrow().plus(List.of(ObjectCipher.newKey()));
        archive(() -> Optional.of(abandoned)).append(List.of(new ArchivedEntry(3, 0, 1, false, new byte[0])));
        put("/a");

        assertThat(settle(leader()).history()).isEqualTo(2);
        assertThat(objects("keys")).hasSize(2);
        requireExact(3);
    }

    @Test
    void aFileOfKeysThatStays_isAnAlarm() throws Exception {
        newRecipient();
        Keyring abandoned = keys().orElseThrow().plus(List.of(ObjectCipher.newKey()));
        Archive.keyFiles(store()).write(new KeyFile(cluster, abandoned, new byte[0]));
        newRecipient();

        assertThat(settle(leader()).alarms()).singleElement().asString().contains("keys/" + abandoned.current());
    }

    @Test
    void anEncryptedArchiveThatVanishesBesideThePlainOne_isAnAlarm(@TempDir Path away) throws Exception {
        settle(writer(new Archive(store())));
        newRecipient();
        ArchiveWriter writer = settle(leader());
        Files.move(directory.resolve("encrypted"), away.resolve("encrypted"));

        assertThat(settle(writer).alarms()).anyMatch(alarm -> alarm.contains("has vanished"));
    }

    @Test
    void thePlainArchive_keepsItsChunksForTheTimeOfRetention() throws Exception {
        settle(writer(new Archive(store())));
        newRecipient();
        ArchiveWriter writer = settle(leader());
        assertThat(writer.oldestRevision()).isZero();

        nowMillis += 3 * 3_600_000;
        apply(new Command.Reclaim(1_000));
        assertThat(settle(writer).oldestRevision()).isPositive();
    }

    @Test
    void thePlainArchive_isToBeKeptUntilTheFirstEncryptedBase() throws Exception {
        settle(writer(new Archive(store())));
        newRecipient();
        ArchiveWriter writer = leader();
        writer.step();

        assertThat(writer.alarms())
                .singleElement()
                .asString()
                .contains("keep the plain")
                .doesNotContain("delete");
    }

    @Test
    void aHistoryWithoutItsHead_isDamaged_untilTheWriterSignsAgain() throws Exception {
        newRecipient();
        ArchiveWriter writer = settle(leader());
        Files.delete(objects("head").get(0));
        assertThatThrownBy(() -> requireExact(2)).hasMessageContaining("head is missing");

        settle(writer);
        requireExact(2);
    }

    @Test
    void anOlderOwner_hidesNoHistory() throws Exception {
        newRecipient();
        settle(leader());
        byte[] older = Files.readAllBytes(objects("owner").get(0));
        archive(this).append(List.of(new ArchivedEntry(3, 0, 1, false, new byte[0])));
        put("/a");
        assertThat(settle(leader()).history()).isEqualTo(2);
        Files.write(objects("owner").get(0), older);

        requireExact(3);
    }

    private static Namespace empty() {
        return new Namespace(new NamespaceStore(new MemoryRunFiles(), Runnable::run, Long.MAX_VALUE), Limits.DEFAULT);
    }

    private void newRecipient() throws Exception {
        KeyPair pair = new X25519KeyPairGenerator().generateKeyPair();
        identity = Identities.read(
                List.of(Files.write(home.resolve("identity"), pair.getPrivate().getEncoded())));
        List<DataKey> next = List.of(ObjectCipher.newKey());
        Keyring ring = new Keyring(
                keys().map(old -> old.plus(next).keys()).orElse(next),
                List.of(pair.getPublic().toString()),
                false);
        apply(new Command.Content(new ContentChange.SetKeys(cluster, ring)));
    }

    private ObjectStore store() throws IOException {
        return ObjectStore.open(directory.toString());
    }

    private List<Path> objects(String below) throws IOException {
        try (Stream<Path> all = Files.walk(directory.resolve("encrypted").resolve(below))) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private Archive archive(KeySource keys) throws IOException {
        return Archive.encrypted(
                store(), cluster, new PublishedKeys(keys, Archive.keyFiles(store()), cluster, new byte[0]));
    }

    private ArchiveWriter leader() throws IOException {
        return writer(archive(this));
    }

    /** Writes a base each hour, and keeps two hours. */
    private ArchiveWriter writer(Archive archive) {
        return new ArchiveWriter(
                archive, new ArchiveSettings(directory.toString(), 1, 1, 2, 0), namespace, tail, this, Runnable::run);
    }

    private static ArchiveWriter settle(ArchiveWriter writer) {
        writer.step();
        writer.step();
        return writer;
    }

    private void apply(Command command) {
        nowMillis += 10;
        machine.apply(
                namespace.revision() + 1,
                nowMillis,
                CommandCodec.encode(command, null, nowMillis, namespace.featureLevel()));
        states.put(namespace.revision(), namespace.state().head());
    }

    private void put(String path) {
        byte[] bytes = new byte[70_000];
        random.nextBytes(bytes);
        Chunk chunk = new Chunk(Hashes.of(bytes), bytes.length, nowMillis + 60_000);
        content.put(chunk, bytes);
        apply(new Command.PutChunks(FilePath.parse(path), null, List.of(chunk), Attributes.NONE, Condition.NONE));
    }

    private void requireExact(long revision) throws IOException {
        History history = History.of(Archive.open(directory.toString(), identity, false), null);
        assertThat(history.requireNewest()).isEqualTo(namespace.revision());
        Namespace restored = empty();
        history.replay(revision, restored);
        assertThat(restored.state().head()).isEqualTo(states.get(revision));
        for (Chunk chunk : new ChunkSpace(restored.state().view()).held().toList()) {
            assertThat(history.archive().chunk(chunk)).isEqualTo(content.get(chunk));
        }
    }

    @Override
    public Optional<Keyring> keys() {
        return StoredKeys.in(namespace.state().view()).map(ContentChange.SetKeys::keys);
    }

    @Override
    public String cluster() {
        return cluster;
    }

    @Override
    public long epoch() {
        return 1;
    }

    @Override
    public void catchUp() {
        // It is the only node.
    }

    @Override
    public Optional<byte[]> read(Chunk chunk) {
        return Optional.ofNullable(content.get(chunk));
    }

    @Override
    public NodeContent.Hold hold() {
        return () -> {};
    }

    @Override
    public long nowMillis() {
        return nowMillis;
    }
}
