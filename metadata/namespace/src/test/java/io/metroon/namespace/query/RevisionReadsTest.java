package io.metroon.namespace.query;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads at a revision. */
class RevisionReadsTest {
    private static final Query READ = new Query.GetContent(path("/d/f"));

    private final Tester tester = new Tester();

    @BeforeEach
    void makeAFile() {
        tester.must(directory("/d"), content("/d/f", "1"));
    }

    private long pin() {
        return tester.namespace.query(new Query.At(Query.At.NOW, READ)).revision();
    }

    @Test
    void aRevision_isHeldForTenMinutesAfterItsLastRead() {
        Query then = new Query.At(pin(), READ);
        tester.must(deleteAll("/d"));
        for (int reads = 0; reads < 2; reads++) {
            tester.nanos.addAndGet(PinnedRevisions.PINNED_NANOS - 1);
            assertThat(tester.ask(then)).isInstanceOf(Reply.Content.class);
        }
        assertThat(tester.namespace.retained().pins()).isOne();

        tester.nanos.addAndGet(PinnedRevisions.PINNED_NANOS);

        assertThat(tester.refused(then).code()).isEqualTo(ErrorCode.ESTALE);
        assertThat(tester.namespace.retained().pins()).isZero();
    }

    @Test
    void aSnapshotOfTheRoot_holdsItsRevisionOnEveryReplica() throws IOException {
        long revision = tester.namespace.revision();
        tester.must(take("/", "s"), content("/d/f", "2"));
        Tester other = new Tester();
        other.load(tester.snapshot());

        assertThat(((Reply.Content) other.ask(new Query.At(revision, READ))).bytes())
                .isEqualTo(bytes("1"));
        assertThat(other.refused(new Query.At(revision, new Query.GetUsage())).code())
                .isEqualTo(ErrorCode.ESTALE);
    }

    @Test
    void aDirectoryThatWasClosedSince_isClosedThenToo() {
        Query then = new Query.As(new Caller("ada", List.of()), new Query.At(pin(), READ));
        assertThat(tester.ask(then)).isInstanceOf(Reply.Content.class);

        tester.must(chmod("/d", 0700));

        assertThat(tester.refused(then).code()).isEqualTo(ErrorCode.EACCES);
    }

    @Test
    void contentWhoseChunksWereFreed_isStale() {
        tester.must(tester.chunked("/d/f", 1_000));
        Query then = new Query.At(pin(), READ);
        tester.must(delete("/d/f"));
        assertThat(tester.ask(then)).isInstanceOf(Reply.Chunked.class);

        tester.pass(Command.Reclaim.RETENTION_MILLIS);

        assertThat(tester.refused(then).code()).isEqualTo(ErrorCode.ESTALE);
    }
}
