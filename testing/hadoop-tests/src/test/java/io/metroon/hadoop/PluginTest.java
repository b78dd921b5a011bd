package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.testing.Effort;
import java.io.BufferedReader;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LeaseRecoverable;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.protocol.DSQuotaExceededException;
import org.apache.hadoop.ipc.RemoteException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The plugin on three nodes: what the contract tests and the comparison with HDFS leave out. */
@Tag("full")
@Tag("hadoop")
@ExtendWith(Servers.Shared.class)
class PluginTest {
    private static final String FENCED = "org.apache.hadoop.hdfs.server.namenode.LeaseExpiredException";

    private static Cluster cluster;
    private static FileSystem fs;

    @BeforeAll
    static void start(Servers servers) throws IOException {
        cluster = servers.plain();
        fs = FileSystem.newInstance(cluster.uri(), new Configuration());
    }

    @AfterAll
    static void stop() throws IOException {
        fs.close();
    }

    @Test
    void theJar_hasNoClassOutsideItsPackage() throws IOException {
        try (JarFile jar = new JarFile(Cluster.plugin().toFile())) {
            assertThat(jar.stream().map(JarEntry::getName).filter(name -> name.endsWith(".class")))
                    .isNotEmpty()
                    .allMatch(name -> name.startsWith("io/metroon/hadoop/"));
        }
    }

    @Test
    void theServicesOfTheJar_loadInJava8() throws IOException {
        try (JarFile jar = new JarFile(Cluster.plugin().toFile())) {
            List<String> names = new ArrayList<>(List.of("io.metroon.hadoop.PluginClasses"));
            for (JarEntry service : jar.stream()
                    .filter(entry -> entry.getName().matches("META-INF/services/(?!io.metroon).+"))
                    .toList()) {
                names.add(new String(jar.getInputStream(service).readAllBytes(), StandardCharsets.UTF_8).strip());
            }
            assertThat(names).hasSize(6);
            for (String name : names) {
                assertThat(jar.getInputStream(jar.getEntry(name.replace('.', '/') + ".class"))
                                .readNBytes(8))
                        .as(name)
                        .endsWith(0, 52);
            }
        }
    }

    @Test
    void aListing_showsWhatItsLinksLeadTo_andNoLinkAsAnEmptyFile() throws IOException {
        Trees.write(fs, new Path("/linked/target"), "x".repeat(1_000));
        fs.createSymlink(new Path("../target"), new Path("/linked/in/a"), true);
        fs.createSymlink(new Path("nothing"), new Path("/linked/in/b"), false);

        assertThat(fs.listStatus(new Path("/linked/in")))
                .extracting(status -> status.isFile() + " " + status.getLen())
                .containsExactly("true 1000", "false 7");
    }

    @Test
    void aUri_meansTheSame_withAndWithoutTheDefaultPort() throws IOException {
        Configuration settings = new Configuration(false);
        settings.set("fs.metroon.localhost:8420.endpoints", cluster.addresses().get(0));
        try (FileSystem named = FileSystem.newInstance(URI.create("metroon://localhost"), settings)) {
            assertThat(named).isInstanceOf(LeaseRecoverable.class);
            assertThat(named.exists(new Path("metroon://localhost:8420/"))).isTrue();
            assertThatThrownBy(() -> named.exists(new Path("metroon://localhost:1/")))
                    .hasMessageContaining("Wrong FS");
        }
    }

    @Test
    void theFirstCommandsOfThePage_workWithTheOldestHadoop(@TempDir File temporary) throws IOException {
        String page = Files.readString(new File("../../docs/hadoop.md").toPath());
        String commands = page.replaceFirst("(?s).*?```sh\n(.*?)```.*", "$1")
                .replace(
                        "/usr/share/metroon/lib/hadoop/metroon-hadoop.jar",
                        Cluster.plugin().toString())
                .replace("127.0.0.1:8420", cluster.addresses().get(0));
        Files.writeString(new File(temporary, "core-site.xml").toPath(), "<configuration/>");
        String hadoop = "hadoop() { shift; '" + Program.java17() + "' -XX:TieredStopAtLevel=1 -cp \".:"
                + Program.oldestHadoop().get(0) + ":$HADOOP_CLASSPATH\" org.apache.hadoop.fs.FsShell \"$@\"; }\n";

        Program.Result result = Program.run(new ProcessBuilder("bash", "-ec", hadoop + commands).directory(temporary));

        assertThat(result.exit()).as(result.output()).isZero();
        assertThat(result.output()).endsWith("hello\n");
    }

    @Test
    void aWriterThatIsKilled_leavesEveryFlushedByte_andItsFileToWhoeverRecoversIt() throws Exception {
        Path log = fs.makeQualified(new Path("/killed/log"));
        List<String> classPath = new ArrayList<>(Program.oldestHadoop());
        classPath.add(Cluster.plugin().toString());
        classPath.add(new File(LogWriter.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .getPath());
        Process writer = Program.onJava17(Program.java(classPath, LogWriter.class.getName(), List.of(log.toString())))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        int flushed = 0;
        try (BufferedReader lines = writer.inputReader(StandardCharsets.UTF_8)) {
            while (lines.readLine() != null) {
                if (++flushed == 200) {
                    writer.toHandle().destroyForcibly();
                }
            }
        } finally {
            writer.destroyForcibly();
        }
        LeaseRecoverable leases = (LeaseRecoverable) fs;
        assertThat(flushed).isGreaterThanOrEqualTo(200);
        assertThat(leases.isFileClosed(log)).isFalse();

        assertThat(leases.recoverLease(log)).isTrue();

        assertThat(leases.isFileClosed(log)).isTrue();
        assertThat(Trees.read(fs, log)).startsWith(numbers(flushed));
        fs.append(log).close();
    }

    private static String numbers(int last) {
        return IntStream.rangeClosed(1, last).mapToObj(line -> line + "\n").collect(Collectors.joining());
    }

    @Test
    void aRecoveredWriter_canWriteNoMore_notEvenBesideItsSuccessorInOneProcess() throws IOException {
        Path moved = new Path("/fenced-splitting/log");
        FSDataOutputStream first = fs.create(new Path("/fenced/log"));
        first.writeBytes("one ");
        assertThat(fs.rename(new Path("/fenced"), moved.getParent())).isTrue();
        first.hflush();

        ((LeaseRecoverable) fs).recoverLease(moved);

        try (FSDataOutputStream second = fs.append(moved)) {
            first.writeBytes("never stored");
            try {
                first.flush();
            } catch (RemoteException early) {
                // After a second a write asks for its room, and learns of the recovery.
                assertThat(early.getClassName()).isEqualTo(FENCED);
            }
            second.writeBytes("two");
        }
        assertThatThrownBy(first::hflush)
                .isInstanceOfSatisfying(
                        RemoteException.class,
                        thrown -> assertThat(thrown.getClassName()).isEqualTo(FENCED));
        assertThatThrownBy(first::close).isInstanceOf(RemoteException.class);
        assertThat(Trees.read(fs, moved)).isEqualTo("one two");
    }

    @Test
    void aWriterOfAReplacedFile_learnsOfItWhenItCloses() throws IOException {
        Path file = new Path("/replaced");
        FSDataOutputStream first = fs.create(file);
        Trees.write(fs, file, "second");
        first.writeBytes("first");

        assertThatThrownBy(first::close).isInstanceOf(FileNotFoundException.class);

        assertThat(Trees.read(fs, file)).isEqualTo("second");
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1 << 20})
    void aWriterAboveItsQuota_keepsWhatItFlushed_leavesNoGap_andFreesTheFile(int bytes) throws IOException {
        Path file = new Path("/quota-" + bytes + "/file");
        FSDataOutputStream out = fs.create(file);
        fs.setQuota(file.getParent(), Long.MAX_VALUE, bytes);
        out.writeBytes("kept");
        out.hsync();
        // The write fails itself if it has learned of the quota.
        assertThatThrownBy(() -> {
                    out.write(new byte[bytes]);
                    out.hsync();
                })
                .isInstanceOf(DSQuotaExceededException.class);

        fs.setQuota(file.getParent(), Long.MAX_VALUE, 2L * bytes);
        assertThatThrownBy(() -> {
                    out.writeBytes("behind the gap");
                    out.hsync();
                })
                .isInstanceOf(DSQuotaExceededException.class);
        assertThatThrownBy(out::close).isInstanceOf(DSQuotaExceededException.class);
        assertThat(Trees.read(fs, file)).isEqualTo("kept");
        fs.append(file).close();
    }

    @ParameterizedTest
    @EnumSource
    void aConcatWithoutAReply_happensOnce_andIsUnknownIfNobodyCanTell(Proxy.Loss loss) throws IOException {
        Path target = new Path("/concat-" + loss + "/target");
        Path[] sources = {new Path(target.getParent(), "source")};
        Trees.write(fs, target, "a");
        Trees.write(fs, sources[0], "b");
        try (Proxy proxy = new Proxy(cluster.addresses().get(0));
                FileSystem behind = FileSystem.newInstance(proxy.uri(), new Configuration())) {
            proxy.lose("op=CONCAT", loss);

            if (loss == Proxy.Loss.REPLY_AND_ACCESS) {
                assertThatThrownBy(() -> behind.concat(target, sources))
                        .isExactlyInstanceOf(IOException.class)
                        .hasMessageContaining("may have taken effect");
            } else {
                behind.concat(target, sources);
            }

            assertThat(proxy.requestsWith("op=CONCAT")).isGreaterThan(1);
        }
        assertThat(Trees.read(fs, target)).isEqualTo("ab");
    }

    @Test
    void theStatusCache_answersWithoutARequest() throws IOException {
        Configuration caching = new Configuration();
        caching.set("fs.metroon.status.cache.age", "1h");
        Path file = new Path("/unasked");
        Trees.write(fs, file, "x");
        try (Proxy proxy = new Proxy(cluster.addresses().get(0));
                FileSystem cached = FileSystem.newInstance(proxy.uri(), caching)) {
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> {
                long asked = proxy.requestsWith("/unasked");
                return cached.getFileStatus(file).getLen() == 1 && asked > 0 && proxy.requestsWith("/unasked") == asked;
            });

            fs.truncate(file, 0);

            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> cached.getFileStatus(file).getLen() == 0);
        }
    }

    @Test
    void aListing_hasThePathsThatHadoopWouldMake_whateverTheNames() throws IOException {
        Path directory = fs.makeQualified(new Path("/listed/a b%20c#d"));
        List<Path> paths = new ArrayList<>();
        for (String name :
                List.of("#", "%41", "...", ".crc", "?", "_SUCCESS", "a b", "a;b", "day=1", "part-0.gz", "ü")) {
            paths.add(new Path(directory, name));
            fs.create(new Path(directory, name)).close();
        }

        List<Path> listed =
                Arrays.stream(fs.listStatus(directory)).map(FileStatus::getPath).toList();

        assertThat(listed).isEqualTo(paths).hasSameHashCodeAs(paths).hasToString(paths.toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFileContext_worksWithSeveralNodes_inItsUriOrUnderAName(boolean named) throws IOException {
        Configuration settings = new Configuration();
        settings.set("fs.metroon.files.endpoints", String.join(",", cluster.addresses()));
        URI uri = named ? URI.create("metroon://files") : cluster.uri();
        String top = "/context-" + named;
        Path committed = new Path(uri + top + "/committed");
        Trees.write(fs, new Path(top, "part"), "text");
        FileContext context = FileContext.getFileContext(uri, settings);

        context.rename(new Path(top, "part"), committed, Options.Rename.NONE);

        assertThat(context.makeQualified(new Path(top, "committed"))).isEqualTo(committed);
        assertThat(context.listStatus(committed.getParent()).next().getPath()).isEqualTo(committed);
        assertThat(FileContext.getLocalFSFileContext(settings)
                        .getFileStatus(committed)
                        .getLen())
                .isEqualTo(4);
        assertThatThrownBy(() ->
                        context.getDefaultFileSystem().checkPath(new Path("metroon://127.0.0.1:1+127.0.0.1:2/other")))
                .hasMessageContaining("Wrong FS");
    }

    @Test
    void aReader_keepsItsBytes_whenTheFileIsMovedAndReplaced_andReadsOnAfterAnEviction() throws IOException {
        byte[] bytes = new byte[10 << 20];
        new Random(1).nextBytes(bytes);
        Path file = new Path("/read/large");
        try (FSDataOutputStream out = fs.create(file)) {
            out.write(bytes);
        }
        try (FSDataInputStream evicted = fs.open(file)) {
            // Not that of a killed writer, which may expire at any moment.
            Matcher own = Pattern.compile("\"id\" *: *(\\d+)[^}]*process "
                            + ProcessHandle.current().pid() + '"')
                    .matcher(cluster.metroon("clients", "list", "--json"));
            assertThat(own.find()).isTrue();
            cluster.metroon("clients", "evict", own.group(1));
            assertThat(Arrays.equals(evicted.readAllBytes(), bytes)).isTrue();
        }
        try (FSDataInputStream in = fs.open(file)) {
            assertThat(fs.rename(file, new Path("/read/moved"))).isTrue();
            Trees.write(fs, new Path("/read/moved"), "other");
            assertThat(Arrays.equals(in.readAllBytes(), bytes)).isTrue();
        }
    }

    @Test
    void theStatusCache_followsOtherClients_andShowsOwnChangesAtOnce() throws IOException {
        Configuration caching = new Configuration();
        caching.set("fs.metroon.status.cache.age", "1h");
        Path file = new Path("/cached/file");
        try (FileSystem cached = FileSystem.newInstance(cluster.uri(), caching)) {
            for (int length = 1; length <= 20; length++) {
                long expected = length;
                Trees.write(length % 2 == 0 ? cached : fs, file, "x".repeat(length));
                if (length % 2 == 1) {
                    Awaitility.await()
                            .pollDelay(Duration.ZERO)
                            .until(() -> cached.getFileStatus(file).getLen() == expected);
                }
                assertThat(cached.getFileStatus(file).getLen()).isEqualTo(expected);
            }
            assertThat(fs.rename(file.getParent(), new Path("/cached-moved"))).isTrue();
            Awaitility.await().until(() -> !cached.exists(file));
        }
    }

    @Test
    void aFailover_isAPause_andOfThoseWhoRaceForANameOneWins() throws Exception {
        int rounds = Effort.of(10, 30);
        Path top = new Path("/failover");
        fs.mkdirs(top);
        List<Callable<Integer>> racers = IntStream.range(0, 6)
                .<Callable<Integer>>mapToObj(racer -> () -> race(top, racer, rounds))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(racers.size());
        int wins = 0;
        try {
            for (Future<Integer> racer : cluster.killingTheLeaderAfter(50, () -> threads.invokeAll(racers))) {
                wins += racer.get();
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(wins).isEqualTo(2 * rounds);
    }

    private static int race(Path top, int racer, int rounds) throws IOException {
        Path own = new Path(top, "racer-" + racer);
        Path joined = new Path(own, "joined");
        Path part = new Path(own, "part");
        int wins = 0;
        Trees.write(fs, joined, "");
        try (FSDataOutputStream log = fs.create(new Path(own, "log"))) {
            for (int round = 1; round <= rounds; round++) {
                log.writeBytes(round + "\n");
                log.hsync();
                wins += fs.createNewFile(new Path(top, "lock-" + round)) ? 1 : 0;
                Trees.write(fs, part, "commit");
                wins += fs.rename(part, new Path(top, "version-" + round)) ? 1 : 0;
                Trees.write(fs, part, round + "\n");
                fs.concat(joined, new Path[] {part});
                fs.modifyAclEntries(joined, AclEntry.parseAclSpec("user:u" + round % 3 + ":r--", true));
                assertThat(Trees.read(fs, new Path(fs.createSnapshot(own, "s"), "log")))
                        .isEqualTo(numbers(round));
                fs.deleteSnapshot(own, "s");
            }
        }
        assertThat(Trees.read(fs, joined)).isEqualTo(numbers(rounds));
        return wins;
    }

    @Test
    void distcp_copiesATreeFromHdfs_andKeepsItEqualByDiffs_whileLeadersAreKilled(Servers servers) throws Exception {

        DistributedFileSystem from = servers.hdfs().getFileSystem();
        Path source = from.makeQualified(new Path("/source"));
        Path target = fs.makeQualified(new Path("/distcp"));
        for (int i = 0; i < 100; i++) {
            Trees.write(from, new Path(source, i % 5 + "/" + i), ("file " + i).repeat(i == 0 ? 1 << 20 : 1));
        }
        from.allowSnapshot(source);
        distcp(
                "-update",
                "-pp",
                from.makeQualified(from.createSnapshot(source, "s1")).toString(),
                target.toString());
        assertThat(Trees.below(fs, target).equals(Trees.below(from, source))).isTrue();
        fs.createSnapshot(target, "s1");
        long untouched = fs.getFileStatus(new Path(target, "0/0")).getModificationTime();

        from.rename(new Path(source, "0"), new Path(source, "1/moved"));
        from.delete(new Path(source, "2"), true);
        for (int i = 50; i < 150; i++) {
            Trees.write(from, new Path(source, "3/" + i), "changed");
        }
        from.createSnapshot(source, "s2");
        distcp("-update", "-pp", "-diff", "s1", "s2", source.toString(), target.toString());

        assertThat(Trees.below(fs, target).equals(Trees.below(from, source))).isTrue();
        assertThat(fs.getFileStatus(new Path(target, "1/moved/0")).getModificationTime())
                .as("moved, not copied again")
                .isEqualTo(untouched);
    }

    private static void distcp(String... arguments) throws Exception {
        String local = new File(System.getProperty("metroon.reports"), "distcp").getAbsolutePath();
        List<String> all = new ArrayList<>(List.of(
                "-Dhadoop.tmp.dir=" + local,
                "-Dmapreduce.jobtracker.staging.root.dir=" + local + "/staging",
                "-Dmapreduce.client.completion.pollinterval=100"));
        all.addAll(List.of(arguments));
        Program.Result result = cluster.killingTheLeaderAfter(
                20,
                () -> Program.run(
                        Program.java(Program.Client.SHADED.classPath(), "org.apache.hadoop.tools.DistCp", all)));
        assertThat(result.exit()).as(result.output()).isZero();
    }
}
