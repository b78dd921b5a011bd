package io.metroon.node.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.node.namespace.ReplicatedNamespace;
import io.metroon.node.namespace.Suspicion;
import io.metroon.replica.disk.RealDisk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node keeps for the archive when the state of a peer replaces its own. */
class TailTest {
    @TempDir
    Path home;

    private final Namespace own = empty();
    private final Namespace peer = empty();
    private final Tail tail = new Tail(64 << 10);

    @ParameterizedTest
    @CsvSource({"store-doubt, true", "store-doubt, false", "store-wrong, true"})
    void theEntriesOfASuspectState_goWithIt(String finding, boolean streamed) throws IOException {
        Files.createFile(home.resolve(finding));
        ReplicatedNamespace machine = machine();
        // As a failed command is noted.
        machine.skip(1, 1);
        peer.apply(1, 1, put("/a"));

        if (streamed) {
            machine.keeps().orElseThrow().receive(new byte[0], stateOfPeer()).install();
        } else {
            machine.load(stateOfPeer());
        }
        machine.apply(2, 2, put("/b"));

        assertThat(tail.after(0, Long.MAX_VALUE))
                .extracting(ArchivedEntry::revision)
                .containsExactly(2L);
        assertThat(tail.digestAt(1)).hasValue(ArchivedEntry.digestOf(peer));
    }

    @Test
    void aNodeThatWasOnlyBehind_keepsItsEntries() throws IOException {
        ReplicatedNamespace machine = machine();
        machine.apply(1, 1, put("/a"));
        peer.apply(1, 1, put("/a"));
        peer.apply(2, 2, put("/b"));

        machine.keeps().orElseThrow().receive(new byte[0], stateOfPeer()).install();

        assertThat(tail.after(0, Long.MAX_VALUE))
                .extracting(ArchivedEntry::revision)
                .containsExactly(1L);
    }

    private static Namespace empty() {
        return new Namespace(new NamespaceStore(new MemoryRunFiles(), Runnable::run, Long.MAX_VALUE), Limits.DEFAULT);
    }

    private ReplicatedNamespace machine() throws IOException {
        ReplicatedNamespace machine =
                new ReplicatedNamespace(own, Runnable::run, nanos -> {}, new Suspicion(new RealDisk(home)));
        machine.listen(tail.noting(own));
        return machine;
    }

    private byte[] put(String path) {
        Command put = new Command.PutContent(FilePath.parse(path), new byte[1], Attributes.NONE, Condition.NONE);
        return CommandCodec.encode(put, null, 0, peer.featureLevel());
    }

    private InputStream stateOfPeer() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Namespace.writeSnapshot(peer.state(), bytes);
        return new ByteArrayInputStream(bytes.toByteArray());
    }
}
