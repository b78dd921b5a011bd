package io.metroon.namespace.model.object;

import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;

/** A read of objects. Symlinks and missing buckets are as for {@link ObjectChange}. */
public sealed interface ObjectQuery {
    /** The entry that is read, or the directory that is listed. */
    FilePath path();

    /** An object that the caller may read: its attributes, or with {@code content} the reply to a read of a file. */
    record Get(ObjectKey key, boolean content) implements ObjectQuery {
        @Override
        public FilePath path() {
            return key.path();
        }
    }

    /** Refuses if rights, quotas or the tree would refuse a put of so many bytes now. */
    record CheckPut(ObjectKey key, long size) implements ObjectQuery {
        @Override
        public FilePath path() {
            return key.path();
        }
    }

    /**
     * The next keys that begin with a prefix. No state is kept between pages.
     *
     * @param delimited whether the keys below a subdirectory are one common prefix
     * @param after empty for the first page
     */
    record Keys(FilePath bucket, String prefix, boolean delimited, String after, int limit) implements ObjectQuery {
        @Override
        public FilePath path() {
            return directoryOf(bucket, prefix);
        }
    }

    /**
     * The caller's next uploads by key and id, from the directories on the way from the bucket to the prefix.
     *
     * @param afterId empty to begin behind all uploads of the key
     */
    record Uploads(FilePath bucket, String prefix, String afterKey, String afterId, int limit) implements ObjectQuery {
        @Override
        public FilePath path() {
            return directoryOf(bucket, prefix);
        }
    }

    /** The directory that a prefix names up to its last slash; the bucket if it has none, or no key can begin so. */
    private static FilePath directoryOf(FilePath bucket, String prefix) {
        int end = prefix.lastIndexOf('/') + 1;
        try {
            return end == 0
                    ? bucket
                    : ObjectKey.of(bucket, prefix.substring(0, end)).path();
        } catch (RefusedException impossible) {
            return bucket;
        }
    }
}
