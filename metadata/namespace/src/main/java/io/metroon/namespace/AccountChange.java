package io.metroon.namespace;

import io.metroon.namespace.model.FilePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change of the cluster's users and tokens, for {@link Command.Account}. */
public sealed interface AccountChange {

    /** Calls the handler's method for this kind of change. */
    <R> R dispatch(Handler<R> handler);

    /**
     * One method for each kind of change.
     *
     * @param <R> the result
     */
    interface Handler<R> {
        R handle(PutUser putUser);

        R handle(DeleteUser deleteUser);

        R handle(CreateToken createToken);

        R handle(RevokeToken revokeToken);
    }

    /**
     * Creates or changes a user. The first one must be {@code Caller.ROOT}, and from then on every request needs a caller.
     * Superusers may do it, and users may change their own password, though not with a token.
     *
     * @param create whether to create the user, EEXIST for an existing one; otherwise the user must exist
     * @param groups absent to keep them, or for none
     * @param password as in {@code User}; absent to keep it. A new user needs one
     * @param actsFor as in {@code User}; absent to keep it
     * @param passwordRevision unless 0, the user must still have this one, or the change is refused with ECONDITION. Needs
     *     {@link Feature#CONDITIONAL_USERS}
     */
    record PutUser(
            String name,
            boolean create,
            @Nullable List<String> groups,
            byte @Nullable [] password,
            @Nullable List<String> actsFor,
            long passwordRevision)
            implements AccountChange {
        public PutUser(
                String name,
                boolean create,
                @Nullable List<String> groups,
                byte @Nullable [] password,
                @Nullable List<String> actsFor) {
            this(name, create, groups, password, actsFor, 0);
        }

        public PutUser(String name, boolean create, @Nullable List<String> groups, byte @Nullable [] password) {
            this(name, create, groups, password, null);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Deletes a user with all tokens. The user's entries keep their owner. Only superusers may do it. {@code Caller.ROOT} is refused
     * with EBUSY, since without users everybody could do everything.
     */
    record DeleteUser(String name) implements AccountChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /**
     * Creates a token of the caller, whose number is the revision of the reply. If the request uses a token itself, the new one
     * can't do more, or live longer.
     *
     * @param hash SHA-256 of the secret
     * @param path the entry that limits it; symlinks are followed. The root for everything
     * @param readOnly whether it can't change anything
     * @param lifeMillis in log time; 0 for no end
     * @param label what it is for, up to 255 bytes
     * @param job whether it is a job token, which must have an end. All that a proxy or a job token creates are
     * @param given absent unless a superuser makes it for a user
     * @param literal whether a symlink anywhere in the path is refused instead, with ELOOP
     */
    record CreateToken(
            byte[] hash,
            FilePath path,
            boolean readOnly,
            long lifeMillis,
            String label,
            boolean job,
            @Nullable Given given,
            boolean literal)
            implements AccountChange {
        /**
         * Whose token it is.
         *
         * @param keyId as in {@code Token}, EEXIST if it is in use. With one, the hash is the encrypted secret
         */
        public record Given(String user, String keyId) {}

        public CreateToken(byte[] hash, FilePath path, boolean readOnly, long lifeMillis, String label, boolean job) {
            this(hash, path, readOnly, lifeMillis, label, job, null, false);
        }

        public CreateToken(byte[] hash, FilePath path, boolean readOnly, long lifeMillis, String label) {
            this(hash, path, readOnly, lifeMillis, label, false);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }

    /** Deletes a token of the caller, or for superusers of anybody, and those that were created with it. */
    record RevokeToken(long number) implements AccountChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.handle(this);
        }
    }
}
