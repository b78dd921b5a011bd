package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.emptyTrash;
import static io.metroon.namespace.machine.Tester.file;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Usage;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReclaimTest {
    private final Tester tester = new Tester();

    private void makeTree() {
        tester.must(directory("/d"), directory("/d/sub"), directory("/d/sub/sub"));
        for (int i = 0; i < 10; i++) {
            tester.must(content("/d/f" + i, "x"), content("/d/sub/g" + i, "xy"));
        }
    }

    @Test
    void reclaim_freesABoundedNumberOfEntriesEachTime() {
        makeTree();
        tester.must(deleteAll("/d"), emptyTrash());
        assertThat(tester.namespace.usage()).isEqualTo(new Usage(20, 4, 0, 30));

        tester.must(new Command.Reclaim(4));
        assertThat(tester.namespace.usage()).isEqualTo(new Usage(16, 4, 0, 26));
        int entries = 1;
        while (tester.hasReclaimable()) {
            tester.must(new Command.Reclaim(4));
            entries++;
        }
        assertThat(tester.namespace.usage()).isEqualTo(new Usage(0, 1, 0, 0));
        // 20 files, 2 subdirectories twice (detached, freed), 1 directory.
        assertThat(entries).isBetween(6, 8);
    }

    /** They are the room that a full cluster needs. */
    @Test
    void theChunksOfADeletedFile_doNotWaitUntilATreeIsFreed() {
        makeTree();
        List<Chunk> chunks = List.of(Tester.chunk(1, 7, Tester.STAMP + 1_000));
        tester.must(new Command.PutChunks(Tester.path("/large"), null, chunks, Attributes.NONE, Condition.NONE));
        tester.must(deleteAll("/d"), emptyTrash(), Tester.delete("/large"));

        tester.must(new Command.Reclaim(4, 0, false));

        assertThat(tester.held()).isEmpty();
        assertThat(tester.namespace.usage().files()).isBetween(16L, 19L);
    }

    @Test
    void theNameOfADeletedTree_canBeReusedAtOnce() {
        makeTree();
        tester.must(deleteAll("/d"), emptyTrash(), directory("/d"), file("/d/new"));
        while (tester.hasReclaimable()) {
            tester.must(new Command.Reclaim(1));
        }

        assertThat(tester.names("/d")).containsExactly("new");
        assertThat(tester.namespace.usage()).isEqualTo(new Usage(1, 2, 0, 0));
    }

    @Test
    void reclaim_withNothingToFree_succeeds() {
        assertThat(tester.run(new Command.Reclaim(1))).isEqualTo(new Reply.Done());
    }

    @Test
    void reclaim_takesOneToTenThousandEntries() {
        tester.must(new Command.Reclaim(10_000));

        assertThat(tester.refused(new Command.Reclaim(10_001)).code()).isEqualTo(ErrorCode.EINVAL);
        assertThat(tester.refused(new Command.Reclaim(0)).code()).isEqualTo(ErrorCode.EINVAL);
    }
}
