package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.hdfs.web.WebHdfsFileSystem;
import org.apache.hadoop.util.Tool;
import org.apache.hadoop.util.ToolRunner;

/** Uses snapshots with Hadoop's client, and copies what has changed between two with {@code distcp}; the arguments are the addresses. */
final class SnapshotRound {
    private static final Path SOURCE = new Path("/snapshots/source");
    private static final Path TARGET = new Path("/snapshots/target");

    private final Configuration configuration;
    private final WebHdfsFileSystem fs;

    private SnapshotRound(Configuration configuration) throws IOException {
        this.configuration = configuration;
        fs = (WebHdfsFileSystem) FileSystem.get(configuration);
    }

    public static void main(String[] addresses) throws Exception {
        Configuration configuration = Connection.to(List.of(addresses));
        String local = new File(System.getProperty("metroon.reports"), "distcp").getAbsolutePath();
        configuration.set("hadoop.tmp.dir", local);
        configuration.set("mapreduce.jobtracker.staging.root.dir", local + "/staging");
        new SnapshotRound(configuration).run();
    }

    private void run() throws Exception {
        for (String name : List.of("same", "changed", "deleted", "old/same", "old/changed")) {
            write(name, "1");
        }
        fs.allowSnapshot(SOURCE);
        fs.createSnapshot(SOURCE, "first");
        fs.renameSnapshot(SOURCE, "first", "s1");
        distcp("-update", SOURCE + "/.snapshot/s1", TARGET.toString());
        fs.allowSnapshot(TARGET);
        fs.createSnapshot(TARGET, "s1");
        long copiedAt = fs.getFileStatus(new Path(TARGET, "old/same")).getModificationTime();

        fs.delete(new Path(SOURCE, "deleted"), false);
        fs.rename(new Path(SOURCE, "old"), new Path(SOURCE, "moved"));
        for (String name : List.of("changed", "moved/changed", "moved/added", "new/file")) {
            write(name, "22");
        }
        fs.createSnapshot(SOURCE, "s2");
        Map<String, String> expected = files(SOURCE);
        write("later", "3");
        assertThat(fs.getSnapshotDiffReport(SOURCE, "s1", "s2").toString())
                .contains("-\t./deleted", "R\t./old -> ./moved", "+\t./new")
                .doesNotContain("same", "later");

        distcp("-update", "-diff", "s1", "s2", SOURCE.toString(), TARGET.toString());

        assertThat(files(TARGET)).isEqualTo(expected);
        assertThat(fs.getFileStatus(new Path(TARGET, "moved/same")).getModificationTime())
                .as("moved, not copied again")
                .isEqualTo(copiedAt);
        assertThatThrownBy(() -> fs.disallowSnapshot(SOURCE)).hasMessageContaining("has snapshot");
        fs.deleteSnapshot(SOURCE, "s1");
        fs.deleteSnapshot(SOURCE, "s2");
        fs.disallowSnapshot(SOURCE);
    }

    /** By its name, since only the class path of the shaded client has it, with MapReduce. */
    private void distcp(String... arguments) throws Exception {
        Constructor<? extends Tool> distcp = Class.forName("org.apache.hadoop.tools.DistCp")
                .asSubclass(Tool.class)
                .getDeclaredConstructor();
        distcp.setAccessible(true);
        assertThat(ToolRunner.run(new Configuration(configuration), distcp.newInstance(), arguments))
                .isZero();
    }

    private void write(String name, String text) throws IOException {
        try (FSDataOutputStream out = fs.create(new Path(SOURCE, name))) {
            out.writeUTF(text);
        }
    }

    private Map<String, String> files(Path top) throws IOException {
        Map<String, String> files = new TreeMap<>();
        for (RemoteIterator<LocatedFileStatus> all = fs.listFiles(top, true); all.hasNext(); ) {
            Path file = all.next().getPath();
            try (FSDataInputStream in = fs.open(file)) {
                files.put(file.toUri().getPath().substring(top.toString().length()), in.readUTF());
            }
        }
        return files;
    }
}
