package io.metroon.client;

import io.metroon.client.wire.PageMessage;
import io.metroon.client.wire.SpecialMessage;
import io.metroon.client.wire.StatMessage;
import io.metroon.client.wire.TypeMessage;
import io.metroon.client.wire.XattrMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads stats and pages from the messages of {@code metroon.proto}. Holds the fields
 * of one entry at a time; entries of a page share equal times and names of owners. Not thread-safe.
 */
final class StatProtobuf {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final MessageReader in;
    private byte[] name = {};
    private byte[] path = {'/'};
    private long inode;
    private int type;
    private int special;
    private long device;
    private long holeBytes;
    private long size;
    private int mode;
    private String owner = "";
    private String group = "";
    private Instant atime = Instant.EPOCH;
    private Instant mtime = Instant.EPOCH;
    private Instant ctime = Instant.EPOCH;
    private long version;
    private long contentVersion;
    private int nlink;
    private boolean contentAbsent;
    private boolean linkedIntoSnapshot;
    private @Nullable Octets target;
    private Map<String, Octets> xattrs = Map.of();
    private @Nullable Octets layout;
    private Instant recentTime = Instant.EPOCH;
    private String recentOwner = "";
    private String recentGroup = "";

    /** Reads stats from a message. */
    StatProtobuf(MessageReader in) {
        this.in = in;
    }

    /** Reads a {@code StatMessage}. */
    Stat stat() {
        readFields();
        return stat(MetroonPath.ofBytes(path));
    }

    /** Reads a {@code PageMessage}. The server writes the path before the entries. */
    Page page() {
        List<Entry> entries = new ArrayList<>();
        MetroonPath directory = MetroonPath.ROOT;
        String beginning = directory.beginningOfEntries();
        long revision = 0;
        String cursor = null;
        for (int field = in.next(); field != 0; field = in.next()) {
            switch (field) {
                case PageMessage.PATH_FIELD_NUMBER -> {
                    directory = MetroonPath.ofBytes(in.bytes());
                    beginning = directory.beginningOfEntries();
                }
                case PageMessage.REVISION_FIELD_NUMBER -> revision = in.number();
                case PageMessage.ENTRIES_FIELD_NUMBER -> entries.add(entry(beginning));
                case PageMessage.CURSOR_FIELD_NUMBER -> cursor = in.text("");
                default -> in.skip();
            }
        }
        return new Page(directory, revision, Collections.unmodifiableList(entries), cursor);
    }

    private Entry entry(String beginning) {
        clear();
        int outer = in.enter();
        readFields();
        in.leave(outer);
        Octets known = Octets.owned(name);
        return new Entry(known, stat(MetroonPath.entry(beginning, known)));
    }

    /** Fields with their default may be missing in the message. */
    private void clear() {
        owner = "";
        group = "";
        atime = Instant.EPOCH;
        mtime = Instant.EPOCH;
        ctime = Instant.EPOCH;
        inode = 0;
        type = 0;
        special = 0;
        device = 0;
        holeBytes = 0;
        size = 0;
        mode = 0;
        version = 0;
        contentVersion = 0;
        nlink = 0;
        contentAbsent = false;
        linkedIntoSnapshot = false;
        target = null;
        xattrs = Map.of();
        layout = null;
    }

    private EntryType type() {
        return switch (type) {
            case TypeMessage.FILE_VALUE -> fileType();
            case TypeMessage.DIRECTORY_VALUE -> EntryType.DIRECTORY;
            case TypeMessage.SYMLINK_VALUE -> EntryType.SYMLINK;
            default ->
                throw new UnavailableException("the server sent an entry type this client does not know: " + type);
        };
    }

    private EntryType fileType() {
        return switch (special) {
            case SpecialMessage.FIFO_VALUE -> EntryType.FIFO;
            case SpecialMessage.SOCKET_VALUE -> EntryType.SOCKET;
            case SpecialMessage.BLOCK_DEVICE_VALUE -> EntryType.BLOCK_DEVICE;
            case SpecialMessage.CHARACTER_DEVICE_VALUE -> EntryType.CHARACTER_DEVICE;
            default -> EntryType.FILE;
        };
    }

    private Stat stat(MetroonPath of) {
        return new Stat(
                of,
                inode,
                type(),
                size,
                mode,
                owner,
                group,
                atime,
                mtime,
                ctime,
                version,
                contentVersion,
                nlink,
                contentAbsent,
                target,
                xattrs.isEmpty() ? xattrs : Map.copyOf(xattrs),
                layout,
                device,
                holeBytes,
                linkedIntoSnapshot);
    }

    private void readFields() {
        for (int field = in.next(); field != 0; field = in.next()) {
            switch (field) {
                case StatMessage.NAME_FIELD_NUMBER -> name = in.bytes();
                case StatMessage.PATH_FIELD_NUMBER -> path = in.bytes();
                case StatMessage.INODE_FIELD_NUMBER -> inode = in.number();
                case StatMessage.TYPE_FIELD_NUMBER -> type = (int) in.number();
                case StatMessage.SPECIAL_FIELD_NUMBER -> special = (int) in.number();
                case StatMessage.DEVICE_FIELD_NUMBER -> device = in.number();
                case StatMessage.HOLE_BYTES_FIELD_NUMBER -> holeBytes = in.number();
                case StatMessage.LINKED_INTO_SNAPSHOT_FIELD_NUMBER -> linkedIntoSnapshot = in.number() != 0;
                case StatMessage.SIZE_FIELD_NUMBER -> size = in.number();
                case StatMessage.MODE_FIELD_NUMBER -> mode = (int) in.number();
                case StatMessage.OWNER_FIELD_NUMBER -> owner = recentOwner = in.text(recentOwner);
                case StatMessage.GROUP_FIELD_NUMBER -> group = recentGroup = in.text(recentGroup);
                case StatMessage.ATIME_FIELD_NUMBER -> atime = time(in.int64());
                case StatMessage.MTIME_FIELD_NUMBER -> mtime = time(in.int64());
                case StatMessage.CTIME_FIELD_NUMBER -> ctime = time(in.int64());
                case StatMessage.VERSION_FIELD_NUMBER -> version = in.number();
                case StatMessage.CONTENT_VERSION_FIELD_NUMBER -> contentVersion = in.number();
                case StatMessage.NLINK_FIELD_NUMBER -> nlink = (int) in.number();
                case StatMessage.CONTENT_ABSENT_FIELD_NUMBER -> contentAbsent = in.number() != 0;
                case StatMessage.TARGET_FIELD_NUMBER -> target = Octets.owned(in.bytes());
                case StatMessage.XATTRS_FIELD_NUMBER -> readXattr();
                case StatMessage.LAYOUT_FIELD_NUMBER -> layout = Octets.owned(in.bytes());
                default -> in.skip();
            }
        }
    }

    private Instant time(long nanos) {
        long second = Math.floorDiv(nanos, NANOS_PER_SECOND);
        int nano = (int) (nanos - second * NANOS_PER_SECOND);
        if (recentTime.getEpochSecond() != second || recentTime.getNano() != nano) {
            recentTime = Instant.ofEpochSecond(second, nano);
        }
        return recentTime;
    }

    private void readXattr() {
        String key = "";
        Octets value = Octets.of("");
        int outer = in.enter();
        for (int field = in.next(); field != 0; field = in.next()) {
            switch (field) {
                case XattrMessage.NAME_FIELD_NUMBER -> key = in.text("");
                case XattrMessage.VALUE_FIELD_NUMBER -> value = Octets.owned(in.bytes());
                default -> in.skip();
            }
        }
        in.leave(outer);
        if (xattrs.isEmpty()) {
            xattrs = new HashMap<>();
        }
        xattrs.put(key, value);
    }
}
