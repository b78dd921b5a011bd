package io.metroon.gateway.webdav;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.HttpErrors.Status;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import java.util.List;

/** Maps refusals to the statuses of RFC 4918, which distinguishes a missing parent from a missing entry. */
final class DavRefusals {
    private DavRefusals() {}

    /** The reply to a read, or to a change of an existing entry. Throws refusals. */
    static Reply found(RevisionedReply answer) {
        if (answer.reply() instanceof Refusal refusal) {
            throw switch (refusal.code()) {
                // A file in the middle of the path, or a file with a trailing slash: the URL doesn't exist.
                case ENOTDIR -> HttpErrors.refusedAs(Status.NOT_FOUND, refusal, answer.revision());
                case EBUSY, EPERM -> HttpErrors.refusedAs(Status.FORBIDDEN, refusal, answer.revision());
                default -> HttpErrors.refused(refusal, answer.revision(), List.of());
            };
        }
        return answer.reply();
    }

    /** The reply to the creation of an entry. A missing parent is a conflict (RFC 4918, 9.3.1, 9.7.1, 9.8.5). */
    static Reply made(RevisionedReply answer) {
        if (answer.reply() instanceof Refusal refusal) {
            throw switch (refusal.code()) {
                case ENOENT, ENOTDIR -> HttpErrors.refusedAs(Status.CONFLICT, refusal, answer.revision());
                case EISDIR -> HttpErrors.refusedAs(Status.METHOD_NOT_ALLOWED, refusal, answer.revision());
                case EBUSY, EPERM -> HttpErrors.refusedAs(Status.FORBIDDEN, refusal, answer.revision());
                default -> HttpErrors.refused(refusal, answer.revision(), List.of());
            };
        }
        return answer.reply();
    }

    /** The reply to a move or copy, which may lack its source or a parent of its destination. */
    static Reply transferred(RevisionedReply answer, FilePath from) {
        if (answer.reply() instanceof Refusal refusal) {
            FilePath failed = refusal.path();
            boolean source = failed != null && isOnTheWay(failed, from);
            boolean missing = refusal.code() == ErrorCode.ENOENT || refusal.code() == ErrorCode.ENOTDIR;
            if (missing && source) {
                throw HttpErrors.refusedAs(Status.NOT_FOUND, refusal, answer.revision());
            }
            if (refusal.code() == ErrorCode.EEXIST) {
                throw HttpErrors.refusedAs(Status.PRECONDITION_FAILED, refusal, answer.revision());
            }
            if (refusal.code() == ErrorCode.EINVAL) {
                throw HttpErrors.refusedAs(Status.FORBIDDEN, refusal, answer.revision());
            }
        }
        return made(answer);
    }

    private static boolean isOnTheWay(FilePath prefix, FilePath path) {
        int depth = prefix.names().size();
        return depth <= path.names().size() && path.prefix(depth).equals(prefix);
    }

    /** The attributes in a reply. */
    static Stat stat(RevisionedReply answer) {
        return ((Reply.Stated) found(answer)).stat();
    }
}
