package io.metroon.namespace.model.object;

import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A read of objects. Symlinks and missing buckets are as for {@link ObjectChange}. */
public sealed interface ObjectQuery {
    /** The entry that is read, or the directory that is listed. */
    FilePath path();

    /** An object that the caller may read: its attributes, or with {@code content} the reply to a read of a file. For a stranger, EACCES unless what was
     * {@code granted} still is. */
    record Get(ObjectKey key, boolean content, @Nullable Publisher granted) implements ObjectQuery {
        public Get(ObjectKey key, boolean content) {
            this(key, content, null);
        }

        @Override
        public FilePath path() {
            return key.path();
        }
    }

    /** Refuses if rights, quotas or the tree would refuse a put of so many bytes now, unless its idempotency key, which may be empty, has been used. */
    record CheckPut(ObjectKey key, long size, String idempotencyKey) implements ObjectQuery {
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
     * @param granted as in {@link Get}
     */
    record Keys(
            FilePath bucket,
            String prefix,
            boolean delimited,
            String after,
            int limit,
            Selection selection,
            @Nullable Publisher granted)
            implements ObjectQuery {
        public Keys(FilePath bucket, String prefix, boolean delimited, String after, int limit, Selection selection) {
            this(bucket, prefix, delimited, after, limit, selection, null);
        }

        public Keys(FilePath bucket, String prefix, boolean delimited, String after, int limit) {
            this(bucket, prefix, delimited, after, limit, Selection.OBJECTS);
        }

        @Override
        public FilePath path() {
            return directoryOf(bucket, prefix);
        }
    }

    /**
     * The caller's next uploads by key and id, from the directories on the way from the bucket to the prefix.
     *
     * @param afterId empty to begin behind all uploads of the key
     * @param ofStrangers whether to leave out those that users have begun
     */
    record Uploads(FilePath bucket, String prefix, String afterKey, String afterId, int limit, boolean ofStrangers)
            implements ObjectQuery {
        public Uploads(FilePath bucket, String prefix, String afterKey, String afterId, int limit) {
            this(bucket, prefix, afterKey, afterId, limit, false);
        }

        @Override
        public FilePath path() {
            return directoryOf(bucket, prefix);
        }
    }

    /**
     * The versions of such keys, the newest of each first. Positions are the texts of a {@link VersionPosition}. For expiry there are only old versions, with
     * the time at which they became so, and delete markers that are alone. EAGAIN while a large delete or restore is being written.
     */
    record Versions(Keys keys) implements ObjectQuery {
        @Override
        public FilePath path() {
            return keys.path();
        }
    }

    /** The settings of versions that hold for a bucket, for all who may find it. The reply has no totals. */
    record Versioning(FilePath path) implements ObjectQuery {}

    /** Which keys a listing has. For the last three, its bucket is the directory of the buckets. */
    enum Selection {
        OBJECTS,
        /** Without closed files and directories. */
        PUBLIC,
        /** For expiry: leaves out open files and those in directories that the caller can't list or write, and waits for no delegation. Entries have their tags, and the time from which their age counts. */
        DELETABLE,
        /** As {@link #DELETABLE}, with the rights that the caller has through S3. Rules from before level 14 must not delete more than they did. */
        DELETABLE_BY_S3,
        /** A token for a part of a bucket sees that bucket. */
        BUCKETS,
        /** Waits for no delegation either. */
        BUCKETS_WITH_LIFECYCLE,
        /** The buckets with a policy or a public ACL, and the objects with a public ACL. */
        PUBLISHED;

        public boolean isForExpiry() {
            return this == DELETABLE || this == DELETABLE_BY_S3;
        }
    }

    /** The attributes of a bucket. */
    record Bucket(FilePath path, Use use) implements ObjectQuery {
        /** The right that the caller needs. A token for a part of the bucket passes for {@link #FIND} and {@link #WRITE}, and gets no extended attributes. */
        public enum Use {
            FIND,
            READ,
            WRITE,
            /** As {@link #READ}, but waits for no delegation, so strangers can't recall one. */
            PEEK
        }
    }

    /**
     * Who has allowed anybody to do something in a bucket, as the owner of the only entry of a page; EACCES if nobody has. For superusers. It waits for
     * no delegation, so strangers can't recall one.
     *
     * @param key or the prefix of a listing
     * @param facts about the request, for the conditions of a policy
     */
    record Publisher(FilePath path, Action action, String key, Map<String, String> facts) implements ObjectQuery {
        /** The fact that is the {@link ObjectKey#version} of a request that names one. */
        public static final String VERSION = "version";

        public Publisher with(Action other) {
            return new Publisher(path, other, key, facts);
        }

        /** All that strangers can be allowed. */
        public enum Action {
            READ("getobject", true),
            READ_VERSION("getobjectversion", true),
            READ_TAGS("getobjecttagging", true),
            LIST("listbucket", false),
            LIST_VERSIONS("listbucketversions", false),
            LOCATE("getbucketlocation", false),
            READ_POLICY("getbucketpolicy", false),
            READ_BUCKET_TAGS("getbuckettagging", false),
            WRITE("putobject", true),
            DELETE("deleteobject", true),
            DELETE_VERSION("deleteobjectversion", true),
            TAG("putobjecttagging", true),
            UNTAG("deleteobjecttagging", true),
            LIST_UPLOADS("listbucketmultipartuploads", false),
            LIST_PARTS("listmultipartuploadparts", true),
            ABORT("abortmultipartupload", true);

            private final String word;
            private final boolean onObject;

            Action(String name, boolean onObject) {
                word = "s3:" + name;
                this.onObject = onObject;
            }

            /** Its name in a policy, in lower case. */
            public String word() {
                return word;
            }

            public boolean isOnObject() {
                return onObject;
            }

            /** Whether it reaches old versions. Only a policy that names it allows it. */
            public boolean isOnVersions() {
                return this == READ_VERSION || this == DELETE_VERSION || this == LIST_VERSIONS;
            }

            public boolean lists() {
                return this == LIST || this == LIST_VERSIONS || this == LIST_UPLOADS;
            }

            /** Whether it changes something, or is a part of an upload. */
            public boolean writes() {
                return compareTo(WRITE) >= 0;
            }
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
