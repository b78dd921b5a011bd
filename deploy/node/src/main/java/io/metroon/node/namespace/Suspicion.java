package io.metroon.node.namespace;

import io.metroon.replica.disk.Disk;
import io.metroon.replica.disk.SmallFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What speaks against the state in a node's store, so that a restart doesn't forget it. Each finding is an empty file, for which a full
 * disk needs no block. Thread-safe.
 */
public final class Suspicion {
    /** For a namespace that no restart continues with. */
    static final Suspicion UNRECORDED = new Suspicion();

    private static final Logger LOG = LoggerFactory.getLogger(Suspicion.class);
    private static final String DOUBT = "store-doubt";
    private static final String WRONG = "store-wrong";

    private final @Nullable Disk disk;
    private volatile boolean doubt;
    private volatile boolean wrong;

    private Suspicion() {
        disk = null;
    }

    /** Reads the findings in a node's directory. */
    public Suspicion(Disk disk) throws IOException {
        this.disk = disk;
        doubt = disk.exists(DOUBT);
        wrong = disk.exists(WRONG);
    }

    /** Whether the state must answer nothing until a majority has the same. */
    public boolean isInDoubt() {
        return doubt || wrong;
    }

    /** Whether a majority had another state. */
    public boolean isWrong() {
        return wrong;
    }

    /** A command has failed, perhaps only here. Call it before a state without that command can be saved. */
    synchronized void doubt() {
        doubt = record(DOUBT, doubt, true);
    }

    /** A majority has the same state. */
    public synchronized void confirmed() {
        doubt = record(DOUBT, doubt, false);
    }

    synchronized void foundWrong() {
        wrong = record(WRONG, wrong, true);
    }

    /** A start has deleted the wrong state, durably. The checkpoint that it continues with may be wrong too. */
    public synchronized void discarded() {
        if (wrong) {
            doubt();
            wrong = record(WRONG, true, false);
        }
    }

    /** The node continues alone after a lost quorum, so its state is right by definition. */
    public synchronized void accepted() {
        rebuilt();
        confirmed();
    }

    synchronized void rebuilt() {
        wrong = record(WRONG, wrong, false);
    }

    /** Returns whether the file exists now. */
    private boolean record(String name, boolean exists, boolean wanted) {
        if (disk == null || exists == wanted) {
            return exists;
        }
        try {
            if (wanted) {
                SmallFile.write(disk, name, new byte[0]);
            } else {
                disk.delete(name);
            }
            disk.syncDirectory("");
            return wanted;
        } catch (IOException e) {
            if (wanted) {
                throw new UncheckedIOException("the file " + name + " can't be written", e);
            }
            LOG.warn("can't delete {}, so the next start will distrust the state: {}", name, String.valueOf(e));
            return true;
        }
    }
}
