package io.metroon.localcluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.MetroonClient;
import io.metroon.namespace.mapdb.MapDbRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.RowDigest;
import io.metroon.namespace.store.SavedState;
import io.metroon.namespace.store.StateHeader;
import io.metroon.namespace.store.Table;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.node.config.NodeDirectory;
import io.metroon.replica.snapshot.BackupFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The quorum is lost, and the survivor has a wrong state beside a right log. */
@Tag("full")
class SuspectSurvivorTest {
    @TempDir
    Path temporary;

    @ParameterizedTest
    @CsvSource({"store-doubt, true", "store-wrong, false"})
    void theOperatorIsTold_andTheStateIsRebuiltFromTheLog(String finding, boolean hasCheckpoint) throws Exception {
        try (Machines machines = new Machines(temporary, 3)) {
            for (int node = 1; node <= 3; node++) {
                machines.firstStart(node).init();
            }
            machines.start(1, 2, 3);
            try (MetroonClient client = machines.client(1)) {
                client.blocking().putContent("/kept", "kept");
                if (hasCheckpoint) {
                    client.blocking().backup(OutputStream.nullOutputStream(), true);
                }
                client.blocking().putContent("/file", "<right>");
            }
            machines.stop(1);
            machines.wipe(2);
            machines.wipe(3);
            Path snapshots = machines.data(1).resolve("snapshots");
            // The backup has left a snapshot beside its checkpoint.
            new ClusterDirectory(snapshots).delete();
            spoil(new NodeDirectory(machines.data(1)));
            Path marker = Files.createFile(machines.data(1).resolve(finding));

            QuorumRecovery recovery = new HostQuorumRecovery(NodeConfigFile.read(machines.config(1)));
            QuorumRecovery.Survivor survivor = recovery.survivors().get(0);

            try (Stream<Path> written = Files.list(snapshots)) {
                assertThat(written).isEmpty();
            }
            assertThat(survivor.assessment().givesUp()).anyMatch(loss -> loss.contains("another survivor"));
            assertThat(marker).exists();

            recovery.proceed(survivor);

            assertThat(marker).doesNotExist();
            machines.start(1);
            try (MetroonClient client = machines.client(1)) {
                assertThat(client.blocking().getContent("/kept")).asString().isEqualTo("kept");
                assertThat(client.blocking().getContent("/file")).asString().isEqualTo("<right>");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"true, <right>", "false, <wrong>"})
    void aCutLog_isAppliedToACheckpoint_orElseTheSuspectStateIsKept(boolean hasCheckpoint, String content)
            throws Exception {
        Path backup = temporary.resolve("backup");
        try (Machines origin = new Machines(temporary.resolve("origin"), 1)) {
            origin.firstStart(1).init();
            origin.start(1);
            try (MetroonClient client = origin.client(1);
                    OutputStream out = Files.newOutputStream(backup)) {
                client.blocking().putContent("/kept", "kept");
                client.blocking().backup(out, true);
            }
        }
        // The log of a restored cluster lacks the earlier entries.
        try (Machines machines = new Machines(temporary.resolve("restored"), 3)) {
            for (int node = 1; node <= 3; node++) {
                machines.firstStart(node).restore(new Restore(backup, false, BackupFile.Progress.NONE));
            }
            machines.start(1, 2, 3);
            try (MetroonClient client = machines.client(1)) {
                client.blocking().putContent("/earlier", "earlier");
                client.blocking().backup(OutputStream.nullOutputStream(), true);
                client.blocking().putContent("/later", "<right>");
            }
            machines.stop(1);
            machines.wipe(2);
            machines.wipe(3);
            new ClusterDirectory(machines.data(1).resolve("snapshots")).delete();
            NodeDirectory home = new NodeDirectory(machines.data(1));
            spoil(home);
            try (NamespaceStore store = open(home)) {
                store.retain(checkpoint -> hasCheckpoint);
            }
            Files.createFile(machines.data(1).resolve("store-doubt"));

            QuorumRecovery recovery = new HostQuorumRecovery(NodeConfigFile.read(machines.config(1)));
            recovery.proceed(recovery.survivors().get(0));

            machines.start(1);
            try (MetroonClient client = machines.client(1)) {
                assertThat(client.blocking().readString("/kept")).isEqualTo("kept");
                assertThat(client.blocking().readString("/later")).isEqualTo(content);
            }
        }
    }

    private static NamespaceStore open(NodeDirectory home) throws IOException {
        return new NamespaceStore(
                MapDbRunFiles.open(home.store(), failure -> false, damage -> {}), Runnable::run, 1 << 20);
    }

    /** As after a failed command, the digest fits the wrong rows. */
    private static void spoil(NodeDirectory home) throws IOException {
        NamespaceStore store = open(home);
        SavedState saved = store.saved();
        store.noteWith(saved::note);
        RowDigest digest = new RowDigest();
        for (Table table : Table.values()) {
            store.scan(table, new byte[0]).forEachRemaining(row -> {
                byte[] value = new String(row.value(), ISO_8859_1)
                        .replace("<right>", "<wrong>")
                        .getBytes(ISO_8859_1);
                store.put(table, row.key(), value);
                digest.add(table, row.key(), value);
            });
        }
        StateHeader head = saved.head();
        store.publish(new StateHeader(head.revision(), head.logClockMillis(), head.counters(), digest.total()));
        store.seal();
    }
}
