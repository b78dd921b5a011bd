package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.testing.StackTraces;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.security.PrivilegedExceptionAction;
import java.time.Duration;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.io.IntWritable;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.mapreduce.Job;
import org.apache.hadoop.mapreduce.lib.input.FileInputFormat;
import org.apache.hadoop.mapreduce.lib.map.TokenCounterMapper;
import org.apache.hadoop.mapreduce.lib.output.FileOutputFormat;
import org.apache.hadoop.mapreduce.lib.reduce.IntSumReducer;
import org.apache.hadoop.yarn.conf.YarnConfiguration;
import org.apache.hadoop.yarn.server.MiniYARNCluster;
import org.awaitility.Awaitility;

/** A service submits a word count for ada. Metroon is the default file system, and neither YARN nor the tasks have any login but the job's token. */
final class YarnRound {
    private static final Path HOME = new Path("/user/ada");
    private static final Path OUTPUT = new Path(HOME, "counts");
    private static final String JVM = "-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private YarnRound() {}

    /** The end of the process namespace stops the servers. */
    public static void main(String[] none) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Cluster cluster = Cluster.start(3, "--tls");
        cluster.addProxy("hive", "ada");
        FileSystem root = FileSystem.get(cluster.uri(), cluster.login("root"));
        FileSystem.mkdirs(root, new Path("/tmp"), new FsPermission((short) 01777));
        Trees.write(root, new Path(HOME, "words"), "to be or not to be\n".repeat(1_000));
        root.setOwner(HOME, "ada", "ada");
        root.setPermission(HOME, new FsPermission((short) 0700));

        Configuration settings = new Configuration(startYarn(cluster).getConfig());
        File token = new File("hive.token").getAbsoluteFile();
        Files.writeString(token.toPath(), cluster.token("hive"));
        settings.set("fs.metroon.files.token.file", token.getPath());
        Job job = Users.proxied("ada", "hive").doAs((PrivilegedExceptionAction<Job>) () -> submit(settings));
        Files.delete(token.toPath());
        // The master makes it, and has the job's history open by then.
        Awaitility.await()
                .pollInterval(Duration.ofMillis(500))
                .forever()
                .until(() -> root.exists(OUTPUT) || job.isComplete());
        cluster.killLeader();
        assertThat(job.isComplete()).as(job.getStatus().getFailureInfo()).isFalse();

        assertThat(job.waitForCompletion(false))
                .as(job.getStatus().getFailureInfo())
                .isTrue();
        Path counts = new Path(OUTPUT, "part-r-00000");
        assertThat(Trees.read(root, counts)).isEqualTo("be\t2000\nnot\t1000\nor\t1000\nto\t2000\n");
        assertThat(root.getFileStatus(counts).getOwner()).isEqualTo("ada");
        assertThat(cluster.auditLog())
                .filteredOn(line -> line.contains(OUTPUT.toString()))
                .isNotEmpty()
                .allMatch(line -> line.contains("\"user\":\"ada\",\"proxy\":\"hive\""));
        StackTraces.requireNone(StackTraces.inLogsBelow(cluster.data()));
        Runtime.getRuntime().halt(0);
    }

    private static MiniYARNCluster startYarn(Cluster cluster) throws IOException {
        Configuration core = new Configuration(false);
        core.set("fs.defaultFS", "metroon://files");
        core.set("fs.metroon.files.endpoints", String.join(",", cluster.addresses()));
        core.set("fs.metroon.files.ca", cluster.authority().toString());
        core.set("fs.AbstractFileSystem.metroon.impl", MetroonFs.class.getName());
        core.set("hadoop.tmp.dir", new File("hadoop").getAbsolutePath());
        try (OutputStream out = Files.newOutputStream(new File("core-site.xml").toPath())) {
            core.writeXml(out);
        }
        Configuration site = new YarnConfiguration();
        site.set("hadoop.proxyuser.hive.hosts", "*");
        site.set("hadoop.proxyuser.hive.users", "ada");
        site.set("yarn.scheduler.capacity.root.queues", "default");
        site.set("yarn.scheduler.capacity.root.default.capacity", "100");
        site.set("yarn.nodemanager.aux-services", "mapreduce_shuffle");
        site.set("yarn.nodemanager.disk-health-checker.max-disk-utilization-per-disk-percentage", "100");
        site.set("yarn.resourcemanager.nodemanagers.heartbeat-interval-ms", "200");
        site.set("yarn.resourcemanager.am.max-attempts", "1");
        MiniYARNCluster yarn = new MiniYARNCluster("yarn", 1, 1, 1);
        yarn.init(site);
        // Local, as by default. The mini cluster leaves out the scheme.
        yarn.getResourceManager()
                .getConfig()
                .set(
                        YarnConfiguration.FS_NODE_ATTRIBUTE_STORE_ROOT_DIR,
                        new File("attributes").toURI().toString());

        yarn.start();
        return yarn;
    }

    private static Job submit(Configuration settings) throws Exception {
        settings.set("mapreduce.framework.name", "yarn");
        settings.set("mapreduce.jobhistory.address", "");
        settings.set("mapreduce.client.completion.pollinterval", "300");
        settings.set("yarn.app.mapreduce.am.scheduler.heartbeat.interval-ms", "200");
        settings.set("yarn.app.mapreduce.am.command-opts", JVM);
        settings.set("mapred.child.java.opts", JVM);
        settings.set("mapreduce.task.io.sort.mb", "4");
        settings.set("mapreduce.map.maxattempts", "1");
        settings.set("mapreduce.reduce.maxattempts", "1");
        Job job = Job.getInstance(settings);
        job.setMapperClass(TokenCounterMapper.class);
        job.setReducerClass(IntSumReducer.class);
        job.setOutputKeyClass(Text.class);
        job.setOutputValueClass(IntWritable.class);
        FileInputFormat.addInputPath(job, new Path("words"));
        FileOutputFormat.setOutputPath(job, OUTPUT);
        FileSystem.get(settings).addDelegationTokens("yarn", job.getCredentials());
        job.submit();
        return job;
    }
}
