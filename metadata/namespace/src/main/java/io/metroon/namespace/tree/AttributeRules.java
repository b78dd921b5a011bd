package io.metroon.namespace.tree;

import io.metroon.namespace.Feature;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.Stat.ContentState;
import io.metroon.namespace.model.object.ObjectInfo;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link Attributes} of a request to an inode. The caller has checked their values
 * ({@link Checks#requireLegal}); this class checks what depends on the inode.
 */
public record AttributeRules(Tree tree) {
    /** About what a write into pieces rewrites in any case. */
    private static final int REWRITTEN_BYTES_MAX = 4 << 10;

    /** Sets what the request names, other than the size of an existing file. */
    public void apply(FilePath path, Inode.Draft draft, Attributes attributes) {
        apply(path, null, draft, attributes);
    }

    /** Sets what the request names. {@code before} is absent for a new entry. */
    public void apply(FilePath path, @Nullable Inode before, Inode.Draft draft, Attributes attributes) {
        if (attributes.layout() != null) {
            // A new layout means that the storage system has written bytes.
            draft.setLayout(attributes.layout().value());
            bytesChanged(draft);
        }
        if (attributes.size() != null && attributes.size() != draft.size) {
            if (before != null && tree.has(Feature.POSIX) && isWritable(before) && attributes.layout() == null) {
                truncate(path, draft, attributes.size());
            } else {
                resize(path, draft, attributes.size());
            }
        }
        if (!attributes.xattrs().isEmpty()) {
            setXattrs(path, draft, attributes);
        }
        draft.mode = attributes.mode() != null ? attributes.mode() : draft.mode;
        draft.owner = attributes.owner() != null ? attributes.owner() : draft.owner;
        draft.group = attributes.group() != null ? attributes.group() : draft.group;
        draft.atimeNanos = attributes.atimeNanos() != null ? attributes.atimeNanos() : draft.atimeNanos;
        draft.mtimeNanos = attributes.mtimeNanos() != null ? attributes.mtimeNanos() : draft.mtimeNanos;
    }

    /** Whether a file's bytes are kept here, and only here. */
    public static boolean isWritable(Inode file) {
        return file.content() != ContentState.ABSENT && !file.hasLayout();
    }

    /** Cuts content off, or extends it by a hole. */
    private void truncate(FilePath path, Inode.Draft draft, long size) {
        if (size == 0) {
            setContent(path, draft, new byte[0]);
        } else {
            write(path, draft, size, Long.MAX_VALUE, List.of(), size);
        }
    }

    /**
     * Replaces the bytes from one offset up to another by pieces, and by zeros where there are none. Content stays inline while that is cheap.
     *
     * @param size of the result
     */
    public void write(FilePath path, Inode.Draft draft, long from, long to, List<Piece> pieces, long size) {
        tree.willWrite(from, to, size);
        Inode before = draft.done();
        boolean rewritesMuch = tree.has(Feature.SMALL_WRITES)
                && !pieces.isEmpty()
                && before.size() > Math.max(REWRITTEN_BYTES_MAX, 4 * (to - from));
        if (!before.isChunked() && !rewritesMuch && size <= tree.limits().contentBytesMax() && areInline(pieces)) {
            byte[] bytes = Arrays.copyOf(tree.content(before), (int) size);
            Arrays.fill(bytes, (int) from, (int) Math.min(to, size), (byte) 0);
            pieces.forEach(piece ->
                    System.arraycopy(((Piece.Bytes) piece).bytes(), 0, bytes, (int) piece.start(), piece.length()));
            setContent(path, draft, bytes);
            return;
        }
        Extents extents = tree.extents();
        Extents.Whole content = before.isChunked() ? before.chunks() : extents.editable(tree.content(before));
        setChunked(draft, extents.write(content, from, to, pieces, size));
        // The new content has taken the place of the old one.
        draft.releasedContent = 0;
    }

    private static boolean areInline(List<Piece> pieces) {
        for (Piece piece : pieces) {
            if (!(piece instanceof Piece.Bytes)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Truncates inline content or extends it with zeros, as truncate(2) does, within the limit. For a file whose bytes
     * are elsewhere it only sets the size. A file of size 0 is always inline.
     */
    private void resize(FilePath path, Inode.Draft draft, long size) {
        Inode before = draft.done();
        boolean extendable = size <= tree.limits().contentBytesMax() || !draft.hasLayout;
        if (size == 0) {
            setContent(path, draft, new byte[0]);
        } else if (before.isChunked()) {
            throw Checks.refused(ErrorCode.EINVAL, path, "content in chunks is cut or extended by writing it anew");
        } else if (before.hasContentRow() && extendable) {
            Checks.requireContentFits(path, size, tree.limits());
            setContent(path, draft, Arrays.copyOf(tree.content(before), (int) size));
        } else {
            setSize(draft, size, ContentState.ABSENT);
        }
    }

    /** Replaces the content of a file by inline bytes. */
    public void setContent(FilePath path, Inode.Draft draft, byte[] bytes) {
        Checks.requireContentFits(path, bytes.length, tree.limits());
        setSize(draft, bytes.length, ContentState.INLINE);
        if (bytes.length > 0) {
            draft.payloads.put(new TreeKey.Content(draft.number()), bytes);
        }
    }

    /** Gives a file the content that it had in a snapshot, unless that was in chunks. */
    public void restore(FilePath path, Inode.Draft draft, Inode before, byte[] bytes) {
        if (before.content() == ContentState.ABSENT) {
            setSize(draft, before.size(), ContentState.ABSENT);
        } else {
            setContent(path, draft, bytes);
        }
    }

    /** Replaces the content of a file by chunks. */
    public void setChunked(Inode.Draft draft, Extents.Whole content) {
        setSize(draft, content.size(), ContentState.CHUNKED);
        draft.contentNumber = content.number();
        draft.holeBytes = content.holeBytes();
    }

    /** Drops the old content too. */
    private void setSize(Inode.Draft draft, long size, ContentState content) {
        UsageCounter.requireCountable(tree, size - draft.size);
        if (draft.content == ContentState.CHUNKED) {
            draft.releasedContent = draft.contentNumber;
            draft.contentNumber = 0;
        } else if (draft.content == ContentState.INLINE && draft.size > 0) {
            draft.payloads.put(new TreeKey.Content(draft.number()), null);
        }
        draft.size = size;
        draft.holeBytes = 0;
        draft.content = content;
        bytesChanged(draft);
    }

    private void bytesChanged(Inode.Draft draft) {
        draft.bytesChanged();
        tree.dateArrival(draft);
        if (draft.hasXattrs && tree.cause().isVisible() && tree.has(Feature.SHARED_OBJECTS)) {
            SortedMap<String, byte[]> xattrs = xattrs(draft);
            byte[] stored = xattrs.get(ObjectInfo.XATTR);
            byte[] lasting = stored == null
                    ? null
                    : ObjectInfo.decode(stored, 0).afterWrite().encode(0);
            if (!Arrays.equals(stored, lasting)) {
                xattrs.put(ObjectInfo.XATTR, lasting);
                draft.setXattrs(xattrs);
            }
        }
    }

    /** With what the draft has changed so far. */
    private SortedMap<String, byte[]> xattrs(Inode.Draft draft) {
        return tree.has(Feature.SHARED_OBJECTS) ? tree.xattrsAfter(draft) : tree.xattrs(draft.done());
    }

    private void setXattrs(FilePath path, Inode.Draft draft, Attributes attributes) {
        SortedMap<String, byte[]> xattrs = xattrs(draft);
        attributes.xattrs().forEach((name, setting) -> {
            byte[] value = setting.value();
            if (value != null) {
                xattrs.put(name, value);
            } else {
                xattrs.remove(name);
            }
        });
        Checks.requireXattrsFit(path, xattrs, tree.xattrBytesMax());
        draft.setXattrs(xattrs);
    }
}
