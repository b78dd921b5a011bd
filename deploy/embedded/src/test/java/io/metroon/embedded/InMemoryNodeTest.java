package io.metroon.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Snapshots;
import io.metroon.content.Hashes;
import io.metroon.namespace.model.Chunk;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The project in docs/examples/java has more, with the published libraries. */
@Tag("full")
@ExtendWith(MetroonExtension.class)
class InMemoryNodeTest {
    @RepeatedTest(2)
    void eachTest_getsAnEmptyNode_thatStoresLargeContent(BlockingMetroonClient fs) {
        byte[] content = new byte[200_000];
        new Random(1).nextBytes(content);
        assertThat(fs.exists("/a")).isFalse();
        fs.putContent("/a", content);
        assertThat(fs.getContent("/a")).isEqualTo(content);
    }

    @Test
    void aClosedNode_hasNoClient(InMemoryNode node) {
        node.close();
        assertThatIllegalStateException().isThrownBy(node::client).withMessageContaining(node.url());
    }

    @Test
    void aFullStore_refusesOnlyNewChunks() {
        MemoryContentStore store = new MemoryContentStore(3);
        byte[] hash = new byte[Chunk.HASH_BYTES];
        assertThat(store.put(new Chunk(hash, 2, 1), new byte[2])).isCompleted();
        assertThat(store.put(new Chunk(hash, 2, 1), new byte[2])).isCompleted();
        assertThat(store.put(new Chunk(Hashes.of(hash), 2, 2), new byte[2])).isCompletedExceptionally();
    }

    @Test
    void aLargeRestore_canBeDeletedAndRestoredAgainAtOnce_andEndsByItself(BlockingMetroonClient fs) {
        fs.createDirectory("/d");
        for (int i = 0; i < 70; i++) {
            fs.putContent("/d/" + i, new byte[64 << 10]);
        }
        Octets name = fs.snapshots().create(MetroonPath.of("/")).name();
        Snapshots snapshots = fs.snapshots();

        fs.delete(MetroonPath.of("/d"), true);
        snapshots.rollBack(MetroonPath.of("/"), name);
        fs.delete(MetroonPath.of("/d"), true);
        snapshots.restore(MetroonPath.of("/.snapshot/" + name + "/d"));
        fs.putContent("/d/more", new byte[1]);

        assertThat(fs.entries("/d")).hasSize(71);
        await().until(() -> snapshots.restoring(MetroonPath.of("/d")).isEmpty());
        assertThat(fs.entries("/d")).hasSize(71);
    }
}
