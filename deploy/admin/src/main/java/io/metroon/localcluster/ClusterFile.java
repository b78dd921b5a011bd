package io.metroon.localcluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.PrivateFiles;
import io.metroon.replica.log.Meta;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code cluster.json} in the directory of a local cluster: its identity and its processes. Clients read the endpoints
 * from it.
 *
 * @param format of the directory
 * @param id the cluster's identity, 32 hexadecimal digits
 * @param engine consensus engine that it was created with; the log says which one runs now
 * @param complete whether all node directories were formatted
 * @param nodes its nodes, by number
 */
record ClusterFile(
        @JsonProperty(required = true) int format,
        @JsonProperty(required = true) String id,
        @JsonProperty(required = true) String engine,
        @JsonProperty(required = true) boolean complete,
        @JsonProperty(required = true) List<Node> nodes) {
    /** The format this version writes, and the newest it reads. */
    static final int FORMAT = 1;

    static final String NAME = "cluster.json";

    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    ClusterFile {
        nodes = List.copyOf(nodes);
    }

    /**
     * A node.
     *
     * @param id its number
     * @param http where clients reach it
     * @param peer where other nodes reach it
     * @param pid of the process last started for it; absent before the first start
     * @param started start time of that process
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Node(
            @JsonProperty(required = true) int id,
            @JsonProperty(required = true) Address http,
            @JsonProperty(required = true) Address peer,
            @Nullable Long pid,
            @Nullable String started) {

        /** The process that runs this node now. */
        Optional<ProcessIdentity> running() {
            return pid == null || started == null
                    ? Optional.empty()
                    : Optional.of(new ProcessIdentity(pid, started))
                            .filter(process -> process.alive().isPresent());
        }

        Node ranBy(ProcessIdentity process) {
            return new Node(id, http, peer, process.pid(), process.started());
        }

        Node withoutProcess() {
            return new Node(id, http, peer, null, null);
        }

        Node at(Address newHttp, Address newPeer) {
            return new Node(id, newHttp, newPeer, pid, started);
        }
    }

    /**
     * Reads a directory's file; empty if there is none, or a power cut under an earlier release has emptied it.
     *
     * @throws LocalClusterException when it was written by a newer version, or is malformed
     */
    static Optional<ClusterFile> read(Path directory) throws IOException, LocalClusterException {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file) || Files.size(file) == 0) {
            return Optional.empty();
        }
        try {
            JsonNode tree = JSON.readTree(Files.readString(file));
            int format = tree.path("format").asInt(0);
            if (format > FORMAT) {
                throw LocalClusterException.refused(
                        "EINVAL",
                        directory + " has format " + format + "; this version of Metroon knows formats up to "
                                + FORMAT);
            }
            if (!tree.isObject()) {
                throw LocalClusterException.refused("EINVAL", file + " is not a cluster file");
            }
            return Optional.of(JSON.treeToValue(tree, ClusterFile.class));
        } catch (JsonProcessingException e) {
            throw LocalClusterException.refused("EINVAL", file + " is not a cluster file: " + e.getOriginalMessage());
        }
    }

    /** The cluster as the nodes' directories show it, when the file is lost; empty without any such directory. */
    static Optional<ClusterFile> fromNodes(Path directory) throws IOException {
        List<Meta> metas = new ArrayList<>();
        try (DirectoryStream<Path> homes = Files.newDirectoryStream(directory, "node-*")) {
            for (Path home : homes) {
                new NodeStore(new NodeDirectory(home))
                        .meta()
                        .filter(meta -> home.endsWith("node-" + meta.identity().node()))
                        .ifPresent(metas::add);
            }
        }
        Optional<Meta> newest = metas.stream()
                .max(Comparator.comparingLong((Meta meta) -> meta.current().epoch()));
        return newest.map(meta -> new ClusterFile(
                FORMAT,
                meta.identity().cluster().toString(),
                meta.current().engine().name().toLowerCase(Locale.ROOT),
                true,
                meta.current().members().stream()
                        .map(member -> new Node(
                                member.node(),
                                Address.parse(member.httpAddress()),
                                Address.parse(member.peerAddress()),
                                null,
                                null))
                        .sorted(Comparator.comparingInt(Node::id))
                        .toList()));
    }

    /** A cluster that is still to be created. */
    static ClusterFile plan(UpRequest request) {
        int port = request.httpPortOrDefault();
        List<Node> nodes = IntStream.rangeClosed(1, request.nodesOrDefault())
                .mapToObj(id -> new Node(id, UpRequest.http(port, id), UpRequest.peer(port, id), null, null))
                .toList();
        return new ClusterFile(FORMAT, "", request.engineOrDefault(), false, nodes);
    }

    /** The addresses of all nodes. */
    List<NodeConfig.Addresses> addresses() {
        return nodes.stream()
                .map(node -> new NodeConfig.Addresses(node.id(), node.http(), node.peer()))
                .toList();
    }

    /** Writes it, replacing the previous file atomically and durably. */
    void write(Path directory) throws IOException {
        String text = JSON.writerWithDefaultPrettyPrinter().writeValueAsString(this) + "\n";
        PrivateFiles.replace(directory.resolve(NAME), text.getBytes(StandardCharsets.UTF_8));
    }

    ClusterFile with(Node changed) {
        List<Node> all = nodes.stream()
                .map(node -> node.id() == changed.id() ? changed : node)
                .toList();
        return new ClusterFile(format, id, engine, complete, all);
    }

    Optional<Node> node(int number) {
        return nodes.stream().filter(node -> node.id() == number).findFirst();
    }

    ClusterFile plus(Node added) {
        List<Node> all = Stream.concat(nodes.stream(), Stream.of(added))
                .sorted(Comparator.comparingInt(Node::id))
                .toList();
        return new ClusterFile(format, id, engine, complete, all);
    }

    ClusterFile without(int number) {
        List<Node> rest = nodes.stream().filter(node -> node.id() != number).toList();
        return new ClusterFile(format, id, engine, complete, rest);
    }

    /** The HTTP port of the first node; the others' follow from it. */
    int basePort() {
        Node first = nodes.get(0);
        return first.http().port() - (first.id() - 1);
    }

    boolean isRunning() {
        return nodes.stream().anyMatch(node -> node.running().isPresent());
    }

    ClusterFile identified(String drawn) {
        return new ClusterFile(format, drawn, engine, complete, nodes);
    }

    ClusterFile completed() {
        return new ClusterFile(format, id, engine, true, nodes);
    }
}
