package io.metroon.namespace.store;

import java.util.Arrays;

/**
 * The tables of a {@link NamespaceStore}. Keys sort as unsigned bytes, and integers in keys are big-endian, so that
 * they sort as numbers. Snapshots hold the replicated tables in the order given here.
 */
public enum Table {
    /** Parent inode (8), name → type, inode, and the attributes of most files and symlinks. */
    DENTRY(1, 1),
    /** Inode (8) → attributes, unless they are in {@link #DENTRY}. */
    INODE(2, 2),
    /** Inode (8) → the content of an inline file that is not empty. */
    CONTENT(3, 3),
    /** Inode (8) → extended attributes, sorted by name. */
    XATTR(4, 4),
    /** Inode (8) → opaque layout. */
    LAYOUT(5, 5),
    /**
     * User length (2), user, idempotency key → expiry, fingerprint, revision, first reply. Also:
     *
     * <ul>
     *   <li>0xFFFE (2), beginning of a session (8), user, lane → the same of the lane's last request, and its number;
     *   <li>0xFFFD (2) → the last beginning of a session that has lost a lane;
     *   <li>0xFFFF (2), client → how many keys and lanes it holds.
     * </ul>
     */
    KEY(6, 6),
    /** Expiry in log time (8), key of {@link #KEY} → the client that holds it. Orders keys by expiry. */
    EXPIRY(7, 7),
    /** Inode (8) of a deleted directory whose entries are not freed yet → nothing. */
    DETACHED(8, 8),
    /** Content (8), end offset (8) → start offset, chunks: a part of a chunked content. */
    EXTENT(40, 9),
    /** SHA-256 (32), deadline (8) → number of references from extents, length of the chunk. */
    CHUNK(41, 10),
    /** Deadline (8), content (8) of an unfinished upload → its size so far. */
    UPLOAD(42, 11),
    /** Log time of the deletion (8), deleted content (8) → nothing. */
    DOOMED(43, 12),
    /** Has no rows. The {@link StateHeader} counts under this code in the digest. */
    META(9, 0),
    /** Locks on entries, in four kinds of rows: see {@code LockView}. */
    LOCK(20, 13),
    /** Name → password, groups: a user. */
    USER(44, 14),
    /** Log slot (8) that created it → user, hash, scope, expiry, label: a token. */
    TOKEN(45, 15),
    /**
     * Directory (8), name → a snapshot of the directory. Also:
     *
     * <ul>
     *   <li>directory (8) → when its snapshots changed last;
     *   <li>-1 (8), directory (8), name → a schedule: interval, how many are kept, when the next one is due;
     *   <li>0 (8), revision (8) → nothing: a deleted snapshot, some of whose rows in {@link #PAST} are not freed yet;
     *   <li>the same → its directory: a deleted snapshot that a restore still reads.
     * </ul>
     */
    SNAPSHOT(46, 16),
    /** Revision of a snapshot (8), directory (8) → which snapshots need the rows of {@link #PAST} from there. */
    PAST_DIRECTORY(47, 17),
    /**
     * Code of a table (1), key of a row there, 0 (1), revision of a snapshot (8) → the row as the snapshot shows it, from before
     * its first change since.
     */
    PAST(48, 18),
    /** Content (8) → how many files and rows of {@link #PAST} have it, without the first. */
    SHARED(49, 19),
    /** Deleted directories that can be undeleted, in several kinds of rows: see {@code TrashView}. */
    TRASH(50, 20),
    /** 0 (1) → how many entries and bytes {@link #PAST} has. */
    PAST_SUM(51, 21),
    /** Directory (8), revision (8) of a row in {@link #DENTRY}, name → nothing: the name is newer than a snapshot. */
    NEW_NAME(52, 22),
    /** Restores that are being written: see {@code Restores}. */
    RESTORE(53, 23),
    /** What commands have used below them: see {@code RestoreMarks}. */
    RESTORE_MARK(54, 24),
    /** Directory (8), directory in it (8) → nothing: the second has snapshots, or one below it has. */
    SNAPSHOT_BELOW(55, 25),
    /** Users by group, and tokens by user and by expiry: see {@code AccountIndex}. */
    ACCOUNT_INDEX(56, 26),
    /** Code (1) → a number: see {@code RowCounter}. */
    COUNTER(57, 27);

    /** Every snapshot has the tables up to this code. Later tables are left out while they are empty. */
    private static final int FIRST_VERSION_CODES = 8;

    private final int code;
    /** Its position in snapshots and in runs. */
    private final byte order;

    Table(int code, int order) {
        this.code = code;
        this.order = (byte) order;
    }

    /** The code of this table in digests and snapshots: 1 to 127, never reused; 10 was used. */
    public int code() {
        return code;
    }

    /** Whether a snapshot leaves the table out while it is empty, so that older releases can read it. */
    boolean optional() {
        return code > FIRST_VERSION_CODES;
    }

    /** Whether it is part of snapshots. */
    public boolean replicated() {
        return this != META;
    }

    /** The place of a row among those of all tables, in the order of a snapshot: the table's number, then the key. */
    byte[] place(byte[] key) {
        byte[] place = new byte[1 + key.length];
        place[0] = order;
        System.arraycopy(key, 0, place, 1, key.length);
        return place;
    }

    /** Whether a place is in this table. */
    boolean hasPlace(byte[] place) {
        return place[0] == order;
    }

    /** The first place after all rows of this table. */
    byte[] end() {
        return new byte[] {(byte) (order + 1)};
    }

    /** The key of the row at a place. */
    static byte[] key(byte[] place) {
        return Arrays.copyOfRange(place, 1, place.length);
    }
}
