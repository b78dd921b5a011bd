package io.metroon.namespace.version;

import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectLock;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.version.FileVersion;
import io.metroon.namespace.model.version.VersionChange;
import io.metroon.namespace.model.version.VersionLock;
import io.metroon.namespace.model.version.VersionQuery;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.model.version.VersionStep;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Inode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Shorthands for the versions of a {@link Tester}, with the rights of a user. */
public record History(Tester tester, String user) {
    static final long DAY = TimeUnit.DAYS.toMillis(1);

    public static Command turn(String path, VersionSettings.State state) {
        return new Command.OnVersions(new VersionChange.Configure(path(path), state));
    }

    public static Command on(String path) {
        return turn(path, VersionSettings.State.ENABLED);
    }

    public static Command limit(String path, long keepMillis, long keepCount) {
        return new Command.OnVersions(new VersionChange.Configure(path(path), null, keepMillis, keepCount, null, null));
    }

    public static Command lock(String path, VersionLock.Mode mode, long millis) {
        return new Command.OnVersions(new VersionChange.Configure(path(path), null, null, null, mode, millis));
    }

    /** Any change of versions at a path. A restore or purge makes one step. */
    public static Command random(Random random, String path, long nowMillis) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(nowMillis - random.nextInt(60_000));
        return switch (random.nextInt(9)) {
            case 0, 1 -> on(path);
            case 2 -> turn(path, random.nextInt(3) == 0 ? VersionSettings.State.OFF : VersionSettings.State.SUSPENDED);
            case 3 -> limit(path, 20_000L * random.nextInt(3), random.nextInt(3));
            case 4 ->
                lock(
                        path,
                        random.nextBoolean() ? VersionLock.Mode.COMPLIANCE : VersionLock.Mode.GOVERNANCE,
                        random.nextInt(3) * 30L * DAY);
            case 5, 6 ->
                new Command.OnVersions(
                        new VersionChange.Purge(path(path), nanos, VersionChange.NO_ID, true, new byte[0]));
            default ->
                new Command.OnVersions(new VersionChange.Restore(path(path), nanos, VersionChange.NO_ID, new byte[0]));
        };
    }

    /** A request of S3 that removes, unlocks, tags or copies one of the versions in a bucket. */
    Command randomOfS3(Random random, String bucket) {
        List<ObjectKey> all = new ArrayList<>(List.of(ObjectKey.of(path(bucket), "a")));
        if (tester.ask(new Query.OnObjects(
                        new ObjectQuery.Versions(new ObjectQuery.Keys(path(bucket), "", false, "", 1_000))))
                instanceof Reply.ObjectPage page) {
            page.entries().stream()
                    .filter(entry -> entry.rank() < 2)
                    .forEach(entry -> all.add(ObjectKey.of(path(bucket), entry.key())
                            .at(
                                    entry.version() == null
                                            ? ObjectKey.NULL_VERSION
                                            : entry.version().info().id())));
        }
        ObjectKey key = all.get(random.nextInt(all.size()));
        return new Command.OnObjects(
                switch (random.nextInt(7)) {
                    case 0 -> new ObjectChange.Lock(key, new ObjectLock(VersionLock.Mode.GOVERNANCE, 0L, false), true);
                    case 1 -> new ObjectChange.Label(key, Map.of(ObjectInfo.TAGS, "a=b"));
                    case 2 -> new ObjectChange.Copy(all.get(0), key, ObjectMatch.NONE, null, ObjectMatch.NONE);
                    default -> new ObjectChange.Delete(key, ObjectMatch.NONE, true);
                });
    }

    /** The inodes of all old versions. */
    public static Stream<Inode> oldInodes(View view) {
        return view.scan(Table.VERSION.tagged(VersionKey.OLD), 1).stream()
                .map(row -> OldVersion.decode(row).inode());
    }

    /** The time now, after which a second passes. */
    public long moment() {
        tester.stampMillis += 1_000;
        return TimeUnit.MILLISECONDS.toNanos(tester.stampMillis - 1_000);
    }

    Reply ask(VersionQuery query) {
        return tester.ask(new Query.As(new Caller(user, List.of()), new Query.OnVersions(query)));
    }

    Reply.VersionStatus status(String path) {
        return (Reply.VersionStatus) ask(new VersionQuery.Status(path(path)));
    }

    public List<FileVersion> list(String path) {
        List<FileVersion> all = new ArrayList<>();
        for (byte[] cursor = {}; cursor != null; ) {
            Reply reply = ask(new VersionQuery.Page(path(path), 1 + all.size() % 50, cursor));
            assertThat(reply).isInstanceOf(Reply.VersionPage.class);
            all.addAll(((Reply.VersionPage) reply).versions());
            cursor = ((Reply.VersionPage) reply).cursor();
        }
        return all;
    }

    /** The bytes of a version, whose chunks must be in use. */
    String read(FilePath path, long id) {
        Reply reply = ask(new VersionQuery.Content(path, id));
        if (reply instanceof Reply.Chunked file) {
            byte[] bytes = new byte[(int) file.stat().size()];
            tester.copy(
                    (Reply.Extent) tester.ask(
                            new Query.GetExtent(file.number(), 0, bytes.length, tester.namespace.revision())),
                    bytes);
            return ObjectKey.text(bytes);
        }
        return reply instanceof Refusal refusal
                ? refusal.code().name()
                : ObjectKey.text(((Reply.Content) reply).bytes());
    }

    /** The contents of the versions of files, with a dash for a marker. */
    List<String> contents(String path) {
        return list(path).stream()
                .filter(one -> one.stat().type() == EntryType.FILE)
                .map(one -> one.isMarker()
                        ? "-"
                        : read(one.stat().path(), one.info().id()))
                .toList();
    }

    public VersionStep restore(String path, long atNanos) {
        return all(cursor -> new VersionChange.Restore(path(path), atNanos, VersionChange.NO_ID, cursor));
    }

    VersionStep purge(String path, boolean overrides) {
        return all(
                cursor -> new VersionChange.Purge(path(path), Long.MAX_VALUE, VersionChange.NO_ID, overrides, cursor));
    }

    private VersionStep all(Function<byte[], VersionChange> change) {
        VersionStep sum = new VersionStep(0, 0, 0, 0, true, new byte[0]);
        while (sum.cursor() != null) {
            Reply reply = tester.run(Tester.by(user, new Command.OnVersions(change.apply(sum.cursor()))));
            assertThat(reply).isInstanceOf(Reply.Stepped.class);
            VersionStep step = ((Reply.Stepped) reply).step();
            if (Arrays.equals(step.cursor(), sum.cursor())) {
                assertThat(tester.hasReclaimable())
                        .as("a step waits only for housekeeping")
                        .isTrue();
                tester.reclaim();
            }
            sum = new VersionStep(
                    sum.restored() + step.restored(),
                    sum.removed() + step.removed(),
                    sum.skipped() + step.skipped(),
                    sum.unfinished() + step.unfinished(),
                    step.complete(),
                    step.cursor());
        }
        return sum;
    }
}
