package io.metroon.namespace;

import java.util.Arrays;

/**
 * Identifies a request, so that retries take effect once: the first reply is stored in replicated state and replayed.
 *
 * @param user the user; keys of different users are independent; empty without authentication. With a
 *     {@code Caller} the caller's name counts instead
 * @param key 1 to 255 visible ASCII characters
 * @param fingerprint a hash of method, path and body; the same key with another fingerprint is
 *     {@code ErrorCode.EKEYREUSED}
 * @param client whose share of the stored keys this one counts towards: an address; empty for none. A retry from
 *     another client is the same request
 */
public record IdempotencyKey(String user, String key, byte[] fingerprint, String client) {
    private static final String PART = "part:";

    /** The key of a later entry of this batch, by the revision of its first entry and the position of the part's first operation. */
    public IdempotencyKey ofPart(long firstRevision, int position) {
        return new IdempotencyKey(user, PART + firstRevision + "/" + position, fingerprint, client);
    }

    /** Whether it is from {@link #ofPart}. */
    public boolean isOfPart() {
        return key.startsWith(PART);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof IdempotencyKey that
                && user.equals(that.user)
                && key.equals(that.key)
                && Arrays.equals(fingerprint, that.fingerprint)
                && client.equals(that.client);
    }

    @Override
    public int hashCode() {
        return 31 * user.hashCode() + key.hashCode();
    }
}
