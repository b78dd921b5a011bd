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
 */
public record User(String name, List<String> groups, byte[] password, long passwordRevision) {
    /** Copies the groups. */
    public User {
        groups = List.copyOf(groups);
    }

    /** The same user without the hash of the password. */
    public User withoutSecret() {
        return new User(name, groups, new byte[0], passwordRevision);
    }
}
