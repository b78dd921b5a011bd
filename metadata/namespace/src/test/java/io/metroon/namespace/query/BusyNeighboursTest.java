package io.metroon.namespace.query;

import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Caller;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A listing and a read at a revision, as an export makes them, outlast the reads of others. */
@Tag("full")
class BusyNeighboursTest {
    private final Tester tester = new Tester();

    private void outlast(IntFunction<Query> reads) {
        tester.must(directory("/d"), file("/d/a"), file("/d/b"));
        String cursor = cursor("/d");
        tester.must(file("/f"));
        Query export = new Query.At(tester.namespace.revision(), new Query.GetStat(path("/f"), true, false));
        tester.ask(export);

        for (int i = 0; i < 1_100; i++) {
            tester.must(
                    directory("/" + i),
                    file("/" + i + "/a"),
                    write("/" + i + "/a", 1 << 20, "x"),
                    file("/" + i + "/b"));
            assertThat(tester.ask(reads.apply(i))).isNotInstanceOf(Refusal.class);
        }

        assertThat(tester.ask(page("/d", cursor))).isInstanceOf(Reply.Listed.class);
        assertThat(tester.ask(export)).isInstanceOf(Reply.Stated.class);
        assertThat(tester.namespace.retained().pins()).isLessThanOrEqualTo(1_024);
    }

    private static Query page(String directory, @Nullable String cursor) {
        return new Query.GetPage(path(directory), 1, cursor, null);
    }

    private @Nullable String cursor(String directory) {
        return ((Reply.Listed) tester.ask(page(directory, null))).cursor();
    }

    @Test
    void downloads_displaceNothing() {
        outlast(i -> new Query.GetContent(path("/" + i + "/a")));
    }

    @Test
    void aPollerOfAFirstPage_displacesOnlyItself() {
        outlast(i -> page("/", null));
    }

    @Test
    void singleReadsAtTheNewestRevision_displaceOnlyEachOther() {
        outlast(i -> new Query.At(Query.At.NOW, new Query.GetUsage()));
    }

    @Test
    void finishedListings_goFirst() {
        outlast(i -> page("/" + i, cursor("/" + i)));
    }

    @Test
    void anotherUser_displacesNobodyElse() {
        outlast(i -> new Query.As(new Caller("ada", List.of()), page(i % 2 == 0 ? "/d" : "/" + i, null)));
    }
}
