package io.metroon.namespace;

import io.metroon.namespace.bytes.UnknownFormatException;

/**
 * The version of the state machine's behaviour, a number in replicated state. Every release implements all levels up to
 * its newest and follows the one in force, so nodes of two releases reach the same state. The leader raises the level
 * with {@link Command.RaiseLevel} once every member supports the next one. It never decreases.
 */
public final class FeatureLevel {
    /** The behaviour of the first release. Every new state begins here. */
    public static final int FIRST = 1;
    /**
     * Commands carry the log clock's time, which no longer follows the leader's wall clock. Stored refusals hold a code
     * instead of a sentence, and expire after minutes instead of a day. No entry can get deeper than a path can name.
     */
    public static final int SECOND = 2;
    /**
     * Each client has a share of the idempotency keys, and can number its requests in a session. The inodes of files and
     * symlinks are embedded in their directory entries.
     */
    public static final int THIRD = 3;
    /**
     * Commands may have a {@link Caller}, whose permissions are checked. Access control lists have an effect. There are
     * users and tokens.
     */
    public static final int FOURTH = 4;
    /** Directories can have snapshots, in {@code .snapshot}. Each directory's row has its name. */
    public static final int FIFTH = 5;
    /** A directory can be set back to a snapshot. */
    public static final int SIXTH = 6;
    /** Snapshots can be taken regularly. */
    public static final int SEVENTH = 7;
    /**
     * A recursive delete puts the directory in the trash. Entries can be restored from a snapshot, and large restores are written in the
     * background. What snapshots keep is counted, and names that are newer are indexed.
     */
    public static final int EIGHTH = 8;

    /** A directory can be changed while a large restore of it is written. */
    public static final int NINTH = 9;

    /** Nothing waits for a large restore: its rows are written with the revision of its command, and there can be several. */
    public static final int TENTH = 10;

    /**
     * Each log entry has a budget of rows and bytes. Directories with snapshots, users and tokens are indexed. Entries of a large restore
     * keep their inode numbers. Schedules follow the wall clock. No restore widens rights.
     */
    public static final int ELEVENTH = 11;

    /** The highest level that this release supports. */
    public static final int NEWEST = ELEVENTH;

    private FeatureLevel() {}

    /** The first level at which every member knows a command. */
    public static int of(Command command) {
        if (command instanceof Command.As as) {
            return Math.max(FOURTH, of(as.command()));
        }
        if (command instanceof Command.Guarded guarded) {
            return of(guarded.command());
        }
        if (command instanceof Command.Snapshot snapshot) {
            return of(snapshot.change());
        }
        if (command instanceof Command.Trash) {
            return EIGHTH;
        }
        return command instanceof Command.Account ? FOURTH : FIRST;
    }

    private static int of(SnapshotChange change) {
        if (change instanceof SnapshotChange.Restore) {
            return EIGHTH;
        }
        if (change instanceof SnapshotChange.Schedule) {
            return SEVENTH;
        }
        return change instanceof SnapshotChange.Rollback ? SIXTH : FIFTH;
    }

    /**
     * Checks that this release supports a level.
     *
     * @throws UnknownFormatException for a level above {@link #NEWEST}: this node needs a newer release
     */
    public static int requireKnown(int level) {
        if (level < FIRST || level > NEWEST) {
            throw UnknownFormatException.ofLevel(level, NEWEST);
        }
        return level;
    }
}
