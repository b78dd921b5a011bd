package io.metroon.localcluster;

import io.metroon.cli.console.HomeDirectory;
import io.metroon.cli.console.LocalTrees;
import io.metroon.node.config.DirectoryMark;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directory of a local cluster: {@code cluster.json} and one {@code node-N} for each node. Nothing else is ever
 * written into, or deleted from, a directory that is not a cluster's.
 *
 * @param path the directory, absolute
 */
public record ClusterDirectory(Path path) {
    /** How deep commands write: here and in the nodes' directories. */
    private static final int DEPTH = 1;

    private static final String LOCK = "cluster.lock";
    /** A node's directory, also one that a replacement or a recovery has set aside. */
    private static final Pattern NODE = Pattern.compile("node-\\d+(\\.lost|(\\.old)*)");
    /** What commands and recipes of any release put here besides the nodes and the lock, and what they leave of it when killed. */
    private static final Pattern OTHERS = Pattern.compile("cluster\\.json(\\.new|\\.tmp)?|certs|\\.curlrc"
            + "|root\\.token|archive-location|s3-port|s3\\.key"
            + "|\\.(root\\.token|archive-location|s3-port|s3\\.key)\\.unfinished-[\\d-]+");

    private static final int NAMES_SHOWN = 5;
    private static final Map<Path, ReentrantLock> LOCKS = new ConcurrentHashMap<>();

    /** The directory used when none is named. */
    public static Path byDefault() {
        return HomeDirectory.defaultCluster(HomeDirectory.ofProcess());
    }

    /** The directory at this path, which is made absolute. */
    public static ClusterDirectory of(Path path) {
        return new ClusterDirectory(path.toAbsolutePath().normalize());
    }

    /**
     * The cluster in it; absent when the directory is missing or empty.
     *
     * @throws LocalClusterException when it holds something else, or a cluster of a newer format
     */
    Optional<ClusterFile> read() throws IOException, LocalClusterException {
        Optional<ClusterFile> file = ClusterFile.read(path);
        if (file.isEmpty() && Files.isDirectory(path)) {
            file = ClusterFile.fromNodes(path);
        }
        if (file.isEmpty() && !isVacant()) {
            throw LocalClusterException.refused(
                    "ENOTEMPTY",
                    path + " is not empty and not a Metroon cluster"
                            + (Files.isDirectory(path) ? ": it holds " + listing() + ". Empty it, or" : ";")
                            + " choose another directory with --data");
        }
        return file.isPresent() ? Optional.of(withOwnProcesses(file.get())) : file;
    }

    /** The file of a copy names the processes of the original. */
    private ClusterFile withOwnProcesses(ClusterFile listed) {
        ClusterFile cluster = listed;
        for (ClusterFile.Node node : listed.nodes()) {
            if (runsInTheOriginal(node)) {
                cluster = cluster.with(node.withoutProcess());
            }
        }
        return cluster;
    }

    /** In doubt a process belongs here: a move to another file system also makes a copy, and leaves no other place to stop it from. */
    private boolean runsInTheOriginal(ClusterFile.Node node) {
        NodeDirectory home = NodeDirectory.of(path, node.id());
        Optional<Path> config = node.running().flatMap(ProcessIdentity::alive).flatMap(NodeProcess::configOf);
        try {
            return config.isPresent()
                    && !Files.isSameFile(config.get(), home.config())
                    && new DirectoryMark(home).isCopy();
        } catch (IOException goneOrUnreadable) {
            return false;
        }
    }

    /** Whether a new cluster can be created here. */
    boolean isVacant() throws IOException {
        if (!Files.exists(path)) {
            return true;
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.allMatch(entry -> entry.endsWith(LOCK));
        } catch (NotDirectoryException e) {
            return false;
        }
    }

    /** The directories of nodes, whether or not {@code cluster.json} lists them. */
    List<NodeDirectory> homes() throws IOException {
        return entries(ClusterDirectory::isNode).stream()
                .map(NodeDirectory::new)
                .toList();
    }

    /** Work that no other command on the same cluster may disturb. */
    interface Work<T> {
        T run() throws IOException, LocalClusterException;
    }

    /** Holds the directory's lock during the work; waits while another command or thread holds it. */
    <T> T whileLocked(Work<T> work) throws IOException, LocalClusterException {
        // A file lock belongs to the process: a second thread would get an exception instead of waiting.
        ReentrantLock ours = LOCKS.computeIfAbsent(path, directory -> new ReentrantLock());
        ours.lock();
        try {
            return whileLockedAgainstOthers(work);
        } finally {
            ours.unlock();
        }
    }

    private <T> T whileLockedAgainstOthers(Work<T> work) throws IOException, LocalClusterException {
        Files.createDirectories(path);
        PrivateFiles.tighten(path, DEPTH, ClusterDirectory::isOwn);
        try (FileChannel channel =
                FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // Closing the channel releases it.
            channel.lock();
            return work.run();
        } finally {
            PrivateFiles.tighten(path, DEPTH, ClusterDirectory::isOwn);
        }
    }

    /**
     * Deletes the cluster's own files, and then the directory, unless it has others or is reached by a link. Links in
     * it are removed, never followed.
     *
     * @return what was done, as a line
     */
    String purge() throws IOException {
        // The file that marks the directory as a cluster goes last, so that an interrupted deletion can be repeated.
        for (Path entry :
                entries(entry -> isOwn(entry) && !entry.endsWith(ClusterFile.NAME) && !entry.endsWith(LOCK))) {
            LocalTrees.delete(entry);
        }
        Files.deleteIfExists(path.resolve(ClusterFile.NAME));
        deleteLock();
        if (!isVacant()) {
            return "Deleted the cluster in " + display() + ", and kept what is not Metroon's: " + listing();
        }
        if (Files.isSymbolicLink(path)) {
            return "Deleted the cluster in " + display() + ", and kept the link and its empty directory";
        }
        Files.delete(path);
        return "Deleted " + display();
    }

    void deleteLock() throws IOException {
        Files.deleteIfExists(path.resolve(LOCK));
    }

    private static boolean isOwn(Path entry) {
        return isNode(entry)
                || entry.endsWith(LOCK)
                || OTHERS.matcher(name(entry)).matches();
    }

    private static boolean isNode(Path entry) {
        return NODE.matcher(name(entry)).matches();
    }

    private static String name(Path entry) {
        return String.valueOf(entry.getFileName());
    }

    private List<Path> entries(Predicate<Path> wanted) throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(wanted).sorted().toList();
        }
    }

    /** The first names in the directory, for people. */
    private String listing() throws IOException {
        List<Path> all = entries(entry -> !entry.endsWith(LOCK));
        return all.stream().limit(NAMES_SHOWN).map(ClusterDirectory::name).collect(Collectors.joining(", "))
                + (all.size() > NAMES_SHOWN ? " and " + (all.size() - NAMES_SHOWN) + " more" : "");
    }

    /** Deletes the directory and everything in it, whoever put it there. Links are removed, never followed. */
    public void delete() throws IOException {
        LocalTrees.delete(path);
    }

    /** The path for people, with {@code ~} for the home directory. */
    public String display() {
        Path home = HomeDirectory.ofProcess();
        return path.startsWith(home) && !path.equals(home) ? "~/" + home.relativize(path) : path.toString();
    }
}
