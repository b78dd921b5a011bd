package io.metroon.namespace.model;

import java.util.List;

/**
 * A user of the cluster.
 *
 * @param name as in {@link Caller}
 * @param groups the first one is that of the user's new entries. Empty for a group with the user's name
 * @param password the hash of the password, as text of the library that made it. Bytes, so that no message shows it; empty
 *     for everybody but the gateway
 * @param passwordRevision log slot that set the password, which identifies it in {@link Caller#credential}
 * @param addedRevision log slot that added the user, so that job tokens of an earlier user of this name don't count; 0 below feature level 12
 * @param actsFor for whom the user may be a proxy: {@code NAME}, {@code @GROUP}, or {@code *} for all
 */
public record User(
        String name,
        List<String> groups,
        byte[] password,
        long passwordRevision,
        long addedRevision,
        List<String> actsFor) {
    /** Copies the groups. */
    public User {
        groups = List.copyOf(groups);
        actsFor = List.copyOf(actsFor);
    }

    /** A user as feature level 11 has them. */
    public User(String name, List<String> groups, byte[] password, long passwordRevision) {
        this(name, groups, password, passwordRevision, 0, List.of());
    }

    /** The same user without the hash of the password. */
    public User withoutSecret() {
        return new User(name, groups, new byte[0], passwordRevision, addedRevision, actsFor);
    }

    /** Whether this user may be the proxy of another. Nobody acts for {@value Caller#ROOT}. */
    public boolean mayActFor(User other) {
        List<String> memberships = other.groups.isEmpty() ? List.of(other.name) : other.groups;
        return !other.name.equals(Caller.ROOT)
                && actsFor.stream()
                        .anyMatch(rule -> rule.startsWith("@")
                                ? memberships.contains(rule.substring(1))
                                : rule.equals("*") || rule.equals(other.name));
    }
}
