package io.metroon.csi;

import io.metroon.client.Accounts;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonPath;
import io.vertx.grpc.common.GrpcStatus;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** The tokens that limit each mount to its volume. Their labels let the driver find those that a crash has left. */
record MountTokens(Accounts accounts) {
    private static final String PREFIX = "csi mount ";

    /** The label of a mount's token and lease. {@code place} is the same only for the mounts at one directory of one machine. */
    static String label(String worker, String place) {
        return PREFIX + UUID.nameUUIDFromBytes(place.getBytes(StandardCharsets.UTF_8)) + " on "
                + worker.substring(0, Math.min(worker.length(), 100));
    }

    /** In a cluster without users, the secret is empty. */
    Accounts.NewToken create(MetroonPath path, String label) {
        Accounts.Caller caller = accounts.caller();
        if (!caller.superuser()) {
            throw new CsiException(
                    GrpcStatus.PERMISSION_DENIED, "the driver must log in as a superuser, to serve all users of a pod");
        }
        return caller.user().isEmpty()
                ? new Accounts.NewToken(0, "")
                : accounts.createToken(new Accounts.TokenRequest(path, false, Optional.empty(), label));
    }

    void revoke(Predicate<Accounts.Token> unused) {
        if (accounts.caller().user().isPresent()) {
            accounts.tokens().stream()
                    .filter(token -> token.label().startsWith(PREFIX) && unused.test(token))
                    .forEach(token -> Volumes.unless(ErrorCode.ENOENT, () -> accounts.revokeToken(token.id())));
        }
    }
}
