package io.metroon.csi;

import io.metroon.client.MetroonException;
import io.metroon.client.RefusedException;
import io.vertx.grpc.common.GrpcStatus;

/** A call has failed, with the code that the specification gives to the cause. Users read the message in the events of a claim or pod. */
final class CsiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final GrpcStatus status;

    CsiException(GrpcStatus status, String message) {
        super(message);
        this.status = status;
    }

    static CsiException invalid(String message) {
        return new CsiException(GrpcStatus.INVALID_ARGUMENT, message);
    }

    static String required(String value, String what) {
        if (value.isEmpty()) {
            throw invalid(what + " is missing");
        }
        return value;
    }

    static CsiException of(Exception failure) {
        if (failure instanceof CsiException own) {
            return own;
        }
        if (failure instanceof RefusedException refused) {
            return new CsiException(status(refused), "Metroon refuses: " + refused.getMessage());
        }
        // After UNAVAILABLE the sidecars assume that the call may have taken effect.
        return failure instanceof MetroonException
                ? new CsiException(GrpcStatus.UNAVAILABLE, String.valueOf(failure.getMessage()))
                : new CsiException(GrpcStatus.INTERNAL, failure.toString());
    }

    private static GrpcStatus status(RefusedException refused) {
        return switch (refused.error()) {
            case ENOENT -> GrpcStatus.NOT_FOUND;
            case EINVAL, ENAMETOOLONG -> GrpcStatus.INVALID_ARGUMENT;
            case EAUTH -> GrpcStatus.UNAUTHENTICATED;
            case EACCES, EPERM -> GrpcStatus.PERMISSION_DENIED;
            case ENOSPC, EDQUOT, E2BIG -> GrpcStatus.RESOURCE_EXHAUSTED;
            // EEXIST: an earlier attempt has taken effect late.
            case EEXIST, EBUSY, EAGAIN -> GrpcStatus.ABORTED;
            default -> GrpcStatus.FAILED_PRECONDITION;
        };
    }
}
