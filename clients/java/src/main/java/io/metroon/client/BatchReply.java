package io.metroon.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What became of the operations of one batch.
 *
 * @param results in the order of the operations; fewer if the request has failed or its reply was cut
 * @param failure of the whole request; null if the server has executed it
 */
record BatchReply(
        List<KeyedOperation> operations,
        List<OperationReply> results,
        @Nullable Throwable failure) {

    static BatchReply of(List<KeyedOperation> operations, HttpReply reply) {
        OperationReply whole = OperationReply.of(reply);
        return whole.isRefusal()
                ? failed(operations, whole.refusal())
                : new BatchReply(operations, whole.results(), null);
    }

    static BatchReply failed(List<KeyedOperation> operations, Throwable failure) {
        return new BatchReply(operations, List.of(), Pending.cause(failure));
    }

    /**
     * How many operations come before those that the server has left out because the results had reached their limit. Their refusal looks like
     * that of any work that is too large, but never begins with the first operation.
     */
    int executed() {
        int end = results.size();
        while (end > 0 && results.get(end - 1).status() == 413) {
            end--;
        }
        return end == 0 || results.size() != operations.size() ? operations.size() : end;
    }

    /**
     * The reply to one operation, which may be a refusal.
     *
     * @throws MetroonException if there is none. Only a change has an unknown outcome: a read is unavailable instead
     */
    OperationReply get(int index) {
        if (index < results.size()) {
            return results.get(index);
        }
        if (failure instanceof RefusedException || failure instanceof UnavailableException) {
            throw (MetroonException) failure;
        }
        KeyedOperation keyed = operations.get(index);
        String message = failure == null
                ? "the server's reply has fewer results than the batch has operations"
                : failure instanceof OutcomeUnknownException
                        ? String.valueOf(failure.getMessage())
                        : failure.toString();
        MetroonException own = keyed.operation().changes()
                ? new OutcomeUnknownException(keyed.key(), message)
                : new UnavailableException(message);
        if (failure != null) {
            own.initCause(failure instanceof MetroonException ? failure.getCause() : failure);
        }
        throw own;
    }
}
