package io.metroon.namespace.query;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.change;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.link;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.rename;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.EntryFormat;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.ModelTree;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Attributes.Setting;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.restore.RollbackTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Pages as bytes. They are kept, so each is compared with one in a new format, which is always read from the tree. */
class EncodedPageTest {
    private static final Caller ADA = new Caller("ada", List.of());
    private static final Caller BOB = new Caller("bob", List.of());

    private final Tester tester = new Tester();
    private final Lines lines = new Lines();

    /** A line for each entry, with all that a client sees. */
    private static final class Lines implements EntryFormat {
        private int encoders;

        @Override
        public Encoder encoder() {
            encoders++;
            StringBuilder text = new StringBuilder();
            return new Encoder() {
                @Override
                public void add(Reply.Entry entry) {
                    text.append(entry.name())
                            .append(' ')
                            .append(entry.stat().xattrs().keySet());
                    text.append(ModelTree.line(entry.stat()))
                            .append(entry.stat().inode());
                    text.append(' ').append(entry.stat().version()).append('\n');
                }

                @Override
                public long length() {
                    return text.length();
                }

                @Override
                public byte[] toBytes() {
                    return text.toString().getBytes(StandardCharsets.UTF_8);
                }
            };
        }
    }

    private Reply page(EntryFormat format, @Nullable Caller caller, String path, int limit, @Nullable String cursor) {
        Query query = new Query.GetEncodedPage(new Query.GetPage(path(path), limit, cursor, null), format);
        return tester.ask(caller == null ? query : new Query.As(caller, query));
    }

    private static String text(Reply reply) {
        return reply instanceof Reply.EncodedPage page
                ? page.path() + " at " + page.revision() + ", then " + page.cursor() + '\n'
                        + new String(page.entries(), StandardCharsets.UTF_8)
                : ((Refusal) reply).code().name();
    }

    /** The page of a directory, which must be as new. */
    private String page(String path) {
        String page = text(page(lines, null, path, 10, null));
        assertThat(page).isEqualTo(text(page(new Lines(), null, path, 10, null)));
        return page;
    }

    private static Attributes xattr(String name) {
        return new Attributes(null, null, null, null, null, null, Map.of(name, new Setting(bytes("x"))), null);
    }

    private static Attributes mode(int mode) {
        return new Attributes(mode, null, null, null, null, null, Map.of(), null);
    }

    @Test
    void anUnchangedPage_isEncodedOnce_alsoUnderAnotherPath() {
        tester.must(directory("/d"), directory("/d/sub"), file("/d/f"), directory("/other"), link("/l", "d"));
        String first = page("/d");
        tester.must(file("/other/f"), rename("/d", "/e", RenameMode.NOREPLACE));

        page("/e");
        assertThat(first).startsWith("/d at 6, then null\nf ");
        assertThat(lines.encoders).isEqualTo(2); // the move has changed the directory itself
        page("/e");
        tester.must(link("/m", "e"), file("/other/g"));
        assertThat(page("/m")).startsWith("/m at 10, then null\nf ");
        assertThat(lines.encoders).isEqualTo(2);
    }

    @Test
    void eachChange_isSeen() {
        tester.must(directory("/d"), directory("/d/sub"), file("/d/f"), file("/f"));
        List<Command> changes = List.of(
                file("/d/g"),
                link("/d/l", "f"),
                content("/d/f", "1"),
                content("/d/f", "22"),
                change("/d/f", mode(0600)),
                change("/d/f", xattr("user.a")),
                change("/d/sub", mode(0700)),
                file("/d/sub/below"),
                rename("/d/g", "/d/h", RenameMode.NOREPLACE),
                rename("/f", "/d/f", RenameMode.EXCHANGE),
                rename("/d/h", "/h", RenameMode.NOREPLACE),
                delete("/d/f"),
                deleteAll("/d/sub"));
        String before = page("/d").substring(20);
        for (Command each : changes) {
            tester.must(each);
            String after = page("/d").substring(20);
            assertThat(after).as("%s", each).isNotEqualTo(before);
            before = after;
        }
    }

    @Test
    void randomChanges_areSeen_andRefusedOnesLeaveNoTrace() {
        Random random = new Random(11);
        List<String> directories = List.of("/a", "/b", "/a/c");
        directories.forEach(path -> tester.must(directory(path)));
        for (int i = 0; i < 3_000; i++) {
            String from = directories.get(random.nextInt(3)) + '/' + (char) ('n' + random.nextInt(12));
            String to = directories.get(random.nextInt(3)) + '/' + (char) ('n' + random.nextInt(12));
            tester.run(
                    switch (random.nextInt(5)) {
                        case 0 -> delete(from);
                        case 1 -> change(from, mode(random.nextInt(512)));
                        case 2 -> rename(from, to, random.nextBoolean() ? RenameMode.REPLACE : RenameMode.EXCHANGE);
                        default -> file(from);
                    });
            page(directories.get(random.nextInt(3)));
        }
        assertThat(lines.encoders).isBetween(500, 2_500);
    }

    @Test
    void aKeptPage_isOnlyForThoseWhoMayListTheDirectory() {
        tester.must(directory("/d"), file("/d/f"), change("/d", mode(0755)));
        assertThat(text(page(lines, BOB, "/d", 10, null))).contains("\nf ");
        tester.must(change("/d", mode(0700)));

        assertThat(text(page(lines, null, "/d", 10, null))).contains("\nf ");
        assertThat(text(page(lines, BOB, "/d", 10, null))).isEqualTo(ErrorCode.EACCES.name());
    }

    @Test
    void extendedAttributes_areOnlyForThoseWhoMayReadTheFile() {
        tester.must(change("/", mode(0777)));
        assertThat(tester.run(new Command.As(ADA, file("/f")))).isInstanceOf(Reply.Stated.class);
        tester.must(change("/f", xattr("user.secret")), change("/f", mode(0600)));

        assertThat(text(page(lines, ADA, "/", 10, null))).contains("user.secret");
        assertThat(text(page(lines, BOB, "/", 10, null))).contains("\nf ").doesNotContain("user.secret");
        assertThat(text(page(lines, ADA, "/", 10, null))).contains("user.secret");
    }

    @Test
    void aKeptPage_hasACursorOfItsRevision() {
        tester.must(directory("/d"), file("/d/a"), file("/d/b"), file("/d/c"));
        page(lines, null, "/d", 2, null);
        tester.must(file("/other"));

        Reply.EncodedPage page = (Reply.EncodedPage) page(lines, null, "/d", 2, null);
        tester.must(delete("/d/c"));
        Reply.EncodedPage rest = (Reply.EncodedPage) page(lines, null, "/d", 2, page.cursor());

        assertThat(lines.encoders).isEqualTo(2);
        assertThat(rest.revision()).isEqualTo(page.revision()).isEqualTo(tester.namespace.revision() - 1);
        assertThat(text(rest)).contains("\nc ");
    }

    @Test
    void aLoadedSnapshot_hasItsOwnPages() throws IOException {
        tester.must(directory("/d"), file("/d/old"));
        byte[] snapshot = tester.snapshot();
        tester.must(delete("/d/old"), file("/d/new"));
        assertThat(page("/d")).contains("\nnew ");

        tester.load(snapshot);
        assertThat(page("/d")).contains("\nold ");
        tester.must(file("/x"), file("/y"), file("/z"));
        assertThat(page("/d")).contains("\nold ");
    }

    @Test
    void neighboursWithSimilarOwners_keepTheirOwn() {
        List<String> owners = List.of("ada", "ada", "adb", "ad", "adaa", "Ã©", "é", "é", "ab");
        tester.must(directory("/d"));
        for (int i = 0; i < owners.size(); i++) {
            Attributes owned = new Attributes(null, owners.get(i), owners.get(i), null, null, null, Map.of(), null);
            tester.must(file("/d/" + i), change("/d/" + i, owned));
        }

        Reply.Listed page = (Reply.Listed) tester.ask(new Query.GetPage(path("/d"), 10, null, null));
        assertThat(page.entries()).extracting(entry -> entry.stat().owner()).isEqualTo(owners);
        assertThat(page.entries()).extracting(entry -> entry.stat().group()).isEqualTo(owners);
    }

    @Test
    void pages_takeBoundedRoom() {
        ListingCache pages = new ListingCache(10_000);
        for (long directory = 2; directory < 100; directory++) {
            read(pages, directory);
            read(pages, directory);
        }

        assertThat(has(pages, 91)).isFalse();
        assertThat(has(pages, 92)).isTrue();
    }

    @Test
    void walksThroughManyDirectories_displaceNoPage() {
        ListingCache pages = new ListingCache(10_000);
        for (int walk = 0; walk < 2; walk++) {
            for (long directory = 2; directory < 100; directory++) {
                read(pages, directory);
            }
        }

        assertThat(has(pages, 2)).isTrue();
        assertThat(has(pages, 99)).isFalse();
    }

    private void read(ListingCache pages, long directory) {
        ListingCache.EncodedEntries page = new ListingCache.EncodedEntries(new byte[900], null);
        pages.put(tester.namespace.state(), new ListingCache.Key(directory, 10, lines), page, new long[0]);
    }

    private boolean has(ListingCache pages, long directory) {
        return pages.at(tester.namespace.state(), new ListingCache.Key(directory, 10, lines)) != null;
    }

    @Test
    void aPageOfALargeRestore_isNotKept() {
        tester.must(directory("/d"), directory("/d/e"));
        for (int i = 0; i <= Limits.DEFAULT.batchItemsMax(); i++) {
            tester.must(file("/d/e/" + i));
        }
        tester.must(Tester.take("/", "s"), Tester.deleteAll("/d/e"));
        page("/d");

        tester.must(RollbackTest.back("/", "s", "kept"));

        assertThat(page("/d")).contains("\ne ");
        tester.reclaim();
        page("/d");
    }
}
