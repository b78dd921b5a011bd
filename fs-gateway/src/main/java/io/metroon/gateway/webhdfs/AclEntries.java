package io.metroon.gateway.webhdfs;

import io.metroon.namespace.model.Attributes.Setting;
import io.metroon.namespace.model.Stat;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One access control list while a request edits it. The namespace checks and sorts the result. Not thread-safe. */
final class AclEntries {
    /** The extended attributes with the lists: see {@code docs/permissions.md}. */
    static final String ACCESS = "system.acl";

    static final String DEFAULT = "system.acl.default";

    private static final String OWNER = "user:";
    private static final String GROUP = "group:";
    private static final String MASK = "mask:";
    private static final String OTHER = "other:";
    /** The subjects that every list has, in the order of the bits of a mode. */
    private static final List<String> BASE = List.of(OWNER, GROUP, OTHER);

    private static final List<String> RIGHTS = List.of("---", "--x", "-w-", "-wx", "r--", "r-x", "rw-", "rwx");
    private static final Pattern ENTRY =
            Pattern.compile("(user|group|mask|other)(?::([^:\\n]*)(?::([r-][w-][x-])?)?)?");

    /** Bits by subject, such as {@code user:ada}. */
    private final Map<String, Integer> rights = new LinkedHashMap<>();

    /** Entries of the parameter {@code aclspec}. Those that name what to remove have no rights. */
    static AclEntries parse(Stream<String> entries, boolean withRights) {
        AclEntries list = new AclEntries();
        entries.forEach(entry -> {
            if (!list.add(entry, withRights)) {
                throw HdfsRequest.invalid(
                        "aclspec",
                        '"' + entry + "\" is there twice, or is not like user:NAME" + (withRights ? ":r-x" : ""));
            }
        });
        return list;
    }

    private boolean add(String entry, boolean withRights) {
        Matcher parts = ENTRY.matcher(entry);
        if (!parts.matches() || (withRights && parts.group(3) == null)) {
            return false;
        }
        String subject = parts.group(1) + ':' + (parts.group(2) == null ? "" : parts.group(2));
        return rights.put(subject, withRights ? RIGHTS.indexOf(parts.group(3)) : 0) == null;
    }

    /** The list in an attribute. As in the namespace, other text in it is no list. */
    static AclEntries stored(Stat stat, String attribute) {
        AclEntries list = new AclEntries();
        String text = new String(stat.xattrs().getOrDefault(attribute, new byte[0]), StandardCharsets.UTF_8);
        return text.lines().allMatch(line -> list.add(line, true)) ? list : new AclEntries();
    }

    /** The list that a mode stands for. */
    static AclEntries ofMode(int mode) {
        AclEntries list = new AclEntries();
        for (int each = 0; each < BASE.size(); each++) {
            list.rights.put(BASE.get(each), (mode >> (6 - 3 * each)) & 7);
        }
        return list;
    }

    /** The mode of an entry with this list. */
    int mode() {
        int group = rights.getOrDefault(MASK, rights.getOrDefault(GROUP, 0));
        return (rights.getOrDefault(OWNER, 0) << 6) | (group << 3) | rights.getOrDefault(OTHER, 0);
    }

    boolean isEmpty() {
        return rights.isEmpty();
    }

    /** Takes owner, group and others from another list, where they are missing. */
    void complete(AclEntries from) {
        BASE.forEach(subject -> rights.computeIfAbsent(subject, from.rights::get));
    }

    /** Adds or changes entries; returns whether there were any. */
    boolean modify(AclEntries wanted) {
        rights.putAll(wanted.rights);
        return !wanted.isEmpty();
    }

    /** Replaces all entries, if any are wanted; returns whether so. */
    boolean replace(AclEntries wanted) {
        if (!wanted.isEmpty()) {
            rights.clear();
        }
        return modify(wanted);
    }

    /** Removes entries; returns whether there were any. */
    boolean remove(AclEntries unwanted) {
        boolean changed = rights.keySet().removeAll(unwanted.rights.keySet());
        if (unwanted.rights.containsKey(MASK) && !BASE.containsAll(rights.keySet())) {
            throw HdfsResponses.failed("Invalid ACL: mask is required and cannot be deleted.");
        }
        return changed;
    }

    /** The attribute after an edit. As with setfacl, a mask that the request doesn't name masks nothing. */
    Setting after(AclEntries request) {
        if (rights.containsKey(MASK) && !request.rights.containsKey(MASK)) {
            rights.put(MASK, masked().mapToInt(Map.Entry::getValue).reduce(0, (all, one) -> all | one));
        }
        return new Setting(
                isEmpty() ? null : entries().collect(Collectors.joining("\n")).getBytes(StandardCharsets.UTF_8));
    }

    Stream<String> entries() {
        return rights.entrySet().stream().map(AclEntries::text);
    }

    /** The entries that the mode doesn't show. */
    Stream<String> beyondMode() {
        return masked().map(AclEntries::text);
    }

    private Stream<Map.Entry<String, Integer>> masked() {
        return rights.entrySet().stream()
                .filter(entry -> !List.of(OWNER, MASK, OTHER).contains(entry.getKey()));
    }

    private static String text(Map.Entry<String, Integer> entry) {
        return entry.getKey() + ':' + RIGHTS.get(entry.getValue());
    }
}
