package io.metroon.namespace.model;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Who sends a command or query. The sender has authenticated the caller; the namespace decides what is allowed, from this record
 * and the tree alone. Users and groups are the names that entries have as owner and group, compared as text.
 *
 * @param user 1 to 255 bytes without {@code :}, {@code /} and control characters; {@value #ROOT} is a superuser
 * @param groups the user's groups, at most {@value #GROUPS_MAX}. New entries get the first one. An empty list stands for a group
 *     with the user's name
 * @param umask permission bits that new entries don't get, 0 to 0777: 0 unless the client has a umask itself
 * @param credential what the caller has shown: {@link User#passwordRevision} or {@link Token#number}; 0 if the sender vouches for
 *     the caller. Once the cluster has users, it must still be valid when the command is applied, and the groups are those of
 *     {@link User#groups}
 * @param proxy the user who has shown the credential and acts for {@code user}; empty if that is {@code user}
 */
public record Caller(String user, List<String> groups, int umask, long credential, String proxy) {
    /** The user who may do everything. */
    public static final String ROOT = "root";
    /** The most groups of a user. */
    public static final int GROUPS_MAX = 256;

    private static final int NAME_BYTES_MAX = 255;
    private static final int UMASK_MAX = 0777;

    /**
     * Copies the groups.
     *
     * @throws IllegalArgumentException for a value outside the limits
     */
    public Caller {
        groups = groups.isEmpty() ? List.of(user) : List.copyOf(groups);
        requireName(user);
        if (!proxy.isEmpty()) {
            requireName(proxy);
        }
        groups.forEach(Caller::requireName);
        if (groups.size() > GROUPS_MAX || umask < 0 || umask > UMASK_MAX) {
            throw new IllegalArgumentException(
                    user + " has " + groups.size() + " groups and the umask " + umask + ", beyond the limits");
        }
    }

    /** A caller without a proxy. */
    public Caller(String user, List<String> groups, int umask, long credential) {
        this(user, groups, umask, credential, "");
    }

    /** A caller that the sender vouches for. */
    public Caller(String user, List<String> groups, int umask) {
        this(user, groups, umask, 0);
    }

    /** A caller without a umask, that the sender vouches for. */
    public Caller(String user, List<String> groups) {
        this(user, groups, 0);
    }

    private static void requireName(String name) {
        boolean legal = true;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            legal &= !Character.isISOControl(c) && c != ':' && c != '/';
        }
        if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX || !legal) {
            throw new IllegalArgumentException("the name of a user or group has 1 to " + NAME_BYTES_MAX
                    + " bytes without \":\", \"/\" and control characters, not \"" + name + '"');
        }
    }

    /** The group of new entries. */
    public String group() {
        return groups.get(0);
    }

    /** Whether the user is a member of a group. */
    public boolean isIn(String group) {
        return groups.contains(group);
    }

    /** Whether another user acts for this one. */
    public boolean isProxied() {
        return !proxy.isEmpty();
    }

    /** The user whose credential it is. */
    public String login() {
        return isProxied() ? proxy : user;
    }

    /** The same login for another user. The namespace checks whether that is allowed. */
    public Caller actingFor(String other) {
        return new Caller(other, List.of(), umask, credential, other.equals(login()) ? "" : login());
    }
}
