package io.metroon.client;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The body of a reply to an operation. Decoded on demand, each time that a method is called, and not on a transport
 * thread. Fields that this client doesn't know are ignored.
 */
interface ReplyBody {
    /** The attributes of an entry; null if the reply has none. */
    @Nullable Stat stat();

    /** A page of a directory. */
    Page page();

    /** The results of a batch that was answered at this revision, in order. */
    List<OperationReply> results(long revision);

    /** What the result of an operation has besides its stat; null for nothing. */
    default @Nullable Result result(@Nullable Stat stat) {
        return null;
    }

    /** The reason for a refusal. */
    Problem problem();

    /**
     * The reason for a refusal.
     *
     * @param code error code, such as {@code ENOENT}; null if the reply has none
     * @param path the path that caused it; null if there is none
     * @param detail one sentence; null if the reply has none
     * @param limit which one of a quota was exceeded; empty if the reply has none
     */
    record Problem(
            @Nullable String code,
            @Nullable MetroonPath path,
            @Nullable String detail,
            String limit) {
        /** Nodes of earlier releases name the limit only in their sentence. */
        Quota.@Nullable Limit quotaLimit() {
            for (Quota.Limit one : Quota.Limit.values()) {
                String word = one.name().toLowerCase(Locale.ROOT);
                if (limit.isEmpty()
                        ? ErrorCode.EDQUOT.name().equals(code)
                                && String.valueOf(detail).contains(word + ", and this would make")
                        : limit.equals(word)) {
                    return one;
                }
            }
            return null;
        }
    }
}
