package io.metroon.namespace;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.key;
import static io.metroon.namespace.machine.Tester.link;
import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.bytes.UnknownFormatException;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.RecordedLog;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** State shared by nodes of two releases. */
class FeatureLevelTest {
    /**
     * The states after {@link #firstEntries} at the first level. If they change, nodes of two releases
     * diverge.
     */
    private static final String FIRST_DIGEST = "b354bd276aef4e5fee0bc687342bb542";

    private static final String FIRST_SNAPSHOT = "29bb404960dde4b101512d88797d7eebbb1638ba7842c975996b313313a96aad";

    /** The client is a field that the first release ignores. */
    private static List<CommandCodec.Request> firstEntries() {
        return List.of(
                entry(directory("/d"), key("1", "client")),
                entry(directory("/d"), key("2", "client")),
                entry(file("/no/f"), key("3", "client")),
                entry(content("/d/f", "content"), null),
                entry(delete("/d"), key("4", "client")),
                entry(deleteAll("/"), key("5", "client")),
                entry(Tester.rename("/d", "/d/d", Command.RenameMode.REPLACE), key("6", "client")),
                entry(
                        new Command.Lock(path("/d/f"), "urn:uuid:1", true, false, bytes("me"), 60_000),
                        key("7", "client")),
                entry(delete("/d/f"), key("8", "client")),
                entry(link("/l", "target"), null),
                entry(new Command.Reclaim(10), null));
    }

    private static CommandCodec.Request entry(Command command, @Nullable IdempotencyKey key) {
        return new CommandCodec.Request(command, key, 0);
    }

    private static Tester first() {
        return applied(new Tester(new Namespace(NamespaceStore.inMemory(), Limits.DEFAULT)));
    }

    private static Tester applied(Tester tester) {
        for (CommandCodec.Request entry : firstEntries()) {
            tester.stampMillis += 1_500;
            tester.apply(entry.command(), entry.key());
        }
        tester.namespace.advance(tester.namespace.revision() + 1, Tester.STAMP + 100_000);
        return tester;
    }

    @Test
    void theFirstLevel_givesTheBytesOfItsRelease() throws IOException, NoSuchAlgorithmException {
        requireState(first(), FIRST_DIGEST, FIRST_SNAPSHOT);
    }

    /**
     * Twelve logs of random commands with users, locks, snapshots, schedules and stacked restores. Each has the number of its entries,
     * the entries, and the digest that commit 894748ab computes from them.
     */
    @Test
    void logsOfTheTenthLevel_giveTheDigestsOfItsRelease() throws IOException {
        try (DataInputStream in = new DataInputStream(
                new GZIPInputStream(FeatureLevelTest.class.getResourceAsStream("level-10-logs.gz")))) {
            for (int log = 0; log < 12; log++) {
                Namespace namespace =
                        new Namespace(NamespaceStore.inMemory(), new Limits(64 << 10, 400, 32, 5, 2, 50, 20_000));
                for (int entries = in.readInt(); entries > 0; entries--) {
                    namespace.apply(in.readLong(), in.readLong(), in.readNBytes(in.readInt()));
                }
                assertThat(namespace.featureLevel()).isEqualTo(FeatureLevel.TENTH);
                assertThat(namespace.digest().digest()).as("log %d", log).hasToString(in.readUTF());
            }
        }
    }

    /** The logs of this module's tests at each later release, both random and directed. */
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.ELEVENTH, FeatureLevel.TWELFTH, FeatureLevel.THIRTEENTH})
    @Tag("full")
    void logsOfALevel_giveTheDigestsRepliesAndBudgetsOfItsRelease(int level) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(
                new GZIPInputStream(FeatureLevelTest.class.getResourceAsStream("level-" + level + "-logs.gz"))))) {
            assertThat(RecordedLog.requireSameOutcomes(in)).isGreaterThan(10_000);
        }
    }

    private static void requireState(Tester tester, String digest, String snapshot)
            throws IOException, NoSuchAlgorithmException {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(tester.snapshot());
        assertThat(List.of(
                        tester.namespace.digest().digest().toString(),
                        HexFormat.of().formatHex(hash)))
                .containsExactly(digest, snapshot);
    }

    @Test
    void stateOfTheFirstRelease_canBeRaisedToTheNextLevel() throws IOException {
        Tester upgraded = first();
        upgraded.must(new Command.RaiseLevel(FeatureLevel.TENTH), file("/new"));
        Tester loaded = new Tester(new Namespace(NamespaceStore.inMemory(), Limits.DEFAULT));
        loaded.load(upgraded.snapshot());

        assertThat(loaded.namespace.featureLevel()).isEqualTo(FeatureLevel.TENTH);
        assertThat(loaded.namespace.digest()).isEqualTo(upgraded.namespace.digest());
        Refusal replayed = (Refusal) loaded.apply(directory("/d"), key("2")).reply();
        assertThat(replayed.detail()).isEqualTo("/d: exists already");
    }

    @Test
    void commands_haveNoFieldThatMembersWithAnOlderReleaseRefuse() {
        int level = FeatureLevel.FIRST;
        Command batch = new Command.Batch(List.of(new Command.Keyed(file("/f"), key("1", "client"))));
        Command old = new Command.Batch(List.of(new Command.Keyed(file("/f"), key("1", ""))));

        assertThat(CommandCodec.encode(batch, key("2", "client"), 5, level))
                .isEqualTo(CommandCodec.encode(old, key("2", ""), 5, level));
    }

    @Test
    void anAnchorOfALaterLevel_countsAlsoInACommandWithAFeatureOfItsOwn() {
        FilePath late = path("/f").with(new Anchor.Handle(1, 1, 5));
        Anchor.Handle handle = new Anchor.Handle(1, 2);

        assertThat(List.of(
                        new Command.Delete(late, true, false, Condition.NONE, true),
                        new Command.Lease(
                                new LeaseChange.Open(handle, late, LeaseChange.Access.TEMPORARY, null, false, false)),
                        new Command.Lease(new LeaseChange.Delegate(late, "", true, 0, false)),
                        new Command.Lease(new LeaseChange.Delegate(late, "", false, 0, true))))
                .extracting(Command::featureLevel)
                .containsOnly(Feature.LATE_WRITES.level());
    }

    @Test
    void level_neverDecreases() {
        Tester tester = new Tester();
        tester.must(new Command.RaiseLevel(FeatureLevel.FIRST));

        assertThat(tester.namespace.featureLevel()).isEqualTo(FeatureLevel.NEWEST);
    }

    @Test
    void levelOfANewerRelease_isRefused_namingBothLevels() {
        assertThatThrownBy(() -> new Tester().run(new Command.RaiseLevel(FeatureLevel.NEWEST + 1)))
                .isInstanceOf(UnknownFormatException.class)
                .hasMessageContaining("feature level " + (FeatureLevel.NEWEST + 1))
                .hasMessageContaining("up to " + FeatureLevel.NEWEST);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 9})
    void levelThatWasNeverReleased_isRefusedByName(int level) {
        assertThatThrownBy(() -> first().run(new Command.RaiseLevel(level)))
                .isInstanceOf(UnknownFormatException.class)
                .hasMessageStartingWith("feature level " + level + " was never released");
    }

    @Test
    void messageOfARefusal_isNotPartOfTheState_afterTheFirstLevel() {
        Reply one = new Refusal(ErrorCode.EEXIST, "/f: exists already", path("/f"));
        Reply other = new Refusal(ErrorCode.EEXIST, "/f is there", path("/f"));

        assertThat(ReplyCodec.encode(one, FeatureLevel.TENTH)).isEqualTo(ReplyCodec.encode(other, FeatureLevel.TENTH));
        Refusal read = (Refusal) ReplyCodec.decode(ReplyCodec.encode(other, FeatureLevel.TENTH));
        assertThat(read).isEqualTo(one);
    }
}
