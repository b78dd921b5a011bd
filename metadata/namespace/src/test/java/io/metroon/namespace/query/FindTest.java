package io.metroon.namespace.query;

import static io.metroon.namespace.machine.Tester.change;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Search;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Searches. {@code FilesModelTest} compares whole ones with a model. */
class FindTest {
    private final Tester tester = new Tester();

    @SuppressWarnings("NullAway") // it doesn't see "byte @Nullable []" in class files
    private static Search search(
            @Nullable String glob,
            Set<EntryType> types,
            @Nullable String owner,
            long sizeMin,
            long mtimeMax,
            @Nullable String xattr,
            int depthMax) {
        return new Search(
                glob, types, owner, null, sizeMin, Long.MAX_VALUE, Long.MIN_VALUE, mtimeMax, xattr, null, depthMax, 0);
    }

    private static Search named(String glob) {
        return search(glob, Set.of(), null, 0, Long.MAX_VALUE, null, 99);
    }

    private Reply.Found page(String user, String top, Search search, int limit, @Nullable String cursor) {
        return (Reply.Found)
                tester.ask(new Query.As(new Caller(user, List.of()), new Query.Find(path(top), search, limit, cursor)));
    }

    private static List<String> paths(Reply.Found page) {
        return page.entries().stream().map(stat -> stat.path().toString()).toList();
    }

    private List<String> find(String top, Search search) {
        return paths(page("root", top, search, 100, null));
    }

    @Test
    void eachCondition_selects() {
        tester.must(
                directory("/d"),
                directory("/d/e"),
                content("/d/e/a.txt", "12345"),
                file("/d/b.txt"),
                Tester.link("/d/l", "e"),
                change(
                        "/d/b.txt",
                        new Attributes(
                                null,
                                "ada",
                                null,
                                null,
                                5L,
                                null,
                                Map.of("user.x", new Attributes.Setting(new byte[1])),
                                null)),
                take("/d", "s"));
        long ever = Long.MAX_VALUE;

        assertThat(find("/d", Search.ALL)).containsExactly("/d", "/d/b.txt", "/d/e", "/d/e/a.txt", "/d/l");
        assertThat(find("/", named("*.txt"))).containsExactly("/d/b.txt", "/d/e/a.txt");
        assertThat(find("/d", search(null, Set.of(EntryType.DIRECTORY), null, 0, ever, null, 99)))
                .containsExactly("/d", "/d/e");
        assertThat(find("/d", search(null, Set.of(), null, 5, ever, null, 99))).containsExactly("/d/e/a.txt");
        assertThat(Stream.of(
                                search(null, Set.of(), "ada", 0, ever, null, 99),
                                search(null, Set.of(), null, 0, 5, null, 99),
                                search(null, Set.of(), null, 0, ever, "user.x", 99),
                                search("*.txt", Set.of(), null, 0, ever, null, 1))
                        .map(search -> find("/d", search)))
                .containsOnly(List.of("/d/b.txt"));
        assertThat(find("/d/l", Search.ALL)).containsExactly("/d/l");
        assertThat(find("/d/.snapshot", named("a*"))).containsExactly("/d/.snapshot/s/e/a.txt");
    }

    @Test
    void aPage_hasBoundedWork_andAllShowOneRevision() {
        tester.must(directory("/d"));
        for (int i = 0; i < 8; i++) {
            int thousand = i;
            tester.must(new Command.Batch(IntStream.range(0, 1_000)
                    .mapToObj(n -> new Command.Keyed(file("/d/" + thousand + "-" + n), null))
                    .toList()));
        }
        Reply.Found page = page("root", "/", named("7-999"), 100, null);
        assertThat(page.entries()).isEmpty();
        tester.must(deleteAll("/d"));

        page = page(
                "root",
                "/",
                named("7-999"),
                100,
                page("root", "/", named("7-999"), 100, page.cursor()).cursor());

        assertThat(paths(page)).containsExactly("/d/7-999");
        assertThat(page.cursor()).isNull();
    }

    @Test
    void aDirectoryThatMayNotBeListed_isNamedAndNotEntered_alsoIfItIsClosedBetweenPages() {
        tester.must(
                directory("/a"),
                file("/a/1"),
                file("/a/2"),
                directory("/closed"),
                file("/closed/secret"),
                chmod("/closed", 0711));
        Reply.Found first = page("ada", "/", Search.ALL, 3, null);
        assertThat(paths(first)).containsExactly("/", "/a", "/a/1");
        tester.must(chmod("/a", 0700));

        Reply.Found second = page("ada", "/", Search.ALL, 9, first.cursor());

        assertThat(paths(second)).containsExactly("/closed");
        assertThat(second.denied()).containsExactly(path("/a"), path("/closed"));
    }

    @Test
    void aSearch_goesOnAfterAPath_whetherOrNotItStillExists() {
        tester.must(directory("/a"), file("/a/1"), file("/a/2"), file("/b"));

        assertThat(Stream.of("/", "/a", "/a/1", "/a/1/x", "/a0/gone")
                        .map(after -> paths((Reply.Found)
                                        tester.ask(new Query.Find(path("/"), Search.ALL, 9, null, path(after))))
                                .toString()))
                .containsExactly("[/a, /a/1, /a/2, /b]", "[/a/1, /a/2, /b]", "[/a/2, /b]", "[/a/2, /b]", "[/b]");
    }

    @Test
    void aBadCursorOrLimit_isRefused() {
        tester.must(directory("/a"), file("/a/1"), file("/a/2"));
        String cursor = page("root", "/", Search.ALL, 3, null).cursor();

        assertThat(Stream.of(
                                new Query.Find(path("/a"), Search.ALL, 9, cursor),
                                new Query.Find(
                                        path("/"),
                                        Search.ALL,
                                        9,
                                        new Cursor(tester.namespace.revision(), 1, new byte[] {9, 1}).encode()),
                                new Query.Find(path("/"), Search.ALL, 0, null))
                        .map(query -> tester.refused(query).code()))
                .containsOnly(ErrorCode.EINVAL);
    }
}
