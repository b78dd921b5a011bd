package io.metroon.namespace.model.object;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.FilePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What an owner has set on a bucket or an object, in a hidden extended attribute. It holds only at the path where it was set. So no rename, hard
 * link, snapshot or restore makes another path public, or lets objects expire there, and a restore leaves it as it is.
 *
 * @param user who set it. Public reads and expiry have that user's current rights
 * @param mode of the entry at that time
 * @param revision that set it
 * @param wallLeadMillis how far the wall clock was ahead of the log clock then
 */
public record ObjectSetting(String user, int mode, long revision, long wallLeadMillis, Value value) {
    private static final String PREFIX = "metroon.s3.set.";

    public enum Kind {
        /** {@code public-read}: anybody may read the object, or list the bucket. */
        ACL,
        POLICY,
        LIFECYCLE,
        TAGS;

        public String xattr() {
            return PREFIX + name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * What was set. A pattern is a text, or with a final {@code *} all that begin with it.
     *
     * @param document as clients read it back; the namespace doesn't interpret it
     * @param readable patterns of the keys that anybody may read
     * @param listable patterns of the prefixes that anybody may list
     * @param statements take the place of these two from level 14 on
     * @param exactPrefixes whether the prefixes of lifecycle rules keep a leading slash, as those do that are set from level 14 on
     */
    public record Value(
            byte[] document,
            List<String> readable,
            List<String> listable,
            List<ObjectPolicy.Statement> statements,
            boolean exactPrefixes) {
        public Value(byte[] document, List<String> readable, List<String> listable) {
            this(document, readable, listable, List.of(), false);
        }

        public static Value of(byte[] document) {
            return new Value(document, List.of(), List.of());
        }

        public static Value ofPolicy(byte[] document, List<ObjectPolicy.Statement> statements) {
            return new Value(document, List.of(), List.of(), statements, false);
        }

        public static Value ofRules(byte[] document, boolean exactPrefixes) {
            return new Value(document, List.of(), List.of(), List.of(), exactPrefixes);
        }

        /** Whether it has a part that level 13 doesn't know. */
        public boolean isExtended() {
            return exactPrefixes || !statements.isEmpty();
        }

        public byte[] encode() {
            ByteWriter bytes = new ByteWriter(64).bytes(document);
            for (List<String> patterns : List.of(readable, listable)) {
                bytes.varint(patterns.size());
                patterns.forEach(bytes::string);
            }
            if (isExtended()) {
                bytes.bool(exactPrefixes);
                new ObjectPolicy(statements).write(bytes);
            }
            return bytes.toBytes();
        }

        public static Value decode(byte[] bytes) {
            ByteReader in = new ByteReader(bytes, 0);
            byte[] document = in.bytes();
            List<String> readable = patterns(in);
            List<String> listable = patterns(in);
            boolean exactPrefixes = !in.atEnd() && in.bool();
            return new Value(document, readable, listable, ObjectPolicy.read(in).statements(), exactPrefixes);
        }

        static List<String> patterns(ByteReader in) {
            List<String> patterns = new ArrayList<>();
            for (long left = in.varint(); left > 0; left--) {
                patterns.add(in.string());
            }
            return patterns;
        }
    }

    public static boolean isStoredIn(String xattr) {
        return xattr.startsWith(PREFIX);
    }

    /** The setting that holds for an entry with these attributes. */
    public static Optional<ObjectSetting> of(Kind kind, FilePath path, Map<String, byte[]> xattrs) {
        byte[] stored = xattrs.get(kind.xattr());
        if (stored == null) {
            return Optional.empty();
        }
        ByteReader in = new ByteReader(stored, 0);
        return Arrays.equals(in.bytes(), bytes(path)) ? Optional.of(read(in)) : Optional.empty();
    }

    public byte[] encode(FilePath path) {
        return new ByteWriter(128)
                .bytes(bytes(path))
                .string(user)
                .varint(mode)
                .varint(revision)
                .int64(wallLeadMillis)
                .raw(value.encode())
                .toBytes();
    }

    /** The ACL {@code public-read} of an entry. A {@code chmod} that takes a right to read away suspends it. */
    public static Optional<ObjectSetting> publicAcl(FilePath path, int mode, Map<String, byte[]> xattrs) {
        return of(Kind.ACL, path, xattrs).filter(acl -> !acl.isSuspended(mode));
    }

    /** What the ACL of a file holds: when a directory above it had last been moved. A later move ends it, also one that leads back. */
    public static Value aclBelow(long movedAbove) {
        return Value.of(movedAbove == 0 ? new byte[0] : ByteWriter.key(movedAbove));
    }

    public boolean isAclBelow(long movedAbove) {
        return Arrays.equals(value.document(), aclBelow(movedAbove).document());
    }

    /** Whether two ACLs hold at the same place. */
    public static boolean haveSamePlace(byte[] storedAcl, byte[] other) {
        ByteReader one = new ByteReader(storedAcl, 0);
        ByteReader two = new ByteReader(other, 0);
        return Arrays.equals(one.bytes(), two.bytes())
                && Arrays.equals(read(one).value.document(), read(two).value.document());
    }

    public static boolean isSuspended(byte[] storedAcl, int mode) {
        ByteReader in = new ByteReader(storedAcl, 0);
        byte[] unusedPath = in.bytes();
        return read(in).isSuspended(mode);
    }

    private boolean isSuspended(int modeNow) {
        return (mode & ~modeNow & 0444) != 0;
    }

    private static ObjectSetting read(ByteReader in) {
        return new ObjectSetting(in.string(), (int) in.varint(), in.varint(), in.int64(), Value.decode(in.rest()));
    }

    private static byte[] bytes(FilePath path) {
        return ObjectKey.bytes(
                path.names().stream().map(name -> ObjectKey.text(name.bytes())).collect(Collectors.joining("/")));
    }
}
