package io.metroon.fuse.delegation;

import io.metroon.client.Attributes;
import io.metroon.client.Octets;
import io.metroon.client.PosixAcl;
import io.metroon.client.PosixAcl.Tag;
import io.metroon.client.PosixAcl.Use;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Stats;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Works out the mode and the access control lists that the cluster will give an entry, by the rules of acl(5) and in the cluster's text. */
final class LocalAcls {
    private static final int ENTRIES_MAX = 64;
    private static final int PERMISSIONS = 0777;
    private static final String ACCESS = Use.ACCESS.inNamespace;
    private static final String DEFAULT = Use.DEFAULT.inNamespace;

    private LocalAcls() {}

    static boolean isList(String xattr) {
        return xattr.equals(ACCESS) || xattr.equals(DEFAULT);
    }

    /** Whether the cluster takes a text as a list, and adds nothing to it. */
    static boolean isValid(Octets text) {
        return parse(text).isPresent();
    }

    private static Optional<PosixAcl> parse(@Nullable Octets text) {
        return Optional.ofNullable(text).flatMap(PosixAcl::ofText).flatMap(list -> {
            Set<PosixAcl.Entry> sorted =
                    new TreeSet<>(Comparator.comparing(PosixAcl.Entry::tag).thenComparing(PosixAcl.Entry::name));
            sorted.addAll(list.entries());
            List<Tag> required = List.of(Tag.OWNER, Tag.OWNING_GROUP, Tag.OTHER);
            boolean valid = sorted.size() == list.entries().size()
                    && sorted.size() <= ENTRIES_MAX
                    && sorted.stream().map(PosixAcl.Entry::tag).toList().containsAll(required)
                    && (!list.isMinimal() || sorted.size() == required.size());
            return valid ? Optional.of(new PosixAcl(List.copyOf(sorted))) : Optional.empty();
        });
    }

    /** A new entry with what it inherits from its directory. */
    static Stat inherited(Stat directory, Stat entry) {
        PosixAcl list = parse(directory.xattrs().get(DEFAULT)).orElse(null);
        if (list == null || entry.isSymlink()) {
            return entry;
        }
        Attributes set = withAccess(Attributes.NONE, list, entry.mode() & (list.mode() | ~PERMISSIONS));
        return Stats.changed(
                entry, entry.isDirectory() ? set.xattr(DEFAULT, list.text()) : set, entry.size(), entry.ctime());
    }

    /** Whether {@link #inStep} knows the result of a change of a list. A null text removes it. */
    static boolean maySet(Stat entry, Attributes wanted, String xattr, @Nullable Octets text) {
        boolean possible = xattr.equals(ACCESS) ? !entry.isSymlink() : entry.isDirectory();
        return possible && (text != null ? isValid(text) : xattr.equals(DEFAULT) || wanted.mode() != null);
    }

    /** All that a change sets: a new list changes the mode, and a new mode the list. */
    static Attributes inStep(Stat before, Attributes wanted) {
        if (wanted.xattrs().isEmpty()
                && (wanted.mode() == null || before.xattrs().isEmpty())) {
            return wanted;
        }
        Map<String, Octets> after =
                Stats.changed(before, wanted, before.size(), before.ctime()).xattrs();
        Attributes set = parse(after.get(DEFAULT))
                .map(list -> wanted.xattr(DEFAULT, list.text()))
                .orElse(wanted);
        return parse(after.get(ACCESS))
                .map(list -> withAccess(
                        set,
                        list,
                        Objects.requireNonNullElse(wanted.mode(), (before.mode() & ~PERMISSIONS) | list.mode())))
                .orElse(set);
    }

    private static Attributes withAccess(Attributes others, PosixAcl list, int mode) {
        if (list.isMinimal()) {
            return others.mode(mode).removeXattr(ACCESS);
        }
        return others.mode(mode)
                .xattr(
                        ACCESS,
                        new PosixAcl(list.entries().stream()
                                        .map(entry ->
                                                new PosixAcl.Entry(entry.tag(), entry.name(), rights(entry, mode)))
                                        .toList())
                                .text());
    }

    private static int rights(PosixAcl.Entry entry, int mode) {
        return switch (entry.tag()) {
            case OWNER -> mode >> 6 & 7;
            case MASK -> mode >> 3 & 7;
            case OTHER -> mode & 7;
            case USER, OWNING_GROUP, GROUP -> entry.rights();
        };
    }
}
