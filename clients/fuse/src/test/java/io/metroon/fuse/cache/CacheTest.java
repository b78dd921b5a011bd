package io.metroon.fuse.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.Attributes;
import io.metroon.client.Change;
import io.metroon.client.Change.Kind;
import io.metroon.client.Entry;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Cache.Found;
import io.metroon.fuse.cache.Cache.Listed;
import io.metroon.fuse.cache.Cache.Ticket;
import io.metroon.fuse.host.Clock;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.SharedState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers and events in the orders that a real mount meets only by chance. */
class CacheTest {
    private static final Octets A = Octets.of("a");
    private static final Octets B = Octets.of("b");
    private static final int BYTES_MAX = 100_000;

    private final List<String> dropped = new ArrayList<>();
    private final List<Octets> goneNames = new ArrayList<>();
    private final Cache cache = new Cache(
            MetroonPath.of("/m"),
            directory(1),
            10,
            BYTES_MAX,
            stat -> stat.mode() != 0700,
            new Cache.Outdated() {
                @Override
                public void attributes(Node node) {
                    dropped.add("attributes " + node.inode);
                }

                @Override
                public void content(Node node) {
                    dropped.add("content " + node.inode);
                }

                @Override
                public void name(Node node, NodeRecords.Name name, boolean gone) {
                    dropped.add("name " + name.name());
                    if (gone) {
                        goneNames.add(name.name());
                    }
                }

                @Override
                public void contentUnlessOwn(Node node, Stat written) {}

                @Override
                public void setBack(Node node, Stat restored) {}

                @Override
                public void moved(Node directory) {}

                @Override
                public void everything() {
                    dropped.add("everything");
                }

                @Override
                public void resumed() {}

                @Override
                public void crowded() {
                    crowded = true;
                }
            },
            Clock.SYSTEM,
            SharedState.NONE);
    private final Node root = cache.node(Operations.ROOT);
    private long revision = 10;
    private boolean crowded;

    private static Stat stat(long inode, EntryType type, long version, int nlink) {
        Instant time = Instant.ofEpochSecond(version);
        return new Stat(
                MetroonPath.ROOT,
                inode,
                type,
                0,
                0755,
                "u",
                "g",
                time,
                time,
                time,
                version,
                version,
                nlink,
                false,
                null,
                Map.of(),
                null);
    }

    private static Stat directory(long inode) {
        return directory(inode, 1);
    }

    private static Stat directory(long inode, long version) {
        return stat(inode, EntryType.DIRECTORY, version, 2);
    }

    private static Stat file(long inode, long version) {
        return stat(inode, EntryType.FILE, version, 1);
    }

    private void tell(Kind kind, @Nullable String from, @Nullable String to, long parent, Stat stat) {
        cache.told(
                ++revision,
                List.of(new Change(
                        kind,
                        from == null ? null : MetroonPath.of(from),
                        to == null ? null : MetroonPath.of(to),
                        parent,
                        stat,
                        false)));
    }

    private Node made(Octets name, long inode) {
        return cache.created(root, name, directory(inode, revision + 1), cache.ticket())
                .node();
    }

    @Test
    void echoesOfOwnChanges_dropNothing_howeverLateTheyCome() {
        Node directory = made(A, 2);
        Node file = cache.created(directory, A, file(3, 12), cache.ticket()).node();
        cache.renamed(
                directory,
                A,
                directory,
                B,
                false,
                renamed(file, 13),
                cache.ticket().changedAt(13));
        cache.renamed(
                root, A, root, B, false, renamed(directory, 14), cache.ticket().changedAt(14));

        tell(Kind.CREATED, null, "/m/a", 1, directory(2, 11));
        tell(Kind.CREATED, null, "/m/a/a", 2, file(3, 12));
        tell(Kind.MOVED, "/m/a/a", "/m/a/b", 2, file(3, 13));
        tell(Kind.MOVED, "/m/a", "/m/b", 1, directory(2, 14));

        assertThat(dropped).isEmpty();
        assertThat(cache.lacks(directory, A)).isTrue();
        assertThat(cache.find(directory, B)).isNotNull();
        assertThat(cache.path(directory)).hasToString("/m/b");
        assertThat(root.stat.nlink()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"2,1,0755,", "3,1,0755,attributes 2", "2,1,04755,attributes 2", "2,2,0755,content 2"})
    void anOwnHardLink_dropsOnlyWhatAnotherClientHasChanged(
            int links, long contentVersion, int mode, @Nullable String expected) {
        Stat old = cache.created(root, A, file(2, 1), cache.ticket()).stat();
        Stat linked = new Stat(
                old.path(),
                2,
                old.type(),
                0,
                mode,
                old.owner(),
                old.group(),
                old.atime(),
                old.mtime(),
                Instant.ofEpochSecond(3),
                3,
                contentVersion,
                links,
                false,
                null,
                Map.of(),
                null);

        Found found = cache.created(root, B, linked, cache.ticket());

        assertThat(found.stat().nlink()).isEqualTo(links);
        assertThat(dropped).isEqualTo(expected == null ? List.of() : List.of(expected));
    }

    @ParameterizedTest
    @CsvSource({"rename, false", "rename, true", "unlink, false", "unlink, true"})
    void anAnswerThatTheKernelDoesNotGet_dropsItsAttributes_ifItShowsAnotherClientsWrite(String call, boolean written) {
        Stat linked = stat(2, EntryType.FILE, 1, 2);
        cache.found(root, A, linked, cache.ticket());
        cache.found(root, B, linked, cache.ticket());
        Stat after = changed(linked, 3, written ? 2 : 1, call.equals("rename") ? 2 : 1);

        if (call.equals("rename")) {
            cache.renamed(
                    root, A, root, Octets.of("c"), false, after, cache.ticket().changedAt(3));
        } else {
            cache.removed(root, A, null, after, cache.ticket().changedAt(3));
        }

        assertThat(dropped).isEqualTo(written ? List.of("attributes 2") : List.of());
    }

    private static Stat renamed(Node node, long version) {
        return changed(node.stat, version, node.stat.contentVersion(), node.stat.nlink());
    }

    /** With the times of access and modification of before. */
    private static Stat changed(Stat old, long version, long contentVersion, int links) {
        return new Stat(
                old.path(),
                old.inode(),
                old.type(),
                old.size(),
                old.mode(),
                old.owner(),
                old.group(),
                old.atime(),
                old.mtime(),
                Instant.ofEpochSecond(version),
                version,
                contentVersion,
                links,
                false,
                null,
                Map.of(),
                null);
    }

    @Test
    void equalRenamesOfABusyDirectory_areAllKnownAsEchoes() {
        Node directory = made(A, 2);
        tell(Kind.CREATED, null, "/m/a", 1, directory(2, 11));
        for (int i = 0; i < 3; i++) {
            Ticket ticket = cache.ticket();
            cache.created(directory, Octets.of("f" + i), file(3 + i, 1), cache.ticket());
            cache.renamed(
                    root,
                    i == 1 ? B : A,
                    root,
                    i == 1 ? A : B,
                    false,
                    renamed(directory, 12 + i),
                    ticket.changedAt(12 + i));
        }

        for (int i = 0; i < 3; i++) {
            tell(Kind.MOVED, i == 1 ? "/m/b" : "/m/a", i == 1 ? "/m/a" : "/m/b", 1, directory(2, 12 + i));
            assertThat(cache.path(directory)).hasToString("/m/b");
        }
        assertThat(dropped).isEmpty();
    }

    @Test
    void anAnswerThatAnEventHasOvertaken_isNotTrusted() {
        Ticket ticket = cache.ticket();
        tell(Kind.UPDATED, "/m/a", "/m/a", 1, file(2, 2));

        Found found = cache.found(root, A, file(2, 1), ticket);

        assertThat(found.fresh() || found.trusted()).isFalse();
        assertThat(cache.find(root, A)).isNull();
        assertThat(cache.found(root, A, file(2, 2), cache.ticket()).fresh()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFileInTheAnswerToARemoval_isFresh_unlessTheFeedHadAGapMeanwhile(boolean gap) {
        Node file = cache.created(root, A, file(2, 1), cache.ticket()).node();
        cache.created(root, B, stat(2, EntryType.FILE, 2, 2), cache.ticket());
        Ticket ticket = cache.ticket();
        if (gap) {
            cache.dropAll();
        }

        cache.removed(root, A, null, file(2, 3), ticket);

        assertThat(cache.isFresh(file)).isEqualTo(!gap);
    }

    @Test
    void anAnswerOfANodeThatLagsBehindTheFeed_isNotTrusted() {
        assertThat(cache.found(root, A, file(2, 1), cache.ticket().answeredAt(9))
                        .trusted())
                .isFalse();
    }

    @Test
    void aChangeThatIsReadBeforeItsEvent_stillDropsTheKernelsPages() {
        Node node = cache.found(root, A, file(2, 1), cache.ticket()).node();

        cache.read(node, file(2, 2), cache.ticket());
        tell(Kind.UPDATED, "/m/a", "/m/a", 1, file(2, 2));

        assertThat(dropped).containsExactly("content 2");
    }

    @Test
    void aListingThatAChangeHasOvertaken_isNotComplete() {
        Listed overtaken = new Listed(1, cache.ticket());
        tell(Kind.CREATED, null, "/m/b", 1, file(3, 1));
        cache.listed(root, overtaken, List.of(new Entry(A, file(2, 1))), 10, true);
        assertThat(cache.lacks(root, B)).isFalse();

        cache.listed(root, new Listed(1, cache.ticket()), List.of(new Entry(B, file(3, 1))), revision, true);
        assertThat(cache.lacks(root, Octets.of("c"))).isTrue();
        assertThat(cache.find(root, A)).isNull();
    }

    /** The feed is silent about what happens there meanwhile. */
    @Test
    void aDirectoryThatWasClosedForAMoment_isNotComplete_alsoIfItsNewerModeWasReadFirst() {
        Node directory = made(A, 2);
        tell(Kind.CREATED, null, "/m/a", 1, directory(2, 11));
        cache.read(directory, directory(2, 14), cache.ticket());
        assertThat(cache.lacks(directory, B)).isTrue();

        Stat closed = Stats.changed(directory(2, 12), Attributes.NONE.mode(0700), 0, Instant.EPOCH);
        tell(Kind.UPDATED, "/m/a", "/m/a", 1, closed);

        assertThat(cache.lacks(directory, B)).isFalse();
    }

    @Test
    void aListingFromWithinAGap_isNotComplete() {
        cache.dropAll();
        cache.listed(root, new Listed(1, cache.ticket()), List.of(), 15, true);

        cache.passGap(20);

        assertThat(cache.lacks(root, B)).isFalse();
    }

    @Test
    void theRemovalOfALink_afterTheMountHasSwappedItsDirectory_leavesNeitherComplete() {
        Node first = made(A, 2);
        Node second = made(B, 3);
        cache.created(first, A, file(4, 13), cache.ticket());
        cache.created(second, A, stat(4, EntryType.FILE, 14, 2), cache.ticket());
        cache.renamed(root, A, root, B, true, directory(2, 16), cache.ticket());

        tell(Kind.DELETED, "/m/a/a", null, 0, stat(4, EntryType.FILE, 14, 2));

        assertThat(cache.isComplete(first)).isFalse();
    }

    @Test
    void changesElsewhere_leaveAListingComplete() {
        Listed listing = new Listed(1, cache.ticket());
        LongStream.range(100_000, 105_000)
                .forEach(inode -> tell(Kind.CREATED, null, "/m/far/" + inode, 99_999, file(inode, 1)));

        cache.listed(
                root,
                listing,
                LongStream.range(2, 50)
                        .mapToObj(inode -> new Entry(Octets.of("f" + inode), file(inode, 1)))
                        .toList(),
                revision,
                true);

        assertThat(cache.lacks(root, B)).isTrue();
    }

    @Test
    void aChange_isRemembered_howeverManyFollow() {
        RecentChanges recent = new RecentChanges();
        long before = recent.now();

        LongStream.range(0, 200_000).forEach(recent::note);

        assertThat(LongStream.range(0, 200_000).filter(inode -> !recent.hasChanged(inode, before)))
                .isEmpty();
    }

    @Test
    void attributesThatGrow_startAnEviction() {
        Node file = cache.created(root, A, file(2, 1), cache.ticket()).node();
        Attributes large = Attributes.NONE.xattr("user.a", Octets.of(new byte[BYTES_MAX]));
        assertThat(crowded).isFalse();

        cache.learn(file, Stats.changed(file(2, 2), large, 0, Instant.EPOCH), cache.ticket());

        assertThat(crowded).isTrue();
    }

    @Test
    void aNewDirectoryThatAnotherClientHasFilledFirst_isNotComplete() {
        Ticket ticket = cache.ticket();
        tell(Kind.CREATED, null, "/m/a/b", 2, file(3, 1));

        assertThat(cache.lacks(cache.created(root, A, directory(2), ticket).node(), B))
                .isFalse();
    }

    @Test
    void aNode_isFollowedIntoDirectoriesThatAreNotKnown() {
        Node node = cache.found(root, A, file(2, 1), cache.ticket()).node();

        tell(Kind.MOVED, "/m/a", "/m/x/y/a", 8, file(2, 2));
        tell(Kind.MOVED, "/m/x", "/m/z", 1, directory(7));

        assertThat(cache.path(node)).hasToString("/m/z/y/a");
        assertThat(dropped).contains("name a");
        tell(Kind.DELETED, "/m/z", null, 0, directory(7));
        assertThat(cache.isGone(node)).isTrue();
    }

    @Test
    void aRemovalBelowADirectoryThatWasFollowedSo_outdatesItsParent() {
        Node moved = cache.found(root, A, directory(2), cache.ticket()).node();
        cache.found(moved, B, directory(3), cache.ticket());

        tell(Kind.MOVED, "/m/a", "/m/x/y/a", 8, directory(2, 2));
        tell(Kind.DELETED, "/m/x/y/a/b/f", null, 0, file(4, 1));

        assertThat(dropped).contains("attributes 3");
    }

    @Test
    void anAnswerThatAMoveHasOvertaken_doesNotBringTheOldPathBack() {
        Node moved = cache.found(root, A, directory(2), cache.ticket()).node();
        Ticket before = cache.ticket();

        tell(Kind.MOVED, "/m/a", "/m/b", 1, directory(2, 2));
        cache.found(root, A, directory(2), before);

        assertThat(cache.path(moved)).hasToString("/m/b");
    }

    /** The kernel detaches the mounts below a name that is gone. */
    @Test
    void aDirectoryThatIsRolledBack_isNotGone() {
        cache.found(root, A, directory(2), cache.ticket());
        cache.found(root, B, directory(3), cache.ticket());
        MetroonPath path = MetroonPath.of("/m/a");

        cache.told(
                ++revision,
                List.of(
                        new Change(Kind.DELETED, MetroonPath.of("/m/b"), null, 0, directory(3), false),
                        new Change(Kind.DELETED, path, null, 0, directory(2, 11), false),
                        new Change(Kind.MOVED, null, path, 1, directory(2, 11), false)));

        assertThat(dropped).contains("name a");
        assertThat(goneNames).containsExactly(B);
    }

    @Test
    void whileTheFeedIsBroken_nothingIsTrusted() {
        Node directory = made(A, 2);

        cache.following(false);
        Ticket during = cache.ticket();

        assertThat(dropped).containsExactly("everything");
        assertThat(cache.lacks(directory, A)).isFalse();
        assertThat(cache.found(root, A, directory(2), during).trusted()).isFalse();
        cache.following(true);
        assertThat(cache.found(root, A, directory(2), during).trusted()).isFalse();
        assertThat(cache.found(root, A, directory(2), cache.ticket()).trusted()).isTrue();
    }

    @Test
    void aLargeDirectory_doesNotFillTheTable_andTheKernelIsAskedToForget() {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            entries.add(new Entry(Octets.of("f" + i), file(100 + i, 1)));
        }
        long empty = cache.bytes();

        assertThat(cache.listed(root, new Listed(1, cache.ticket()), entries, revision, true))
                .hasSize(1_000);
        assertThat(cache.bytes()).isBetween((long) BYTES_MAX, BYTES_MAX * 13L / 10);
        assertThat(cache.lacks(root, Octets.of("f999"))).isFalse();

        Node used =
                cache.found(root, Octets.of("f0"), file(100, 1), cache.ticket()).node();
        assertThat(cache.evict()).containsExactly(used);
        cache.forget(used.id, 1);
        assertThat(cache.bytes()).isEqualTo(empty);
    }
}
