package io.metroon.localcluster;

import io.metroon.replica.LossOfQuorumRecovery.Assessment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last resort when a quorum is lost permanently: one survivor continues alone, and the others' data can never be used again. All
 * nodes must be stopped.
 */
public sealed interface QuorumRecovery permits LocalQuorumRecovery, HostQuorumRecovery {
    /**
     * A node that still has its data.
     *
     * @param node its number
     * @param assessment what is kept and lost by continuing with it
     * @param content what it lacks of the large files in that state
     */
    record Survivor(int node, Assessment assessment, Lacking content) {}

    /**
     * The chunks of files that are neither on a survivor's disks nor in its bucket.
     *
     * @param list a temporary file with a line for each file that needs them, since there may be millions
     * @param id changes with that list, and with the end of the log
     * @param notes why they may still exist, a sentence each
     * @param unchecked why nothing is known about them; empty if it is
     */
    record Lacking(long chunks, @Nullable Path list, String id, List<String> notes, String unchecked) {
        /** The lines of the list. The caller closes the stream. */
        @SuppressWarnings("StreamResourceLeak") // see above
        public Stream<String> files() throws IOException {
            return list == null ? Stream.empty() : Files.lines(list);
        }
    }

    /**
     * The survivors, the one with the newest data first.
     *
     * @throws LocalClusterException when a node runs, none survived, or the quorum is not lost
     */
    List<Survivor> survivors() throws IOException, LocalClusterException;

    /**
     * Makes the survivor a cluster of one.
     *
     * @param agreed the survivor as returned by {@link #survivors}, whose losses the operator accepted
     * @return the new epoch
     * @throws LocalClusterException when a node runs
     */
    long proceed(Survivor agreed) throws IOException, LocalClusterException;

    /** What the operator does after that, a sentence. */
    String next();
}
