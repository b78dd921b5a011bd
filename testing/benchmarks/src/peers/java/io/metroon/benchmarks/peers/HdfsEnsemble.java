package io.metroon.benchmarks.peers;

import io.metroon.cli.bench.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/**
 * The namespace of HDFS: a NameNode whose edits are synced by a majority of three JournalNodes before it acknowledges
 * them. It has no standby NameNode, and three DataNodes only if files get content.
 */
final class HdfsEnsemble implements Ensemble {
    private static final int JOURNALS = 3;
    private static final String NAME_NODE = "org.apache.hadoop.hdfs.server.namenode.NameNode";

    private final Map<String, Server> journals = new LinkedHashMap<>();
    private final Map<String, Server> dataNodes = new LinkedHashMap<>();
    private final Path home;
    private final Server format;
    private final Server nameNode;
    private final HadoopTree tree;

    HdfsEnsemble(Path directory, int firstPort, boolean content) {
        List<String> addresses = new ArrayList<>();
        for (int journal = 0; journal < JOURNALS; journal++) {
            int port = firstPort + 2 + 2 * journal;
            addresses.add("127.0.0.1:" + port);
            journals.put("journal " + journal, journal(directory.resolve("journal-" + journal), port));
        }
        this.home = directory.resolve("name");
        String uri = "hdfs://127.0.0.1:" + firstPort;
        List<String> settings = settings(Map.of(
                "fs.defaultFS",
                uri,
                "dfs.namenode.http-address",
                "127.0.0.1:" + (firstPort + 1),
                "dfs.namenode.name.dir",
                home.toUri().toString(),
                "dfs.namenode.edits.dir",
                "qjournal://" + String.join(";", addresses) + "/edits",
                "hadoop.tmp.dir",
                directory.resolve("tmp").toString()));
        this.nameNode = new Server(directory.resolve("name-log"), Server.java(NAME_NODE, settings));
        settings.addAll(List.of("-format", "-nonInteractive"));
        this.format = new Server(directory.resolve("format-log"), Server.java(NAME_NODE, settings));
        this.tree = content ? new HadoopContentTree(uri) : new HadoopTree(uri);
        for (int node = 0; content && node < JOURNALS; node++) {
            dataNodes.put("data node " + node, dataNode(directory.resolve("data-" + node), uri));
        }
    }

    private static Server dataNode(Path home, String uri) {
        List<String> settings = settings(Map.of(
                "fs.defaultFS",
                uri,
                "dfs.datanode.address",
                "127.0.0.1:0",
                "dfs.datanode.ipc.address",
                "127.0.0.1:0",
                "dfs.datanode.http.address",
                "127.0.0.1:0",
                "dfs.datanode.data.dir",
                home.resolve("blocks").toUri().toString(),
                "hadoop.tmp.dir",
                home.resolve("tmp").toString()));
        return new Server(home, Server.java("org.apache.hadoop.hdfs.server.datanode.DataNode", settings));
    }

    private static Server journal(Path home, int port) {
        List<String> settings = settings(Map.of(
                "dfs.journalnode.rpc-address",
                "127.0.0.1:" + port,
                "dfs.journalnode.http-address",
                "127.0.0.1:" + (port + 1),
                "dfs.journalnode.edits.dir",
                home.toString(),
                "hadoop.tmp.dir",
                home.resolve("tmp").toString()));
        return new Server(home, Server.java("org.apache.hadoop.hdfs.qjournal.server.JournalNode", settings));
    }

    @Override
    public void start() throws IOException, InterruptedException {
        for (Server journal : journals.values()) {
            journal.start();
        }
        if (!Files.exists(home)) {
            format.run();
        }
        nameNode.start();
        Server.await("HDFS", tree::isWritable);
        for (Server dataNode : dataNodes.values()) {
            dataNode.start();
        }
        Server.await(
                "the DataNodes",
                () -> ((DistributedFileSystem) tree.files).getDataNodeStats().length == dataNodes.size());
    }

    private static List<String> settings(Map<String, String> values) {
        List<String> arguments = new ArrayList<>();
        values.forEach((name, value) -> arguments.addAll(List.of("-D", name + "=" + value)));
        return arguments;
    }

    @Override
    public Map<String, FileTree> trees() {
        return Map.of("HDFS", tree);
    }

    @Override
    public Map<String, ProcessHandle> processes() {
        Map<String, Server> servers = new LinkedHashMap<>(Map.of("name node", nameNode));
        servers.putAll(journals);
        servers.putAll(dataNodes);
        return Server.processes(servers);
    }

    @Override
    public Optional<ProcessHandle> leader() {
        return Optional.empty();
    }

    @Override
    public void close() throws IOException {
        try {
            tree.close();
        } finally {
            nameNode.kill();
            journals.values().forEach(Server::kill);
            dataNodes.values().forEach(Server::kill);
        }
    }
}
