package io.metroon.namespace.model;

/**
 * A secret that gives a program some of a user's rights: what both the user and the scope may do.
 *
 * @param number log slot that created it, which identifies it in {@link Caller#credential}
 * @param user whose rights it gives
 * @param hash SHA-256 of the secret; empty for everybody but the gateway
 * @param scope where it can be used, and for what
 * @param expiryMillis end of its life by the log clock; 0 for none
 * @param label what it is for
 * @param parent the token with which it was created, and with which it is revoked; 0 for none
 */
public record Token(long number, String user, byte[] hash, Scope scope, long expiryMillis, String label, long parent) {
    /**
     * The limits of a token.
     *
     * @param inode the directory below which everything must be that it reaches, also through symlinks; or a file
     * @param path the path of that entry when the token was created
     * @param readOnly whether it can't change anything
     */
    public record Scope(long inode, FilePath path, boolean readOnly) {}

    /** Whether its life is over at a time of the log clock. */
    public boolean isExpired(long clockMillis) {
        return expiryMillis != 0 && clockMillis >= expiryMillis;
    }

    /** The same token without the hash of its secret. */
    public Token withoutSecret() {
        return new Token(number, user, new byte[0], scope, expiryMillis, label, parent);
    }
}
