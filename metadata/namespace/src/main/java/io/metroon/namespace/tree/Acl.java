package io.metroon.namespace.tree;

import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.RefusedException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A POSIX access control list, with the meaning that Linux gives it (acl(5)): rights of further users and groups. Users
 * and groups have names here, so it is stored as text and not in Linux' encoding, one entry a line:
 *
 * <pre>
 * user::rwx
 * user:ada:r-x
 * group::r-x
 * mask::r-x
 * other::---
 * </pre>
 *
 * <p>It always has the entries {@code user::}, {@code group::} and {@code other::}, and {@code mask::} if it names
 * anybody. The group bits of the mode are the mask, and {@link OwnerRules} keeps the two in step.
 *
 * @param rights of each subject, 0 to 7
 */
public record Acl(SortedMap<Subject, Integer> rights) {
    /** The attribute that holds the list of an entry. */
    public static final String ACCESS = "system.acl";
    /** The attribute of a directory that holds the list of its new entries. */
    public static final String DEFAULT = "system.acl.default";

    private static final int ENTRIES_MAX = 64;
    private static final int ENTRY_HEAP_BYTES = 110;
    private static final String LETTERS = "rwx";

    private static final Subject OWNER = new Subject(Kind.USER, "");
    private static final Subject GROUP = new Subject(Kind.GROUP, "");
    private static final Subject MASK = new Subject(Kind.MASK, "");
    private static final Subject OTHER = new Subject(Kind.OTHER, "");

    /** In the order of the text. */
    private enum Kind {
        USER("user"),
        GROUP("group"),
        MASK("mask"),
        OTHER("other");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        private static Kind of(String word) {
            for (Kind kind : values()) {
                if (kind.word.equals(word)) {
                    return kind;
                }
            }
            throw invalid("\"" + word + "\" is neither user, group, mask nor other");
        }
    }

    /** Who has the rights: a user or group; without a name the owner or the owning group. */
    record Subject(Kind kind, String name) implements Comparable<Subject> {
        @Override
        public int compareTo(Subject other) {
            int byKind = kind.compareTo(other.kind);
            return byKind != 0 ? byKind : name.compareTo(other.name);
        }

        private boolean isNamed() {
            return !name.isEmpty();
        }
    }

    /** Whether an extended attribute is an access control list. */
    static boolean isAcl(String attribute) {
        return attribute.equals(ACCESS) || attribute.equals(DEFAULT);
    }

    /**
     * The list that an entry has as this attribute; null if there is none. Before access control lists had an effect,
     * the attribute could hold anything: that is no list.
     */
    static @Nullable Acl of(TreeView tree, Inode inode, String attribute) {
        return of(inode.hasXattrs() ? tree.xattrs(inode).get(attribute) : null);
    }

    /** The list in the value of an attribute; null if it is none. */
    static @Nullable Acl of(byte @Nullable [] text) {
        try {
            return text == null ? null : parse(text);
        } catch (RefusedException e) {
            return null;
        }
    }

    /**
     * Reads a list. A missing mask is added, so that it takes away nothing.
     *
     * @throws RefusedException EINVAL if it is none
     */
    public static Acl parse(byte[] text) {
        SortedMap<Subject, Integer> rights = new TreeMap<>();
        for (String line : new String(text, StandardCharsets.UTF_8).strip().split("\n", -1)) {
            String[] parts = line.split(":", -1);
            if (parts.length != 3) {
                throw invalid("\"" + line + "\" is not like user:NAME:rwx");
            }
            Subject subject = new Subject(Kind.of(parts[0]), parts[1]);
            boolean nameless = subject.kind() == Kind.MASK || subject.kind() == Kind.OTHER;
            if ((nameless && subject.isNamed()) || rights.put(subject, bits(parts[2])) != null) {
                throw invalid("\"" + line + "\" is twice there, or has a name");
            }
        }
        if (!rights.containsKey(OWNER) || !rights.containsKey(GROUP) || !rights.containsKey(OTHER)) {
            throw invalid("user::, group:: and other:: are required");
        }
        if (rights.size() > ENTRIES_MAX) {
            throw invalid("it has more than " + ENTRIES_MAX + " entries");
        }
        if (rights.keySet().stream().anyMatch(Subject::isNamed)) {
            rights.putIfAbsent(MASK, groupClass(rights));
        }
        return new Acl(rights);
    }

    private static int groupClass(Map<Subject, Integer> rights) {
        int all = 0;
        for (Map.Entry<Subject, Integer> entry : rights.entrySet()) {
            boolean inClass = !entry.getKey().equals(OWNER) && !entry.getKey().equals(OTHER);
            all |= inClass ? entry.getValue() : 0;
        }
        return all;
    }

    private static int bits(String letters) {
        int bits = 0;
        for (int i = 0; i < LETTERS.length(); i++) {
            boolean given = letters.length() == LETTERS.length() && letters.charAt(i) == LETTERS.charAt(i);
            if (!given && (letters.length() != LETTERS.length() || letters.charAt(i) != '-')) {
                throw invalid("\"" + letters + "\" is not like r-x");
            }
            bits |= given ? Permissions.READ >> i : 0;
        }
        return bits;
    }

    private static RefusedException invalid(String detail) {
        return Checks.invalid("invalid access control list: " + detail);
    }

    /** The text that {@link #parse} reads. */
    public byte[] text() {
        StringBuilder text = new StringBuilder();
        rights.forEach((subject, bits) -> {
            text.append(subject.kind().word).append(':').append(subject.name()).append(':');
            for (int i = 0; i < LETTERS.length(); i++) {
                text.append((bits & Permissions.READ >> i) != 0 ? LETTERS.charAt(i) : '-');
            }
            text.append('\n');
        });
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Whether a mode says as much. */
    public boolean isMinimal() {
        return !rights.containsKey(MASK);
    }

    /** Heap that it takes, approximately. */
    public int heapBytes() {
        return rights.keySet().stream()
                .mapToInt(subject -> ENTRY_HEAP_BYTES + 2 * subject.name().length())
                .sum();
    }

    /** A mode with the rights of this list. */
    public int mode(int before) {
        int group = rights.getOrDefault(MASK, rightsOf(GROUP));
        return (before & ~0777) | rightsOf(OWNER) << 6 | group << 3 | rightsOf(OTHER);
    }

    /** A mode after the removal of this list: the owning group keeps what it could do. */
    public int modeWithout(int before) {
        return (before & ~0070) | (rightsOf(GROUP) & rights.getOrDefault(MASK, 7)) << 3;
    }

    private int rightsOf(Subject subject) {
        return rights.getOrDefault(subject, 0);
    }

    /** The rights that everybody but the owner has. */
    public int leastRights() {
        return rights.entrySet().stream()
                .filter(entry -> !entry.getKey().equals(OWNER))
                .mapToInt(Map.Entry::getValue)
                .reduce(7, (all, bits) -> all & bits);
    }

    /** This list for another owning group, whose members must gain nothing. */
    public Acl forOtherGroup() {
        SortedMap<Subject, Integer> changed = new TreeMap<>(rights);
        changed.put(GROUP, leastRights());
        changed.put(OTHER, rightsOf(OTHER) & rightsOf(GROUP));
        return new Acl(changed);
    }

    /**
     * A list that lets everybody read and search, and those write who may write a directory.
     *
     * @param acl of that directory, if it has one
     * @param user a further one who may write
     */
    public static Acl ofWriters(@Nullable Acl acl, int mode, @Nullable String user) {
        SortedMap<Subject, Integer> all =
                new TreeMap<>(acl == null ? Map.of(GROUP, mode >> 3, OTHER, mode) : acl.rights);
        int mask = Objects.requireNonNullElse(all.remove(MASK), 7);
        all.replaceAll((subject, bits) -> 5 | (bits & Permissions.WRITE & (subject.equals(OTHER) ? 7 : mask)));
        all.put(OWNER, 7);
        if (user != null && all.size() + 2 <= ENTRIES_MAX) {
            all.put(new Subject(Kind.USER, user), 7);
        }
        if (all.keySet().stream().anyMatch(Subject::isNamed)) {
            all.put(MASK, groupClass(all));
        }
        return new Acl(all);
    }

    /** This list after a change of the mode. */
    public Acl after(int mode) {
        return combined(mode, (before, bits) -> bits);
    }

    /** This list, as the default of a directory, for a new entry that asks for a mode. */
    Acl within(int mode) {
        return combined(mode, (before, bits) -> before & bits);
    }

    private Acl combined(int mode, IntBinaryOperator combine) {
        SortedMap<Subject, Integer> changed = new TreeMap<>(rights);
        changed.computeIfPresent(OWNER, (owner, bits) -> combine.applyAsInt(bits, mode >> 6 & 7));
        changed.computeIfPresent(isMinimal() ? GROUP : MASK, (group, bits) -> combine.applyAsInt(bits, mode >> 3 & 7));
        changed.computeIfPresent(OTHER, (other, bits) -> combine.applyAsInt(bits, mode & 7));
        return new Acl(Collections.unmodifiableSortedMap(changed));
    }

    /** Whether a caller who isn't the owner has all of the wanted rights. */
    public boolean grants(Caller caller, String owningGroup, int wanted) {
        int mask = rights.getOrDefault(MASK, 7);
        Integer own = rights.get(new Subject(Kind.USER, caller.user()));
        if (own != null) {
            return Permissions.has(own & mask, wanted);
        }
        boolean member = false;
        for (Map.Entry<Subject, Integer> entry : rights.entrySet()) {
            Subject subject = entry.getKey();
            if (subject.kind() == Kind.GROUP && caller.isIn(subject.isNamed() ? subject.name() : owningGroup)) {
                if (Permissions.has(entry.getValue() & mask, wanted)) {
                    return true;
                }
                member = true;
            }
        }
        return !member && Permissions.has(rightsOf(OTHER), wanted);
    }
}
