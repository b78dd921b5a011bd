package io.metroon.namespace.object;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.hardLink;
import static io.metroon.namespace.machine.Tester.link;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.quota;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.machine.Tester.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.restore.RestoreTest;
import io.metroon.namespace.restore.RollbackTest;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.Principal;
import io.metroon.namespace.version.KnownTops;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Objects over the tree. To repeat one seed: {@code -Dnamespace.seed=N}. */
@Tag(Effort.SCALED)
class ObjectsTest {
    private static final FilePath BUCKET = path("/b");

    /** Characters on both sides of the slash. */
    private static final String LETTERS = "a!-.0\u00ff";

    private final Tester tester = new Tester();

    @BeforeEach
    void makeBucket() {
        tester.must(directory("/b"));
    }

    private static Command put(ObjectKey key, String text, String upload) {
        return new Command.OnObjects(new ObjectChange.Put(
                key,
                bytes(text),
                null,
                List.of(),
                new ObjectInfo("tag" + text, "", upload, 0, Map.of("h", text, "x-amz-meta-md5", text)),
                ObjectMatch.NONE));
    }

    private static Command put(String key, String text) {
        return put(ObjectKey.of(BUCKET, key), text, "");
    }

    private static Command remove(String key) {
        return new Command.OnObjects(new ObjectChange.Delete(ObjectKey.of(BUCKET, key), ObjectMatch.NONE));
    }

    private static Command begin(String key, long drawn) {
        return new Command.OnObjects(new ObjectChange.Begin(
                ObjectKey.of(BUCKET, key), HexFormat.of().toHexDigits(drawn).repeat(2), Map.of()));
    }

    private static Query get(String key) {
        return new Query.OnObjects(new ObjectQuery.Get(ObjectKey.of(BUCKET, key), true));
    }

    private List<String> list(String prefix, boolean delimited, String first, int limit) {
        List<String> keys = new ArrayList<>();
        for (String after = first; after != null; ) {
            Reply.ObjectPage page = (Reply.ObjectPage)
                    tester.ask(new Query.OnObjects(new ObjectQuery.Keys(BUCKET, prefix, delimited, after, limit)));
            assertThat(page.entries()).hasSizeBetween(page.next() != null ? limit : keys.isEmpty() ? 0 : 1, limit);
            page.entries().forEach(entry -> keys.add(entry.key()));
            after = page.next();
        }
        return keys;
    }

    private List<String> all() {
        return list("", false, "", 1000);
    }

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(2, 100));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void listings_equalThoseOfASortedMap_alsoInSnapshotsAndAfterRollbacks(long seed) throws IOException {
        Random random = new Random(seed);
        NavigableSet<String> model = new TreeSet<>();
        List<String> snapshotted = List.of();
        String snapshot = "first";
        tester.must(begin("upload", 1), take("/b", snapshot));
        for (int step = 0; step < 400; step++) {
            String key = randomKey(random);
            int choice = random.nextInt(100);
            if (choice < 60) {
                boolean fits =
                        model.stream().noneMatch(other -> other.startsWith(key + "/") || key.startsWith(other + "/"));
                assertThat(tester.run(put(key, "")) instanceof Reply.Stated)
                        .as(key)
                        .isEqualTo(fits);
                model.addAll(fits ? List.of(key) : List.of());
            } else if (choice < 97) {
                String doomed = Objects.requireNonNullElse(random.nextBoolean() ? model.ceiling(key) : null, key);
                tester.must(remove(doomed));
                model.remove(doomed);
            } else if (choice < 99) {
                snapshot = "s" + step;
                tester.must(take("/b", snapshot));
                snapshotted = List.copyOf(model);
            } else {
                tester.must(new Command.Snapshot(
                        new SnapshotChange.Rollback(BUCKET, Name.of(snapshot), Name.of("kept" + step))));
                model = new TreeSet<>(snapshotted);
            }
            compare(random, model, "");
            compare(random, snapshotted, ".snapshot/" + snapshot + "/");
        }
        model.forEach(key -> tester.must(remove(key)));
        assertThat(list("", true, "", 10)).isEmpty();
        new Tester().load(tester.snapshot());
    }

    private static String randomKey(Random random) {
        StringBuilder key = new StringBuilder("a");
        for (int left = random.nextInt(6); left > 0; left--) {
            key.append(random.nextInt(3) == 0 ? "/a" : LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return key.append(random.nextInt(6) == 0 ? "/" : "").toString();
    }

    private void compare(Random random, Collection<String> model, String top) {
        String some = randomKey(random) + "//";
        String prefix = some.substring(0, random.nextInt(Math.min(5, some.length() + 1)));
        String after = random.nextBoolean() ? "" : randomKey(random);
        boolean delimited = random.nextBoolean();
        List<String> expected = model.stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> delimited && key.indexOf('/', prefix.length()) >= 0
                        ? key.substring(0, key.indexOf('/', prefix.length()) + 1)
                        : key)
                .filter(key -> key.compareTo(after) > 0)
                .distinct()
                .map(top::concat)
                .toList();
        assertThat(list(top + prefix, delimited, top + after, 1 + random.nextInt(9)))
                .as("%s after %s, %s", prefix, after, delimited)
                .isEqualTo(expected);
    }

    @Test
    @Tag("budgets")
    @Tag("full")
    void aPage_readsTheSameRows_inABucketOfAHundredTimesTheSize() {
        int large = Effort.of(5_000, 1_000_000);
        fill(0, large / 100);
        List<Long> small = List.of(rowsOfAPage(true), rowsOfAPage(false));
        fill(large / 100, large);
        assertThat(List.of(rowsOfAPage(true), rowsOfAPage(false)))
                .isEqualTo(small)
                .allMatch(rows -> rows > 20 && rows < 200);
    }

    /** The first keys are in the middle of the later ones. */
    private void fill(int from, int to) {
        for (int at = from; at < to; at += 500) {
            tester.must(new Command.Batch(IntStream.range(at, Math.min(to, at + 500))
                    .mapToObj(i -> new Command.Keyed(
                            (Operation)
                                    put((from == 0 ? "m" : i % 2 == 0 ? "a" : "z") + i + (i % 10 == 0 ? "/x" : ""), ""),
                            null))
                    .toList()));
        }
    }

    private long rowsOfAPage(boolean delimited) {
        AtomicLong rows = new AtomicLong();
        View stored = tester.namespace.state().view();
        View counting = new View() {
            @Override
            public byte @Nullable [] get(Table table, byte[] key) {
                rows.incrementAndGet();
                return stored.get(table, key);
            }

            @Override
            public Iterator<Row> scan(Table table, byte[] from) {
                return stored.scan(table, from, 0).stream()
                        .peek(row -> rows.incrementAndGet())
                        .iterator();
            }
        };
        new ObjectReader(
                        new VisibleTree(counting, counting, Overlay.NONE, Limits.DEFAULT, Principal.SYSTEM),
                        FeatureLevel.NEWEST,
                        KnownTops.UNKNOWN)
                .answer(new ObjectQuery.Keys(BUCKET, "", delimited, "m1", 20));
        return rows.get();
    }

    @Test
    void aPut_makesANewFileWithTheOldRights_andAnyOtherWriteVoidsItsTag() {
        tester.must(put("f", "old"), chmod("/b/f", 04600), hardLink("/b/f", "/other"));
        Stat made = tester.must(put("f", "new"));
        assertThat(tester.read("/other")).isEqualTo("old");
        assertThat(made.mode()).isEqualTo(0600);
        assertThat(ObjectInfo.of(tester.must(chmod("/b/f", 0640))).etag()).isEqualTo("tagnew");

        tester.must(take("/b", "s"));
        ObjectInfo written = ObjectInfo.of(tester.must(write("/b/f", 0, "N")));
        assertThat(written.etag())
                .endsWith("-1")
                .isNotEqualTo(ObjectInfo.of(tester.must(write("/b/f", 0, "M"))).etag());
        assertThat(written.headers()).isEqualTo(Map.of("h", "new"));
        tester.must(new Command.Snapshot(new SnapshotChange.Rollback(BUCKET, Name.of("s"), Name.of("kept"))));
        assertThat(ObjectInfo.of(((Reply.Content) tester.ask(get("f"))).stat()).headers())
                .containsEntry("x-amz-meta-md5", "new");
    }

    @Test
    void symlinks_areNeitherListedNorFollowedNorReplaced() {
        tester.must(
                directory("/outside"),
                content("/outside/f", "secret"),
                link("/b/d", "/outside"),
                link("/b/f", "/outside/f"));
        assertThat(all()).isEmpty();
        assertThat(list("d/", true, "", 10)).isEmpty();
        for (String key : List.of("f", "d/f", "d/", "d/new/f")) {
            tester.refused(get(key));
            tester.refused(put(key, ""));
            tester.must(remove(key));
        }
        assertThat(tester.read("/b/d/f") + tester.read("/b/f")).isEqualTo("secretsecret");
    }

    @Test
    void aParentThatHasGotAPurpose_outlastsItsLastObject() {
        List<String> kept = List.of("closed", "limited", "made", "scoped", "snapshotted");
        tester.must(directory("/b/made"));
        kept.forEach(name -> tester.must(put(name + "/deep/f", "")));
        tester.must(chmod("/b/closed", 0700), quota("/b/limited", 10, 10), take("/b/snapshotted", "s"));
        tester.run(new Command.Account(new AccountChange.PutUser("root", true, List.of(), new byte[1])));
        tester.run(by(
                "root",
                new Command.Account(new AccountChange.CreateToken(new byte[32], path("/b/scoped"), false, 0, ""))));
        kept.forEach(name ->
                assertThat(tester.run(by("root", remove(name + "/deep/f")))).isInstanceOf(Reply.Done.class));

        Query keys = new Query.As(
                new Caller("root", List.of()), new Query.OnObjects(new ObjectQuery.Keys(BUCKET, "", false, "", 10)));
        assertThat(((Reply.ObjectPage) tester.ask(keys)).entries()).isEmpty();
        for (String name : kept) {
            tester.must(by("root", put(name + "/", "")), by("root", remove(name + "/")));
            assertThat(tester.run(by("root", directory("/b/" + name)))).as(name).isInstanceOf(Refusal.class);
            assertThat(tester.run(by("root", put(name, ""))) instanceof Reply.Stated)
                    .as(name)
                    .isEqualTo(name.equals("made"));
        }
    }

    @Test
    void aDirectoryThatOthersHaveUsed_isHidden_untilItGetsAnEntry() {
        List.of("alone/d/", "alone/d/f", "old/f", "used/d/f", "written/f").forEach(key -> tester.must(put(key, "")));
        tester.must(
                rename("/b/old", "/b/renamed", Command.RenameMode.NOREPLACE),
                content("/b/used/d/g", ""),
                Tester.delete("/b/used/d/g"),
                write("/b/written/f", 0, "x"),
                directory("/b/empty"));
        all().forEach(key -> tester.must(remove(key)));
        assertThat(tester.names("/b")).containsExactly("empty", "renamed", "used", "written");
        assertThat(list("", true, "", 10)).isEmpty();
        assertThat(all()).isEmpty();

        Command removeBucket = new Command.OnObjects(new ObjectChange.DeleteBucket(BUCKET));
        for (Command entry :
                List.of(content("/b/used/d/new", ""), directory("/b/used/d/new"), link("/b/used/d/new", "target"))) {
            tester.must(entry);
            assertThat(tester.refused(removeBucket).code()).isEqualTo(ErrorCode.ENOTEMPTY);
            assertThat(tester.refused(put("used", "")).code()).isEqualTo(ErrorCode.EISDIR);
            tester.must(Tester.delete("/b/used/d/new"));
            assertThat(list("", true, "", 10)).containsExactly("used/");
            tester.must(remove("used/d/"));
        }
        tester.must(removeBucket);
    }

    @Test
    void theAclPrivate_closesAFileOnlyWhereNobodyHasChosenItsReaders() {
        Map.of(0755, 0600, 02755, 0640, 0750, 0644)
                .forEach((ofBucket, ofFile) -> assertThat(tester.must(
                                        chmod("/b", ofBucket),
                                        by(
                                                "root",
                                                new Command.OnObjects(new ObjectChange.Put(
                                                        ObjectKey.of(BUCKET, "f" + ofBucket),
                                                        new byte[0],
                                                        null,
                                                        List.of(),
                                                        ObjectInfo.NONE.with(ObjectAcl.PRIVATE.asHeaders()),
                                                        ObjectMatch.NONE))))
                                .mode())
                        .isEqualTo(ofFile));
    }

    @Test
    void anOverwrite_givesTheRightsOfTheOldGroupToNoOther() {
        assertThat(tester.must(chmod("/b", 0777), by("ada", put("f", "")), chmod("/b/f", 0660), by("bob", put("f", "")))
                        .mode())
                .isEqualTo(0600);
    }

    @Test
    void anExpiry_isRefused_ifTheObjectOrTheRulesHaveChanged() {
        Command setRules = new Command.OnObjects(
                new ObjectChange.Configure(BUCKET, ObjectSetting.Kind.LIFECYCLE, ObjectSetting.Value.of(new byte[1])));
        Command unrelated = put("g", "");
        for (Command meanwhile : List.of(
                put("f", "old"),
                write("/b/f", 0, "o"),
                rename("/b/g", "/b/f", Command.RenameMode.REPLACE),
                setRules,
                unrelated)) {
            Stat listed = tester.must(unrelated, put("f", "old"));
            tester.must(setRules);
            long revision = tester.namespace.revision();
            tester.must(meanwhile);
            tester.run(new Command.OnObjects(
                    new ObjectChange.Expire(ObjectKey.of(BUCKET, "f"), revision, revision, listed.mtimeNanos())));
            assertThat(all().contains("f")).isEqualTo(!meanwhile.equals(unrelated));
        }
    }

    @Test
    void aClosedDirectory_refusesAListing_insteadOfLookingEmpty() {
        tester.must(put("closed/f", ""), chmod("/b/closed", 0700));
        Query keys = new Query.OnObjects(new ObjectQuery.Keys(BUCKET, "", false, "", 10));
        assertThat(tester.refused(new Query.As(new Caller("ada", List.of()), keys))
                        .path())
                .isEqualTo(path("/b/closed"));
    }

    @Test
    void anUpload_isWhereItsUserMayWrite_andNeedsItsQuotaOnce() {
        tester.must(
                directory("/b/ada"),
                chmod("/b/ada", 0777),
                quota("/b/ada", 10, 6),
                new Command.SetQuota(new Quota.Owner(false, "ada"), new Quota(10, 6)));
        assertThat(tester.refused(by("ada", begin("f", 1))).code()).isEqualTo(ErrorCode.EACCES);
        FilePath upload = tester.must(by("ada", begin("ada/d/f", 1))).path();
        assertThat(upload.parent()).isEqualTo(path("/b/ada"));

        tester.must(by("ada", put(ObjectKey.of(upload, "00001"), "12345", "")));
        assertThat(tester.refused(by("ada", put(ObjectKey.of(upload, "00002"), "67", "")))
                        .code())
                .isEqualTo(ErrorCode.EDQUOT);
        tester.must(by("ada", put(ObjectKey.of(BUCKET, "ada/d/f"), "12345", ObjectKey.uploadId(1, upload))));
        assertThat(tester.names("/b/ada")).containsExactly("d");
        assertThat(tester.bytesIn(Table.MULTIPART)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_000})
    void aRestoredUpload_expires_unlessTheUpgradeIsHeld(int changesAtOnce) {
        for (int level : List.of(Feature.RETURNED_UPLOADS.level() - 1, FeatureLevel.NEWEST)) {
            Tester own =
                    new Tester(NamespaceStore.inMemory(), new Limits(64, 400, 32, 5, changesAtOnce, 50, 20_000), level);
            FilePath upload = own.must(directory("/b"), begin("f", 1)).path();
            own.must(put(ObjectKey.of(upload, "00001"), "part", ""), take("/b", "s"));
            own.must(new Command.OnObjects(new ObjectChange.Abort(upload)), RollbackTest.back("/b", "s", "kept"));
            own.pass(Uploads.LIFE_MILLIS - 1);
            assertThat(own.names("/b")).hasSize(1);
            own.pass(1);
            assertThat(own.names("/b")).hasSize(Feature.RETURNED_UPLOADS.isIn(level) ? 0 : 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"undeleted", "undeleted with its bucket", "moved back", "copied"})
    void anUploadThatReturnsAfterItsTime_expires(String how) {
        String upload = tester.must(begin("f", 1)).path().toString();
        tester.must(put(ObjectKey.of(path(upload), "00001"), "part", ""), take("/", "s"));
        tester.pass(Uploads.LIFE_MILLIS - 1);
        String gone = how.endsWith("bucket") ? "/b" : upload;
        tester.must(
                how.startsWith("undeleted")
                        ? Tester.deleteAll(gone)
                        : rename(upload, "/rescued", Command.RenameMode.NOREPLACE));
        tester.pass(2);
        tester.must(
                how.startsWith("undeleted")
                        ? Tester.undelete(gone, gone)
                        : how.equals("copied")
                                ? RestoreTest.restore("/.snapshot/s" + upload, null)
                                : RollbackTest.back("/", "s", "kept"));
        assertThat(tester.names("/b")).hasSize(1);
        tester.pass(Duration.ofHours(1).toMillis());
        assertThat(tester.names("/b")).isEmpty();
    }

    @Test
    void uploads_expirePastTheTrash_unlessSomebodyHasRenamedThem() {
        List<FilePath> uploads = LongStream.range(0, 3)
                .mapToObj(i -> tester.must(begin("f", i)).path())
                .toList();
        uploads.forEach(upload -> tester.must(put(ObjectKey.of(upload, "00001"), "part", "")));
        tester.must(
                rename(uploads.get(0).toString(), "/b/rescued", Command.RenameMode.NOREPLACE),
                take(uploads.get(1).toString(), "s"),
                rename("/b", "/c", Command.RenameMode.NOREPLACE));
        tester.pass(Uploads.LIFE_MILLIS - 1);
        assertThat(tester.names("/c")).hasSize(3);
        tester.pass(1);
        assertThat(tester.names("/c")).containsExactly(uploads.get(1).name().toString(), "rescued");
        assertThat(((Reply.Trash) tester.ask(new Query.GetTrash(0))).items()).isEmpty();
    }
}
