package io.metroon.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.admission.Admission;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.admission.HeapSize;
import io.metroon.gateway.facade.HiddenAttributes;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.webhdfs.WebHdfsFacade;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * After random changes, the differences between two snapshots turn a copy of one into the other, with all attributes: in
 * the format of the HTTP API, and in that of HDFS by the steps that {@code distcp -diff} and {@code -rdiff} take.
 */
@ExtendWith(VertxExtension.class)
final class SnapshotDiffTest {
    private static final List<String> NAMES = List.of("a", "b", "a.b", "c");

    @Tag(Effort.SCALED)
    @Test
    void differences_turnOneSnapshotIntoTheOther(Vertx vertx) {
        run(vertx, 0, Effort.of(3, 20, 20));
    }

    @Tag("full")
    @Test
    void differences_turnOneSnapshotIntoTheOther_withManySeeds(Vertx vertx) {
        long first = Seeds.one("namespace");
        run(vertx, first, first + 180);
    }

    @Tag("full")
    @Test
    void aReportForHadoop_needsMemoryForAllItsPages(Vertx vertx) {
        long capacity = 256 << 20;
        HeapBudget memory = new HeapBudget(capacity);
        Resource hdfs = new WebHdfsFacade(new OneNode()).resources().get(0);
        Resource limited = Resource.under(hdfs.access(), "/limited")
                .limitedBy(new Admission("requests", "test", 10, 10, memory))
                .serves(HttpMethod.GET, hdfs::answer);
        try (RunningGateway metroon = new RunningGateway(vertx, () -> List.of(limited))) {
            metroon.service.raiseLevel();
            metroon.send("PUT", "/v1/fs/d?type=directory");
            metroon.send("POST", "/v1/snapshots/d?name=s");
            for (int first = 0; first < 20_000; first += 1_000) {
                String creates = IntStream.range(first, first + 1_000)
                        .mapToObj(name -> "{\"op\":\"create\",\"path\":\"/d/" + name + "\"}")
                        .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
                metroon.sendJson("POST", "/v1/batch", creates);
            }
            Query page = new Query.GetDifferences(
                    FilePath.parse("/d"), FilePath.parse("/s").name(), null, 10_000, null);
            long pageBytes = HeapSize.withResponse(metroon.service
                    .query(page, new ReadMode.Linearizable(), Duration.ofMinutes(1))
                    .toCompletableFuture()
                    .join());
            long taken = capacity - pageBytes * 3 / 2;
            assertThat(memory.tryReserve(taken)).isTrue();
            String report = "/limited/d?op=GETSNAPSHOTDIFF&oldsnapshotname=s&snapshotname=";

            assertThat(metroon.send("GET", report, "Prefer", "wait=1").status()).isEqualTo(503);

            memory.release(taken);
            assertThat(metroon.send("GET", report)
                            .json()
                            .at("/SnapshotDiffReport/diffList")
                            .size())
                    .isEqualTo(20_001);
        }
    }

    private static void run(Vertx vertx, long first, long end) {
        try (RunningGateway metroon = new RunningGateway(vertx)) {
            metroon.service.raiseLevel();
            for (long seed = first; seed < end; seed++) {
                new Round(metroon, "/seed" + seed, new Random(seed)).run();
            }
        }
    }

    /** An entry of a tree in memory. Trees are maps by path, which is relative; that of the top is empty. */
    private record Entry(boolean directory, String attributes) {}

    /** A line of either format; a path that it lacks is empty. */
    private record Line(String kind, String from, String to) {}

    private record Round(RunningGateway metroon, String top, Random random) {
        void run() {
            metroon.send("PUT", "/v1/fs" + top + "?type=directory");
            for (int i = 0; i < 10; i++) {
                create();
            }
            metroon.send("POST", "/v1/snapshots" + top + "?name=s1");
            for (int i = random.nextInt(12); i >= 0; i--) {
                metroon.clockMillis.incrementAndGet();
                change();
            }
            metroon.send("POST", "/v1/snapshots" + top + "?name=s2");
            Map<String, Entry> older = tree("/.snapshot/s1");
            Map<String, Entry> newer = tree("/.snapshot/s2");

            for (int limit : new int[] {10_000, 2}) {
                List<Line> forward = ours("s1", "s2", limit);
                assertThat(applied(forward, older, newer))
                        .as("%s: %s", top, forward)
                        .isEqualTo(newer);
            }
            List<Line> back = ours("s2", "s1", 10_000);
            assertThat(applied(back, newer, older)).as("%s: %s", top, back).isEqualTo(older);
            List<Line> report = hadoops("s1", "s2");
            assertThat(distcp(report, older, newer, false))
                    .as("%s: %s", top, report)
                    .isEqualTo(newer);
            List<Line> undo = hadoops(random.nextBoolean() ? "s2" : "", "s1");
            assertThat(distcp(undo, newer, older, true)).as("%s: %s", top, undo).isEqualTo(older);
        }

        private String some(boolean directory) {
            List<String> paths = tree("").entrySet().stream()
                    .filter(entry -> !directory || entry.getValue().directory())
                    .map(Map.Entry::getKey)
                    .toList();
            String path = paths.get(random.nextInt(paths.size()));
            return path.isEmpty() ? top : top + "/" + path;
        }

        private String place() {
            return some(true) + "/" + NAMES.get(random.nextInt(NAMES.size()));
        }

        private void create() {
            if (random.nextInt(3) == 0) {
                metroon.sendBytes("PUT", "/v1/content" + place(), new byte[random.nextInt(100)]);
            } else {
                metroon.send("PUT", "/v1/fs" + place() + "?type=directory");
            }
        }

        /** Some are refused, such as a move of a directory into itself. */
        private void change() {
            String path = some(false);
            int kind = random.nextInt(path.equals(top) ? 4 : 12);
            switch (kind) {
                case 0, 1 -> create();
                case 2, 3 -> set(path);
                case 4 -> metroon.send("DELETE", "/v1/fs" + path + "?recursive=true");
                case 5 -> restore(path);
                default ->
                    metroon.sendJson("POST", "/v1/rename", "{\"from\":\"" + path + "\",\"to\":\"" + place() + "\"}");
            }
        }

        private void set(String path) {
            int value = random.nextInt(0100);
            int which = random.nextInt(6);
            Attributes attributes = new Attributes(
                    which == 0 ? Integer.valueOf(0700 | value) : null,
                    which == 1 ? "u" + value : null,
                    which == 2 ? "g" + value : null,
                    which == 3 ? Long.valueOf(value) : null,
                    which == 4 ? Long.valueOf(value) : null,
                    null,
                    which == 5 ? Map.of("user.a", new Attributes.Setting(new byte[] {(byte) value})) : Map.of(),
                    null);
            execute(new Command.SetAttributes(FilePath.parse(path), false, false, attributes, Condition.NONE));
        }

        private void restore(String path) {
            Name kept = Name.of("kept" + metroon.clockMillis.get());
            FilePath old = FilePath.parse(top + "/.snapshot/s1" + path.substring(top.length()));
            execute(new Command.Snapshot(
                    random.nextInt(3) == 0
                            ? new SnapshotChange.Rollback(FilePath.parse(top), Name.of("s1"), kept)
                            : SnapshotChange.Restore.of(
                                    old, random.nextBoolean() ? null : FilePath.parse(place()), kept)));
        }

        private void execute(Command command) {
            metroon.service
                    .execute(command, null, Duration.ofMinutes(1))
                    .toCompletableFuture()
                    .join();
        }

        private Reply ask(Query query) {
            return metroon.service
                    .query(query, new ReadMode.Linearizable(), Duration.ofMinutes(1))
                    .toCompletableFuture()
                    .join()
                    .reply();
        }

        private Map<String, Entry> tree(String state) {
            Map<String, Entry> tree = new TreeMap<>();
            read(top + state, "", tree);
            return tree;
        }

        private void read(String path, String relative, Map<String, Entry> tree) {
            Stat stat = ((Reply.Stated) ask(new Query.GetStat(FilePath.parse(path), false, false))).stat();
            String xattrs = stat.xattrs().entrySet().stream()
                    .filter(xattr -> !HiddenAttributes.has(xattr.getKey()))
                    .map(xattr -> Byte.toString(xattr.getValue()[0]))
                    .collect(Collectors.joining());
            List<Object> all = List.of(
                    stat.size(), stat.mode(), stat.owner(), stat.group(), stat.atimeNanos(), stat.mtimeNanos(), xattrs);
            // In a snapshot, the top has the time of the snapshot.
            tree.put(relative, new Entry(stat.type() == EntryType.DIRECTORY, relative.isEmpty() ? "" : all.toString()));
            if (stat.type() == EntryType.DIRECTORY) {
                for (Reply.Entry child :
                        ((Reply.Listed) ask(new Query.GetPage(FilePath.parse(path), 100, null, null))).entries()) {
                    read(path + "/" + child.name(), (relative.isEmpty() ? "" : relative + "/") + child.name(), tree);
                }
            }
        }

        private List<Line> ours(String from, String to, int limit) {
            List<Line> lines = new ArrayList<>();
            String cursor = "";
            do {
                JsonNode page = metroon.send(
                                "GET",
                                "/v1/snapshots" + top + "?from=" + from + "&to=" + to + "&limit=" + limit + cursor)
                        .json();
                page.required("differences")
                        .forEach(one -> lines.add(
                                new Line(one.path("kind").asText(), relative(one, "from"), relative(one, "to"))));
                cursor = page.has("cursor") ? "&cursor=" + page.path("cursor").asText() : "";
            } while (!cursor.isEmpty());
            return lines;
        }

        private String relative(JsonNode difference, String member) {
            return difference.path(member).asText().replaceFirst("^" + top + "/?", "");
        }

        private List<Line> hadoops(String from, String to) {
            List<Line> lines = new ArrayList<>();
            metroon.send(
                            "GET",
                            "/webhdfs/v1" + top + "?op=GETSNAPSHOTDIFF&oldsnapshotname=" + from + "&snapshotname=" + to)
                    .json()
                    .required("SnapshotDiffReport")
                    .required("diffList")
                    .forEach(one -> lines.add(new Line(
                            one.path("type").asText(),
                            one.path("sourcePath").asText(),
                            one.path("targetPath").asText())));
            return lines;
        }
    }

    /** The steps of docs/snapshots.md. */
    private static Map<String, Entry> applied(List<Line> lines, Map<String, Entry> first, Map<String, Entry> second) {
        Map<String, Entry> copy = new TreeMap<>(first);
        List<Line> leaving = of(lines, "deleted", "moved").toList();
        // The time of a directory changes with its names. The mark goes along if the directory moves.
        leaving.forEach(line -> copy.put(parent(line.from()), new Entry(true, "stale")));
        move(copy, leaving);
        of(lines, "created").forEach(line -> copy.putAll(subtree(second, line.to())));
        of(lines, "updated").forEach(line -> copy.put(line.to(), second.get(line.to())));
        of(lines, "created", "moved").forEach(line -> copy.put(parent(line.to()), new Entry(true, "stale")));
        copy.replaceAll((path, entry) -> entry.attributes().equals("stale") ? second.get(path) : entry);
        return copy;
    }

    /** Renames and deletes in the copy, then copies what was created and modified, and each entry only once. */
    private static Map<String, Entry> distcp(
            List<Line> report, Map<String, Entry> first, Map<String, Entry> second, boolean rdiff) {
        Map<String, Entry> copy = new TreeMap<>(first);
        List<Line> renames = of(report, "RENAME").toList();
        List<Line> undone = renames.stream()
                .map(line -> new Line("RENAME", line.to(), line.from()))
                .toList();
        Stream<Line> deletes =
                of(report, "DELETE").map(line -> new Line("DELETE", rdiff ? renamed(line, undone) : line.from(), ""));
        move(copy, Stream.concat(deletes, renames.stream()).toList());
        List<String> copied = new ArrayList<>();
        for (Line line : of(report, "CREATE", "MODIFY").toList()) {
            String path = rdiff ? line.from() : renamed(line, renames);
            assertThat(second).as("%s in %s", line, report).containsKey(path);
            TreeSet<String> paths = new TreeSet<>(
                    line.kind().equals("CREATE") ? subtree(second, path).keySet() : List.of(path));
            renames.stream()
                    .filter(rename -> rename.to().startsWith(line.from() + "/"))
                    .forEach(rename -> paths.removeIf(
                            one -> !one.equals(path) && isWithin(rename.to(), path) && isWithin(one, rename.to())));
            copied.addAll(paths);
        }
        assertThat(copied).as("%s", report).doesNotHaveDuplicates();
        copied.forEach(path -> copy.put(path, second.get(path)));
        return copy;
    }

    /** A path after the deepest rename above it. Only a modified entry can itself be the renamed one. */
    private static String renamed(Line line, List<Line> renames) {
        return renames.stream()
                .filter(rename -> line.from().startsWith(rename.from() + "/")
                        || (line.kind().equals("MODIFY") && line.from().equals(rename.from())))
                .max(Comparator.comparing(Line::from))
                .map(rename -> rename.to() + line.from().substring(rename.from().length()))
                .orElse(line.from());
    }

    /** Takes entries out of a tree, the deepest first, and puts those with a target back, the highest first. */
    private static void move(Map<String, Entry> tree, List<Line> lines) {
        Map<Line, Map<String, Entry>> taken = new HashMap<>();
        lines.stream().sorted(Comparator.comparing(Line::from).reversed()).forEach(line -> {
            assertThat(tree).as("%s in %s", line, lines).containsKey(line.from());
            taken.put(line, subtree(tree, line.from()));
            tree.keySet().removeIf(path -> isWithin(path, line.from()));
        });
        lines.stream()
                .filter(line -> !line.to().isEmpty())
                .sorted(Comparator.comparing(Line::to))
                .forEach(line -> {
                    assertThat(tree).as("%s in %s", line, lines).doesNotContainKey(line.to());
                    Objects.requireNonNull(taken.get(line))
                            .forEach((path, entry) -> tree.put(
                                    line.to() + path.substring(line.from().length()), entry));
                });
    }

    private static Stream<Line> of(List<Line> lines, String... kinds) {
        return lines.stream().filter(line -> List.of(kinds).contains(line.kind()));
    }

    private static Map<String, Entry> subtree(Map<String, Entry> tree, String top) {
        Map<String, Entry> below = new TreeMap<>(tree);
        below.keySet().removeIf(path -> !isWithin(path, top));
        return below;
    }

    private static boolean isWithin(String path, String top) {
        return path.equals(top) || path.startsWith(top + "/");
    }

    private static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }
}
