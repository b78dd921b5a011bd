package io.metroon.namespace.tree;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.Stat.ContentState;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of one inode. They are stored in a row of {@link Table#INODE}, or in the inode's {@link Dentry}.
 *
 * <p>A change sets {@code version} to its log revision, or to the previous version plus one if that is greater. So
 * every change increases it, also several changes in one batch.
 *
 * @param hasRow whether there is a row in {@link Table#INODE}
 * @param nlink as in {@link Stat}; 0 for a file that only handles keep
 * @param parent the parent of a directory, for {@code ..} and to prevent moves into itself; otherwise 0
 * @param content where a file's bytes are; an INLINE file that isn't empty has a row in {@link Table#CONTENT}
 * @param hasXattrs whether there is a row in {@link Table#XATTR}
 * @param hasLayout whether there is a row in {@link Table#LAYOUT}
 * @param target the text of a symlink, otherwise absent
 * @param contentNumber the key of a CHUNKED file's content in {@link Table#EXTENT} or {@link Table#PIECE}, otherwise 0
 * @param bounds how long the paths below a directory are
 * @param holders whose snapshots need what is below a directory, apart from those at and above it
 * @param name of a directory; absent for the root, and for one that got it without {@code Feature.PATH_BOUNDS}
 * @param alias the number that users see, if a large restore made the inode ; otherwise 0
 * @param device as in {@link Stat}, as the next
 * @param arrivedNanos when a file got its bytes or its newest name, or 0 if that is its change time; when a directory was last moved, or 0. Users can't set it
 */
public record Inode(
        long number,
        EntryType type,
        boolean hasRow,
        int mode,
        int nlink,
        long size,
        long atimeNanos,
        long mtimeNanos,
        long ctimeNanos,
        long version,
        long contentVersion,
        long parent,
        String owner,
        String group,
        ContentState content,
        boolean hasXattrs,
        boolean hasLayout,
        byte @Nullable [] target,
        long contentNumber,
        PathBounds bounds,
        Holders holders,
        byte @Nullable [] name,
        long alias,
        long device,
        long holeBytes,
        long arrivedNanos) {
    private static final int ABSENT = 1;
    private static final int XATTRS = 2;
    private static final int LAYOUT = 4;
    private static final int CHUNKED = 8;
    private static final int BOUNDS = 16;
    private static final int HOLDERS = 32;
    private static final int NAMED = 64;
    private static final int ALIAS = 128;

    /** In place of {@link #BOUNDS} in an embedded inode: it has several names, a device number or holes. */
    private static final int EXTENDED = 16;

    /** Added to the names of the bounds for {@link PathBounds#links}. */
    private static final int LINKS = 0x8000;

    /** What an inode takes on the heap, without its texts and holders; and what a holder takes. */
    private static final int HEAP_BYTES = 250;

    private static final int HOLDER_HEAP_BYTES = 80;

    /** The inode number that users see. */
    public long shownNumber() {
        return alias == 0 ? number : alias;
    }

    /** When a file got its bytes or its newest name. For one from before {@code Feature.ARRIVAL_TIMES} it may be later. */
    public long arrivalNanos() {
        return arrivedNanos == 0 ? ctimeNanos : arrivedNanos;
    }

    /** Heap that it takes, approximately. */
    public int heapBytes() {
        int texts = 2 * (owner.length() + group.length())
                + (target == null ? 0 : target.length)
                + (name == null ? 0 : name.length);
        return HEAP_BYTES + texts + HOLDER_HEAP_BYTES * holders.revisions().size();
    }

    public boolean isDirectory() {
        return type == EntryType.DIRECTORY;
    }

    public boolean isFile() {
        return type == EntryType.FILE;
    }

    /** Whether it is a file with several names. */
    public boolean isLinked() {
        return nlink > 1 && !isDirectory();
    }

    /** Whether there is a row in {@link Table#CONTENT}. */
    public boolean hasContentRow() {
        return isFile() && content == ContentState.INLINE && size > 0;
    }

    /** The size of the content that this cluster stores. */
    public long storedBytes() {
        return content == ContentState.ABSENT ? 0 : size - holeBytes;
    }

    /** Whether the bytes are in chunks. */
    public boolean isChunked() {
        return content == ContentState.CHUNKED;
    }

    /** The content of a file that {@link #isChunked}. */
    public Extents.Whole chunks() {
        return new Extents.Whole(contentNumber, size, holeBytes);
    }

    /** An entry for this inode, without its attributes. */
    public Dentry dentry() {
        return new Dentry(number, type);
    }

    /** The attributes for a reply. */
    public Stat stat(FilePath path, Map<String, byte[]> xattrs, byte @Nullable [] layout) {
        return new Stat(
                path.with(null),
                shownNumber(),
                type,
                target != null ? target.length : size,
                mode,
                owner,
                group,
                atimeNanos,
                mtimeNanos,
                ctimeNanos,
                version,
                contentVersion,
                nlink,
                content,
                target,
                xattrs,
                layout,
                device,
                holeBytes);
    }

    private int flags() {
        int flags = (hasXattrs ? XATTRS : 0) | (hasLayout ? LAYOUT : 0) | (alias == 0 ? 0 : ALIAS);
        return flags | (content == ContentState.ABSENT ? ABSENT : content == ContentState.CHUNKED ? CHUNKED : 0);
    }

    /** The value of the row in {@link Table#INODE}. */
    public byte[] encode(long revision) {
        int flags = flags() | (bounds.equals(PathBounds.NONE) ? 0 : BOUNDS);
        flags |= (holders.isEmpty() ? 0 : HOLDERS) | (name == null ? 0 : NAMED);
        ByteWriter bytes = RowFormat.begin(revision, 96).int8(type.code()).int8(flags);
        bytes.int16(mode).int32(nlink).int64(size);
        bytes.int64(atimeNanos).int64(mtimeNanos).int64(ctimeNanos);
        bytes.int64(version).int64(contentVersion).int64(parent);
        bytes.string(owner).string(group).optionalBytes(target);
        if (isChunked()) {
            bytes.int64(contentNumber);
        }
        if ((flags & BOUNDS) != 0) {
            bytes.int8(bounds.nameBytes())
                    .int16(bounds.names() | (bounds.links() ? LINKS : 0))
                    .int16(bounds.bytes());
        }
        if (!holders.isEmpty()) {
            holders.write(bytes);
        }
        if (name != null) {
            bytes.int8(name.length).raw(name);
        }
        if (alias != 0) {
            bytes.varint(alias);
        }
        if (device != 0 || holeBytes != 0 || arrivedNanos != 0) {
            bytes.varint(device).varint(holeBytes);
        }
        if (arrivedNanos != 0) {
            bytes.int64(arrivedNanos);
        }
        return bytes.toBytes();
    }

    public static Inode decode(long number, byte[] value) {
        ByteReader in = RowFormat.payload(value);
        EntryType type = EntryType.ofCode(in.int8());
        int flags = in.int8();
        return new Inode(
                number,
                type,
                true,
                in.int16(),
                in.int32(),
                in.int64(),
                in.int64(),
                in.int64(),
                in.int64(),
                in.int64(),
                in.int64(),
                in.int64(),
                in.string(),
                in.string(),
                contentState(flags),
                (flags & XATTRS) != 0,
                (flags & LAYOUT) != 0,
                in.optionalBytes(),
                (flags & CHUNKED) != 0 ? in.int64() : 0,
                (flags & BOUNDS) != 0 ? bounds(in) : PathBounds.NONE,
                (flags & HOLDERS) != 0 ? Holders.read(in) : Holders.NONE,
                (flags & NAMED) != 0 ? in.raw(in.int8()) : null,
                (flags & ALIAS) != 0 ? in.varint() : 0,
                in.atEnd() ? 0 : in.varint(),
                in.atEnd() ? 0 : in.varint(),
                in.atEnd() ? 0 : in.int64());
    }

    public static byte[] encodeXattrs(SortedMap<String, byte[]> xattrs) {
        ByteWriter bytes = new ByteWriter(256);
        xattrs.forEach((name, value) -> bytes.string(name).bytes(value));
        return bytes.toBytes();
    }

    private static PathBounds bounds(ByteReader in) {
        int nameBytes = in.int8();
        int names = in.int16();
        return new PathBounds(nameBytes, names & ~LINKS, in.int16(), (names & LINKS) != 0);
    }

    /**
     * Writes the rest of a {@link Dentry}: what an inode other than a directory has. Most of the differences are zero
     * and take one byte.
     */
    void embed(ByteWriter bytes) {
        boolean extended = nlink != 1 || device != 0 || holeBytes != 0;
        bytes.int8(flags() | (extended ? EXTENDED : 0)).int16(mode).varint(size);
        bytes.int64(ctimeNanos).varint(ctimeNanos - mtimeNanos).varint(ctimeNanos - atimeNanos);
        bytes.varint(version).varint(version - contentVersion);
        bytes.string(owner).string(group);
        if (isChunked()) {
            bytes.varint(contentNumber);
        }
        if (alias != 0) {
            bytes.varint(alias);
        }
        if (extended) {
            bytes.varint(nlink).varint(device).varint(holeBytes);
        }
        if (target != null) {
            bytes.raw(target);
        } else if (arrivedNanos != 0) {
            bytes.varint(ctimeNanos - arrivedNanos);
        }
    }

    /** Reads what {@link #embed} wrote. A sibling probably has the same owner and group, whose strings are then shared. */
    static Inode embedded(long number, EntryType type, ByteReader in, @Nullable Inode sibling) {
        int flags = in.int8();
        int mode = in.int16();
        long size = in.varint();
        long ctimeNanos = in.int64();
        long mtimeNanos = ctimeNanos - in.varint();
        long atimeNanos = ctimeNanos - in.varint();
        long version = in.varint();
        long contentVersion = version - in.varint();
        String owner = sibling == null ? in.string() : in.string(sibling.owner);
        String group = sibling == null ? in.string() : in.string(sibling.group);
        long contentNumber = (flags & CHUNKED) != 0 ? in.varint() : 0;
        long alias = (flags & ALIAS) != 0 ? in.varint() : 0;
        boolean extended = (flags & EXTENDED) != 0;
        int nlink = extended ? (int) in.varint() : 1;
        long device = extended ? in.varint() : 0;
        long holeBytes = extended ? in.varint() : 0;
        return new Inode(
                number,
                type,
                false,
                mode,
                nlink,
                size,
                atimeNanos,
                mtimeNanos,
                ctimeNanos,
                version,
                contentVersion,
                0,
                owner,
                group,
                contentState(flags),
                (flags & XATTRS) != 0,
                (flags & LAYOUT) != 0,
                type == EntryType.SYMLINK ? in.rest() : null,
                contentNumber,
                PathBounds.NONE,
                Holders.NONE,
                null,
                alias,
                device,
                holeBytes,
                in.atEnd() ? 0 : ctimeNanos - in.varint());
    }

    private static ContentState contentState(int flags) {
        if ((flags & CHUNKED) != 0) {
            return ContentState.CHUNKED;
        }
        return (flags & ABSENT) != 0 ? ContentState.ABSENT : ContentState.INLINE;
    }

    /** A draft of the next state, with a new version and change time. */
    public Draft change(long revision, long nowNanos) {
        Draft draft = new Draft(this);
        draft.version = Math.max(revision, version + 1);
        draft.ctimeNanos = nowNanos;
        return draft;
    }

    /** A draft that keeps version and change time. */
    public Draft draft() {
        return new Draft(this);
    }

    /** The rows of its content, extended attributes and layout. */
    public List<RowKey> dependentRows() {
        List<RowKey> keys = new ArrayList<>();
        if (hasContentRow()) {
            keys.add(new TreeKey.Content(number));
        }
        if (hasXattrs) {
            keys.add(new TreeKey.Xattrs(number));
        }
        if (hasLayout) {
            keys.add(new TreeKey.Layout(number));
        }
        return keys;
    }

    /** A new inode, with all times now and both versions equal to the revision. */
    public static Draft create(long number, EntryType type, long revision, long nowNanos) {
        Draft draft = new Draft(number, type, false);
        draft.mode = type == EntryType.SYMLINK ? 0777 : type == EntryType.DIRECTORY ? 0755 : 0644;
        draft.version = revision;
        draft.atimeNanos = nowNanos;
        draft.ctimeNanos = nowNanos;
        draft.bytesChanged();
        return draft;
    }

    /** The next state of an inode, with the rows that change with it. Nothing is stored until the tree writes it. */
    public static final class Draft {
        private final long number;
        public final EntryType type;
        private final boolean hasRow;
        public int mode;
        public int nlink = 1;
        public long size;
        public long atimeNanos;
        public long mtimeNanos;
        public long ctimeNanos;
        public long version;
        public long contentVersion;
        public long parent;
        public String owner = Caller.ROOT;
        public String group = Caller.ROOT;
        ContentState content = ContentState.INLINE;
        public boolean hasXattrs;
        boolean hasLayout;
        public byte @Nullable [] target;
        long contentNumber;
        public PathBounds bounds = PathBounds.NONE;
        public Holders holders = Holders.NONE;
        public long alias;
        public long arrivedNanos;
        public long device;
        long holeBytes;
        byte @Nullable [] name;

        /** Payloads of {@link #dependentRows} that change; null for a row that goes. */
        final Map<RowKey, byte @Nullable []> payloads = new LinkedHashMap<>();

        /** The content in chunks that it no longer has; 0 for none. */
        long releasedContent;

        private Draft(long number, EntryType type, boolean hasRow) {
            this.number = number;
            this.type = type;
            this.hasRow = hasRow;
        }

        private Draft(Inode inode) {
            this(inode.number, inode.type, inode.hasRow);
            mode = inode.mode;
            nlink = inode.nlink;
            size = inode.size;
            atimeNanos = inode.atimeNanos;
            mtimeNanos = inode.mtimeNanos;
            ctimeNanos = inode.ctimeNanos;
            version = inode.version;
            contentVersion = inode.contentVersion;
            parent = inode.parent;
            owner = inode.owner;
            group = inode.group;
            content = inode.content;
            hasXattrs = inode.hasXattrs;
            hasLayout = inode.hasLayout;
            target = inode.target;
            contentNumber = inode.contentNumber;
            bounds = inode.bounds;
            holders = inode.holders;
            name = inode.name;
            alias = inode.alias;
            device = inode.device;
            holeBytes = inode.holeBytes;
            arrivedNanos = inode.arrivedNanos;
        }

        public long number() {
            return number;
        }

        /** Marks the content as changed too. */
        public void bytesChanged() {
            contentVersion = version;
            mtimeNanos = ctimeNanos;
            arrivedNanos = 0;
        }

        public void setXattrs(SortedMap<String, byte[]> xattrs) {
            if (hasXattrs || !xattrs.isEmpty()) {
                hasXattrs = !xattrs.isEmpty();
                payloads.put(new TreeKey.Xattrs(number), hasXattrs ? encodeXattrs(xattrs) : null);
            }
        }

        public boolean changesXattrs() {
            return !payloads.isEmpty() && payloads.containsKey(new TreeKey.Xattrs(number));
        }

        /** Sets or removes the layout. */
        public void setLayout(byte @Nullable [] layout) {
            if (hasLayout || layout != null) {
                hasLayout = layout != null;
                payloads.put(new TreeKey.Layout(number), layout);
            }
        }

        public Inode done() {
            return new Inode(
                    number,
                    type,
                    hasRow,
                    mode,
                    nlink,
                    size,
                    atimeNanos,
                    mtimeNanos,
                    ctimeNanos,
                    version,
                    contentVersion,
                    parent,
                    owner,
                    group,
                    content,
                    hasXattrs,
                    hasLayout,
                    target,
                    contentNumber,
                    bounds,
                    holders,
                    name,
                    alias,
                    device,
                    holeBytes,
                    arrivedNanos);
        }
    }
}
