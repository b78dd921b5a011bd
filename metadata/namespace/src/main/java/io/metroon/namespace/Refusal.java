package io.metroon.namespace;

import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Usage.QuotaLimit;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a command or query that the rules of the tree don't allow. Nothing has changed. Every node gives the
 * same refusal.
 *
 * @param code the reason
 * @param detail one sentence that names the problem and, where it helps, what to do. At {@link FeatureLevel#FIRST} it
 *     is part of the replicated state, so don't reword the messages of commands
 * @param path the path component that failed; absent if there is none
 * @param precondition whether a precondition of the request failed: always for {@link ErrorCode#ECONDITION}, and for
 *     {@link ErrorCode#EEXIST} if the request required that the entry doesn't exist
 * @param limit what {@link ErrorCode#EDQUOT} is about; absent for other codes
 */
public record Refusal(
        ErrorCode code,
        String detail,
        @Nullable FilePath path,
        boolean precondition,
        @Nullable QuotaLimit limit) implements Reply {
    /** A refusal that is not about a quota. */
    public Refusal(ErrorCode code, String detail, @Nullable FilePath path, boolean precondition) {
        this(code, detail, path, precondition, null);
    }

    /** A refusal; a failed precondition only if the code is ECONDITION. */
    public Refusal(ErrorCode code, String detail, @Nullable FilePath path) {
        this(code, detail, path, code == ErrorCode.ECONDITION);
    }

    public static Refusal of(RefusedException refused) {
        return new Refusal(refused.code(), refused.detail(), refused.path(), refused.precondition(), refused.limit());
    }
}
