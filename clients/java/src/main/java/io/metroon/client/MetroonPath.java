package io.metroon.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An absolute path in the namespace. Names are bytes and need not be UTF-8. They are never empty, {@code .} or
 * {@code ..}, and never contain {@code /} or NUL; the server limits their length. Paths are sorted name by name, by
 * unsigned bytes. Immutable.
 *
 * <p>A path may have an {@link Anchor}. It counts in every {@link Operation}, in listings, and when content is read or written.
 * Comparisons and text show only the names.
 */
public final class MetroonPath implements Comparable<MetroonPath> {
    /** The path {@code /}. */
    public static final MetroonPath ROOT = new MetroonPath("/");

    /** The name below which a directory shows its snapshots. */
    public static final Octets SNAPSHOTS = Octets.of(".snapshot");

    /** The encoded path up to the last name, with a slash at its end; all of the path if there is no {@link #last}. */
    private final String beginning;

    private final @Nullable Octets last;
    /** The whole path, joined when it is first needed: programs ask few entries of a page for theirs. */
    private @Nullable String encoded;

    private final @Nullable Anchor anchor;

    private MetroonPath(String encoded) {
        this(encoded, (Anchor) null);
    }

    private MetroonPath(String encoded, @Nullable Anchor anchor) {
        this.encoded = encoded;
        this.anchor = anchor;
        beginning = encoded;
        last = null;
    }

    private MetroonPath(String beginning, Octets last) {
        this.beginning = beginning;
        this.last = last;
        anchor = null;
    }

    /**
     * Parses a path such as {@code /logs/2026}. Names are encoded in UTF-8, and {@code %} has no special meaning.
     * Ignores one trailing slash.
     *
     * @throws RefusedException {@code EINVAL} if the path does not start with {@code /} or contains an invalid name
     */
    public static MetroonPath of(String text) {
        return isPlain(text) ? new MetroonPath(text) : parse(text, text.split("/", -1), false);
    }

    /** Whether a text is a valid path and its own encoding, as most are. */
    private static boolean isPlain(String text) {
        int name = 1;
        for (int at = 1; at <= text.length(); at++) {
            if (at == text.length() || text.charAt(at) == '/') {
                if (text.regionMatches(name, "..", 0, at - name)) { // also an empty name, or one dot
                    return false;
                }
                name = at + 1;
            } else if (!PercentCode.isKept(text.charAt(at), false)) {
                return false;
            }
        }
        return text.startsWith("/");
    }

    /**
     * Parses a percent-encoded path such as {@code /caf%E9}. It is split at {@code /} before names are decoded. Ignores
     * one trailing slash.
     *
     * @throws RefusedException {@code EINVAL} as for {@link #of(String)}, or if the encoding is invalid
     */
    public static MetroonPath ofEncoded(String encoded) {
        return parse(encoded, encoded.split("/", -1), true);
    }

    private static MetroonPath parse(String whole, String[] parts, boolean encoded) {
        if (!whole.startsWith("/")) {
            throw RefusedException.invalid("a path must start with \"/\": " + whole);
        }
        int end = parts[parts.length - 1].isEmpty() ? parts.length - 1 : parts.length;
        StringBuilder path = new StringBuilder(whole.length() + 16);
        for (int i = 1; i < end; i++) {
            Octets name = encoded ? Octets.ofEncoded(parts[i]) : Octets.of(parts[i]);
            path.append('/').append(requireLegal(name).encoded());
        }
        return path.isEmpty() ? ROOT : new MetroonPath(path.toString());
    }

    /** The path with these bytes, which are not encoded. Throws as {@link #ofEncoded}. */
    static MetroonPath ofBytes(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] != '/') {
            throw RefusedException.invalid("a path must start with \"/\"");
        }
        if (bytes.length == 1) {
            return ROOT;
        }
        int start = 1;
        for (int at = 1; at <= bytes.length; at++) {
            if (at == bytes.length || bytes[at] == '/') {
                requireLegal(bytes, start, at);
                start = at + 1;
            }
        }
        return new MetroonPath(PercentCode.encodePath(bytes));
    }

    /** The path as bytes, not encoded. The inverse of {@link #ofBytes}. */
    byte[] toBytes() {
        return encoded().indexOf('%') < 0
                ? encoded().getBytes(StandardCharsets.ISO_8859_1)
                : PercentCode.decode(encoded());
    }

    private static Octets requireLegal(Octets name) {
        requireLegal(name.bytes(), 0, name.length());
        return name;
    }

    private static void requireLegal(byte[] bytes, int from, int to) {
        if (from == to || (to - from <= 2 && bytes[from] == '.' && bytes[to - 1] == '.')) {
            throw RefusedException.invalid("a name must not be empty, \".\" or \"..\"");
        }
        for (int at = from; at < to; at++) {
            if (bytes[at] == 0 || bytes[at] == '/') {
                throw RefusedException.invalid("a name must not contain \"/\" or NUL");
            }
        }
    }

    /**
     * The path of an entry in this directory. It keeps an {@link Anchor.Inode}.
     *
     * @throws RefusedException {@code EINVAL} if the name is invalid
     */
    public MetroonPath resolve(Octets name) {
        MetroonPath entry = entry(beginningOfEntries(), name);
        return anchor instanceof Anchor.Inode ? entry.anchored(anchor) : entry;
    }

    /** The same as {@link #resolve(Octets)} with one name after the other, in linear time. */
    public MetroonPath resolveAll(Collection<Octets> names) {
        if (names.isEmpty()) {
            return this;
        }
        int length = 0;
        for (Octets name : names) {
            length += 1 + requireLegal(name).length();
        }
        ByteBuffer below = ByteBuffer.allocate(length);
        for (Octets name : names) {
            below.put((byte) '/').put(name.bytes());
        }
        String path = (isRoot() ? "" : encoded()).concat(PercentCode.encodePath(below.array()));
        return new MetroonPath(path, anchor instanceof Anchor.Inode ? anchor : null);
    }

    /** The anchor; null if there is none. */
    public @Nullable Anchor anchor() {
        return anchor;
    }

    /** The same names with another anchor, or with none. */
    public MetroonPath anchored(@Nullable Anchor other) {
        return new MetroonPath(encoded(), other);
    }

    /** The same names, which must lead to this inode. {@link #resolve(Octets)} then gives names in exactly this directory. */
    public MetroonPath ofInode(long inode) {
        return ofInode(inode, anchor instanceof Anchor.Inode own ? own.delegation() : 0);
    }

    /** The same with the lease of another {@linkplain Anchor.Inode#delegation delegation} than this path has; 0 for none. */
    public MetroonPath ofInode(long inode, long delegation) {
        String path = encoded();
        int depth = 0;
        // The slash of the root begins no name.
        for (int at = 0; at < path.length() - 1; at++) {
            depth += path.charAt(at) == '/' ? 1 : 0;
        }
        return anchored(
                new Anchor.Inode(depth, inode, delegation, anchor instanceof Anchor.Inode own ? own.rights() : 0));
    }

    /** The file of a handle, with these names for messages. */
    public MetroonPath through(Handle handle) {
        return anchored(new Anchor.Opened(handle));
    }

    /** What the paths of all entries of this directory begin with, for {@link #entry}. */
    String beginningOfEntries() {
        return isRoot() ? encoded() : encoded() + '/';
    }

    /** Same as {@link #resolve(Octets)}, for many entries of one directory. */
    static MetroonPath entry(String beginning, Octets name) {
        return new MetroonPath(beginning, requireLegal(name));
    }

    /** Same as {@link #resolve(Octets)}, with a name in UTF-8. */
    public MetroonPath resolve(String name) {
        return resolve(Octets.of(name));
    }

    /** Whether this is {@code /}. */
    public boolean isRoot() {
        return encoded().length() == 1;
    }

    /** Whether one of the names is {@link #SNAPSHOTS}. */
    public boolean isInSnapshot() {
        return encoded().contains(SNAPSHOTS.encoded()) && names().contains(SNAPSHOTS);
    }

    /** The parent directory, without an anchor. The parent of the root is the root. */
    public MetroonPath parent() {
        int slash = encoded().lastIndexOf('/');
        return slash <= 0 ? ROOT : new MetroonPath(encoded().substring(0, slash));
    }

    /**
     * The last name.
     *
     * @throws IllegalStateException for the root, which has no name
     */
    public Octets name() {
        if (isRoot()) {
            throw new IllegalStateException("the root has no name");
        }
        return Octets.ofEncoded(encoded().substring(encoded().lastIndexOf('/') + 1));
    }

    /** All names in the path, from the top; empty for the root. */
    public List<Octets> names() {
        List<Octets> names = new ArrayList<>();
        if (!isRoot()) {
            for (String name : encoded().substring(1).split("/", -1)) {
                names.add(Octets.ofEncoded(name));
            }
        }
        return Collections.unmodifiableList(names);
    }

    /** Whether this path is {@code ancestor} or below it. */
    public boolean startsWith(MetroonPath ancestor) {
        return ancestor.isRoot() || equals(ancestor) || encoded().startsWith(ancestor.encoded() + "/");
    }

    /** The path with each name percent-encoded as by {@link Octets#encoded()}. The inverse of {@link #ofEncoded}. */
    public String encoded() {
        String known = encoded;
        if (known == null) {
            // Several threads may do this at the same time, with equal results.
            known = last == null ? beginning : beginning + last.encoded();
            encoded = known;
        }
        return known;
    }

    /** Whether all names are valid UTF-8, so that {@link #toString()} is exact. */
    public boolean isUtf8() {
        return encoded().indexOf('%') < 0 || PercentCode.isUtf8(PercentCode.decode(encoded()));
    }

    @Override
    public int compareTo(MetroonPath other) {
        List<Octets> mine = names();
        List<Octets> theirs = other.names();
        for (int i = 0; i < Math.min(mine.size(), theirs.size()); i++) {
            int order = mine.get(i).compareTo(theirs.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(mine.size(), theirs.size());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MetroonPath path && encoded().equals(path.encoded());
    }

    @Override
    public int hashCode() {
        return encoded().hashCode();
    }

    /** The path as text. Bytes that are not valid UTF-8 become the replacement character. */
    @Override
    public String toString() {
        return encoded().indexOf('%') < 0
                ? encoded()
                : Octets.of(PercentCode.decode(encoded())).toString();
    }
}
