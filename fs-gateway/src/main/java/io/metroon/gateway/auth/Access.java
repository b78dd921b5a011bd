package io.metroon.gateway.auth;

/** Who may use a {@code Resource} once the cluster has users. Before that, everybody may use all of them. */
public enum Access {
    /** Everybody, without credentials. */
    PUBLIC,
    /** Every user. What is allowed for an entry is decided where the request is executed. */
    USERS,
    /** Superusers, with a password or a token that is not limited to a directory. */
    OPERATOR,
    /** Operators, and members of the group {@code metrics}. */
    MONITOR,
    /** The other nodes of the cluster. The resource itself checks that it is one. */
    PEER
}
