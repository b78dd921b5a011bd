package io.metroon.namespace;

/**
 * The rules that depend on the {@link FeatureLevel}. A change of what a command decides or stores gets a constant here, with the level
 * of the next release. The old rule stays, since a cluster follows it until all its members are upgraded.
 */
public enum Feature {
    /** Commands carry the time of the log clock. Without it, that clock follows the time stamps of entries. */
    LOG_CLOCK(10),
    /** A stored refusal has a code instead of a sentence, and expires after minutes. The oldest key makes room for a new one. */
    BRIEF_REFUSALS(10),
    /** Directories know their names and how long the paths below them are. No entry gets deeper than a path can name. */
    PATH_BOUNDS(10),
    /** Each client has a share of the idempotency keys, and can number its requests in a session. */
    SESSIONS(10),
    /** The inodes of files and symlinks are stored in their directory entries. */
    EMBEDDED_INODES(10),
    /** There are users and tokens, and permissions are checked. */
    USERS(10),
    /** Directories have snapshots, schedules and restores. The name {@code .snapshot} is reserved. */
    SNAPSHOTS(10),
    /** A recursive delete puts the directory in the trash. */
    TRASH(10),
    /** Each log entry has a budget of rows and bytes, and replies count with their real size. */
    BUDGETS(11),
    /** Users, tokens and the directories with snapshots are indexed. */
    INDEXES(11),
    /** The entries of a large restore keep their inode numbers when they are written. */
    STABLE_NUMBERS(11),
    /** No step of a restore is refused, and none costs more than its entries. */
    BOUNDED_RESTORES(11),
    /** Schedules follow the wall clock, and delete a snapshot only for a new one. */
    WALL_CLOCK_SCHEDULES(11),
    /** No restore, snapshot, refusal or new user gives anybody more rights or names. */
    STRICT_RIGHTS(11),
    /** There are hard links, special files, writes in place, leases, delegations and anchors. Directories count their subdirectories. */
    POSIX(11),
    /** Directories, users and groups have sums of their usage, and may have quotas. */
    QUOTAS(11),
    /** No user can take all of what the cluster has a fixed amount of. */
    SHARES(12),
    /** A file counts once for its owner and group. The locks above each of its names protect it. */
    LINKED_FILES(12),
    /** Sums, quotas and snapshots above a delegation go on without a holder that ignores recalls. */
    SILENT_HOLDERS(12),
    /** A token for a directory can't change the quota of that directory, or end a lock above it. */
    TOKEN_LIMITS(12),
    /** There are S3's objects and multipart uploads. */
    OBJECTS(12),
    /** A change of a file with several names reads no paths, and preserves the file's rows once. Sums count towards the budget. */
    BOUNDED_LINKS(12),
    /** Every duty of housekeeping ends with the budget of its entry, and none spends that before its first change. */
    BOUNDED_HOUSEKEEPING(12),
    /** The preimages of names are indexed by snapshot. */
    PREIMAGE_INDEX(12),
    /** A token that only reads can take a lease, open files for reading, and take shared locks. */
    READERS_LEASES(12),
    /** An open can create a file without a name, and give it one later. */
    TEMPORARY_FILES(12),
    /** A copy to a handle gives an empty file the content of another. */
    COPIED_CONTENT(12),
    /** An anchor can require that the rights on its path are those that the client knows. */
    RIGHTS_IN_ANCHORS(12),
    /** A write into content of many chunks turns only the extents that it touches into pieces. */
    SPANS(12),
    /** Writers are told the room for their file, and a write can wait for the one before it. */
    WRITE_BEHIND(12),
    /** A lease that is not renewed keeps what it holds until another client needs that. */
    LAPSED_LEASES(12),
    /** A stored refusal says which limit of a quota was exceeded. */
    STORED_QUOTA_LIMITS(12),
    /** A user can be allowed to act for others. There are job tokens, and users know when they were added. */
    PROXY_USERS(12),
    /** A recursive delete can bypass the trash where that would fill the quota of a user or group. */
    FREEING_DELETES(12),
    /** A small write into inline content of over 4 KiB turns it into pieces, instead of rewriting all of it. */
    SMALL_WRITES(12),
    /** Content that changes in place is listed for packing. */
    PACKING(12),
    /** A chunk that loses its last reference never gets another, and waits in a list for its deletion. */
    DEAD_CHUNKS(12),
    /** A tree of any size can be delegated, also with hard links and its holder's open files. Stamps cover links and writes in place. */
    WIDE_DELEGATIONS(12),
    /** Clients tell which advisory locks they wait for, and a wait that would be a deadlock is refused. */
    LOCK_WAITS(12),
    /** The log has each member's settings of retention, and the end of a move to a bucket. */
    AGREED_RETENTION(13),
    /** A stored batch renews its delegation. Reads pass one that has lapsed, and only a change that succeeds there ends it. */
    LASTING_DELEGATIONS(13),
    /** The pause after a recall ends soon after the last delegation that it has waited for. */
    SHORT_PAUSES(13),
    /** A delegation can be read-only: it stops only changes, and ends within seconds unless it is renewed. */
    READ_DELEGATIONS(13),
    /** Objects have tags and ACLs, and buckets have settings. S3 widens no rights, hides directories that others use, and metadata ends with its content. */
    SHARED_OBJECTS(13),
    /** The extended attributes of an entry have a sixteenth more room, so that Linux's largest value fits with its name and a few others. */
    LARGE_XATTRS(14),
    /** No restore changes the settings of a bucket, or what is public. */
    KEPT_SETTINGS(14),
    /** Files and directories know when they arrived at their path. The time and age of an object count from then. */
    ARRIVAL_TIMES(14),
    /** Expired objects go to the trash, from which they come back singly. */
    UNDONE_EXPIRY(14),
    /** Closing a file or a directory above it ends its being public, and the ACL {@code public-read} opens it. */
    CLOSED_OBJECTS(14),
    /** Who may write a directory may write those that S3 makes in it, and tag its objects. */
    SHARED_PARENTS(14),
    /** A bucket policy can have wildcards, conditions and denials, and allow writes. */
    POLICIES(14),
    /** Directories can keep the versions of their entries. */
    VERSIONS(14),
    /** A token can revoke those that it has made, and a superuser's also the tokens and leases below its directory. Its path may forbid symlinks. */
    NESTED_TOKENS(14),
    /** The quota of a token's directory counts the nameless files and large extended attributes that the token stores. */
    HIDDEN_USAGE(14),
    /** Snapshots can be locked, and the members agree on a bound of all locks. */
    RETENTION_LOCKS(14),
    /** A superuser can give any user a key for S3, also with a chosen id and secret. */
    CHOSEN_KEYS(14),
    /** A write that a client has buffered before it was cut off doesn't land over what others have written meanwhile. Nor does a sole writer's after a restore. */
    LATE_WRITES(14),
    /** A new quota or schedule doesn't end a lapsed delegation, whose holder may be waiting for room. */
    WAITING_HOLDERS(14),
    /** A lapsed delegation outlasts the commands that leave its tree, and the places and rights above it, as they are. No snapshot or token is made below its directory. */
    SPARED_HOLDERS(14),
    /** A put that takes the place of hidden directories recalls the read delegations among them. */
    RECALLING_PUTS(14),
    /** A multipart upload expires also after a restore, an undelete or a rename has brought it back. */
    RETURNED_UPLOADS(14),
    /** A multipart upload keeps the conditions of its begin among its headers. Earlier releases would make them the object's. */
    CONDITIONAL_UPLOADS(14),
    /** A stat tells whether a symlink has led into a snapshot. Stored replies keep that. */
    SNAPSHOT_LINKS(14),
    /** The log has the keys that encrypt the bucket and the archive. */
    ENCRYPTION(14),
    /** A guard can require the state of one entry besides its alternatives about others. */
    JOINT_CONDITIONS(14),
    /** The log says where the archive has begun, so that no leader takes one that has vanished for a new one. */
    RECORDED_ARCHIVE(14),
    /** A condition can name an inode without a version. */
    INODE_CONDITIONS(14),
    /** A guard can ask whether an entry exists. */
    ABSENCE_GUARDS(14),
    /** A tree that is too large for one delete is refused for its locks and versions first. */
    LOCKED_LARGE_TREES(14),
    /** Large stored replies have a bound in bytes. Beyond it, keys lose their replies and stay. */
    BOUNDED_REPLIES(14),
    /** The later parts of a batch are stored for longer than its first, and the refusal of an anchor is stored like others. */
    COMPLETE_REPLAYS(14),
    /** A schedule is stopped neither by a name that is taken, nor by a lack of room, nor by a user who holds its snapshots. */
    STEADY_SCHEDULES(14),
    /** A schedule pauses while its directory is in the trash. */
    PAUSED_SCHEDULES(14),
    /** A small rollback restores nothing in a directory that it replaces with a copy. */
    COPIES_IN_ROLLBACKS(14),
    /** Housekeeping frees chunks also while deleted trees and snapshots are left to free. */
    CHUNKS_BESIDE_TREES(14),
    /** A change of a user can require that the password was not set since it was read. */
    CONDITIONAL_USERS(14),
    /** A directory into which a large restore has yet to write can't move under a further quota, since that has reserved nothing. */
    RESERVED_MOVES(14),
    /** A restore in place frees the directories that it replaces before the quotas are checked. */
    FREEING_RESTORES(14),
    /** The quota of a deleted directory refuses no change of the entries that are left. */
    ENDED_QUOTAS(14),
    /** Removing a name of a file with several needs each exclusive lock on the file or above that name. */
    LINKED_REMOVALS(14);

    private final int level;

    Feature(int level) {
        this.level = level;
    }

    /** The first level that has it. */
    public int level() {
        return level;
    }

    public boolean isIn(int featureLevel) {
        return featureLevel >= level;
    }
}
