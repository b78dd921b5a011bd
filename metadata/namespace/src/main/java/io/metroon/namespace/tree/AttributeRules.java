package io.metroon.namespace.tree;

import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat.ContentState;
import java.util.Arrays;
import java.util.SortedMap;

/**
 * Applies the {@link Attributes} of a request to an inode. The caller has checked their values
 * ({@link Checks#requireLegal}); this class checks what depends on the inode.
 */
public record AttributeRules(Tree tree) {

    /** Sets what the request names. */
    public void apply(FilePath path, Inode.Draft draft, Attributes attributes) {
        if (attributes.layout() != null) {
            // A new layout means that the storage system has written bytes.
            draft.setLayout(attributes.layout().value());
            draft.bytesChanged();
        }
        if (attributes.size() != null && attributes.size() != draft.size) {
            resize(path, draft, attributes.size());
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
        draft.content = content;
        draft.bytesChanged();
    }

    private void setXattrs(FilePath path, Inode.Draft draft, Attributes attributes) {
        SortedMap<String, byte[]> xattrs = tree.xattrs(draft.done());
        attributes.xattrs().forEach((name, setting) -> {
            byte[] value = setting.value();
            if (value != null) {
                xattrs.put(name, value);
            } else {
                xattrs.remove(name);
            }
        });
        Checks.requireXattrsFit(path, xattrs, tree.limits());
        draft.setXattrs(xattrs);
    }
}
