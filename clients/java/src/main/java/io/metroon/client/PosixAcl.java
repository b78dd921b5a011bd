package io.metroon.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * An access control list (acl(5)), in the text of the namespace or the bytes of Linux. A mode is a list of three
 * entries. Where a copy can't have all of a list, {@link #forAnotherGroup} and {@link #withoutNames} give one that
 * allows nobody more.
 */
public record PosixAcl(List<Entry> entries) {
    private static final int LINUX_VERSION = 2;
    private static final int LINUX_ENTRY_BYTES = 8;
    private static final String LETTERS = "rwx";
    private static final Pattern LINE = Pattern.compile("((user|group):[^:]*|mask:|other:):[r-][w-][x-]");

    /** The two lists of an entry, with the extended attributes that hold them. */
    public enum Use {
        ACCESS("system.acl", "system.posix_acl_access"),
        DEFAULT("system.acl.default", "system.posix_acl_default");

        public final String inNamespace;
        public final String inLinux;

        Use(String inNamespace, String inLinux) {
            this.inNamespace = inNamespace;
            this.inLinux = inLinux;
        }
    }

    /** Whom an entry is for, in the order that Linux requires. */
    public enum Tag {
        OWNER("user", 0x01),
        USER("user", 0x02),
        OWNING_GROUP("group", 0x04),
        GROUP("group", 0x08),
        MASK("mask", 0x10),
        OTHER("other", 0x20);

        private final String word;
        private final int inLinux;

        Tag(String word, int inLinux) {
            this.word = word;
            this.inLinux = inLinux;
        }

        private boolean isNamed() {
            return this == USER || this == GROUP;
        }
    }

    /** The rights, 0 to 7, of somebody. Only {@code USER} and {@code GROUP} have a name. */
    public record Entry(Tag tag, String name, int rights) {}

    /** One of the lists of an entry; empty if it has none. */
    public static Optional<PosixAcl> of(Stat stat, Use use) {
        return Optional.ofNullable(stat.xattrs().get(use.inNamespace)).flatMap(PosixAcl::ofText);
    }

    /** The list that says as much as these permission bits. */
    public static PosixAcl ofMode(int mode) {
        return new PosixAcl(List.of(
                new Entry(Tag.OWNER, "", mode >> 6 & 7),
                new Entry(Tag.OWNING_GROUP, "", mode >> 3 & 7),
                new Entry(Tag.OTHER, "", mode & 7)));
    }

    /** Empty if the text is no list. The namespace ignores such an attribute too. */
    public static Optional<PosixAcl> ofText(Octets text) {
        List<Entry> entries = new ArrayList<>();
        for (String line : text.toString().strip().split("\n", -1)) {
            if (!LINE.matcher(line).matches()) {
                return Optional.empty();
            }
            String[] parts = line.split(":", -1);
            int rights = Integer.parseInt(
                    parts[2].replace('-', '0')
                            .replace('r', '1')
                            .replace('w', '1')
                            .replace('x', '1'),
                    2);
            for (Tag tag : Tag.values()) {
                if (tag.word.equals(parts[0]) && tag.isNamed() != parts[1].isEmpty()) {
                    entries.add(new Entry(tag, parts[1], rights));
                }
            }
        }
        return Optional.of(new PosixAcl(entries));
    }

    /** The value of the extended attribute in the namespace. */
    public Octets text() {
        StringBuilder text = new StringBuilder();
        for (Entry entry : entries) {
            text.append(entry.tag.word).append(':').append(entry.name).append(':');
            for (int i = 0; i < LETTERS.length(); i++) {
                text.append((entry.rights & (4 >> i)) == 0 ? '-' : LETTERS.charAt(i));
            }
            text.append('\n');
        }
        return Octets.of(text.toString());
    }

    /**
     * Reads a version, and for each entry a tag, rights and an id.
     *
     * @param names gives the name of a user (true) or a group with an id
     */
    public static PosixAcl ofLinux(byte[] bytes, BiFunction<Boolean, Integer, String> names) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        if (bytes.length % LINUX_ENTRY_BYTES != Integer.BYTES || in.getInt() != LINUX_VERSION) {
            throw new IOException("an access control list has an unknown format");
        }
        List<Entry> entries = new ArrayList<>();
        while (in.hasRemaining()) {
            int number = in.getShort();
            int rights = in.getShort() & 7;
            int id = in.getInt();
            for (Tag tag : Tag.values()) {
                if (tag.inLinux == number) {
                    entries.add(new Entry(tag, tag.isNamed() ? names.apply(tag == Tag.USER, id) : "", rights));
                }
            }
        }
        return new PosixAcl(entries);
    }

    /**
     * The bytes for Linux.
     *
     * @param ids gives the id of a user (true) or a group with a name
     * @param unknown gets each user and group that this machine lacks. Their entries apply to nobody, and are left out
     */
    public byte[] linux(BiFunction<Boolean, String, OptionalInt> ids, Consumer<String> unknown) {
        record Numbered(Tag tag, long id, int rights) {}
        List<Numbered> numbered = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.tag.isNamed()) {
                ids.apply(entry.tag == Tag.USER, entry.name)
                        .ifPresentOrElse(
                                id -> numbered.add(new Numbered(entry.tag, Integer.toUnsignedLong(id), entry.rights)),
                                () -> unknown.accept(entry.tag.word + " " + entry.name));
            } else {
                numbered.add(new Numbered(entry.tag, -1, entry.rights));
            }
        }
        numbered.sort(Comparator.comparing(Numbered::tag).thenComparingLong(Numbered::id));
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + LINUX_ENTRY_BYTES * numbered.size())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(LINUX_VERSION);
        for (Numbered entry : numbered) {
            out.putShort((short) entry.tag.inLinux)
                    .putShort((short) entry.rights)
                    .putInt((int) entry.id);
        }
        return out.array();
    }

    /** Whether the mode and list of an entry give all these rights, 0 to 7, to a user who is no superuser. */
    public static boolean allows(Stat stat, String user, List<String> groups, int rights) {
        if (stat.owner().equals(user)) {
            return (stat.mode() >> 6 & rights) == rights;
        }
        return of(stat, Use.ACCESS)
                .orElseGet(() -> ofMode(stat.mode()))
                .allowsOther(user, groups, stat.group(), rights);
    }

    /** Whether a user who is not the owner has all these rights. */
    public boolean allowsOther(String user, List<String> groups, String owningGroup, int rights) {
        List<Entry> matching = entries.stream()
                .filter(entry -> entry.tag == Tag.USER && entry.name.equals(user))
                .toList();
        if (matching.isEmpty()) {
            matching = entries.stream()
                    .filter(entry -> (entry.tag == Tag.GROUP && groups.contains(entry.name))
                            || (entry.tag == Tag.OWNING_GROUP && groups.contains(owningGroup)))
                    .toList();
        }
        return matching.isEmpty()
                ? (of(Tag.OTHER) & rights) == rights
                : matching.stream().anyMatch(entry -> (entry.rights & of(Tag.MASK) & rights) == rights);
    }

    /** Whether a mode says as much. */
    public boolean isMinimal() {
        return entries.stream().noneMatch(entry -> entry.tag == Tag.MASK);
    }

    /** The permission bits of an entry with this list. Those of the group are the mask. */
    public int mode() {
        return of(Tag.OWNER) << 6 | of(isMinimal() ? Tag.OWNING_GROUP : Tag.MASK) << 3 | of(Tag.OTHER);
    }

    /**
     * The list for a copy that belongs to another group. The members of that group may have been anybody, and those of
     * the original group become others.
     */
    public PosixAcl forAnotherGroup() {
        int group = of(Tag.OWNING_GROUP) & of(Tag.GROUP) & of(Tag.OTHER);
        int other = of(Tag.OTHER) & of(Tag.OWNING_GROUP) & of(Tag.MASK);
        return with(Tag.OWNING_GROUP, group).with(Tag.OTHER, other);
    }

    /** The list for a place that has only modes. Those who were named become members of the group, or others. */
    public PosixAcl withoutNames() {
        int named = common(Tag::isNamed) & of(Tag.MASK);
        return ofMode(of(Tag.OWNER) << 6 | (of(Tag.OWNING_GROUP) & named) << 3 | (of(Tag.OTHER) & named));
    }

    private PosixAcl with(Tag tag, int rights) {
        return new PosixAcl(entries.stream()
                .map(entry -> entry.tag == tag ? new Entry(tag, entry.name, rights) : entry)
                .toList());
    }

    private int of(Tag tag) {
        return common(tag::equals);
    }

    /** The rights that all entries with such a tag have; all rights if there is none. */
    private int common(Predicate<Tag> which) {
        return entries.stream()
                .filter(entry -> which.test(entry.tag))
                .mapToInt(Entry::rights)
                .reduce(7, (a, b) -> a & b);
    }
}
