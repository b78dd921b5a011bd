package io.metroon.node.bootstrap;

import io.metroon.gateway.auth.AccessKeys;
import io.metroon.gateway.auth.BearerToken;
import io.metroon.gateway.auth.Passwords;
import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.FilePath;
import io.metroon.node.config.ContainerSettings;
import io.metroon.node.config.NodeSettings;
import io.metroon.node.config.SecretFile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lets node 1 create root in a cluster without users. It makes and prints a password and a key for S3, unless they are given. Blocks. */
final class FirstUser {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int DRAWN_CHARS = 24;

    private final String given;
    private final boolean isExpected;
    private final boolean makes;
    private final AccessKeys.@Nullable RootKey key;
    private final String drawn = SecretFile.draw().substring(0, DRAWN_CHARS);

    private boolean tried;
    private boolean done;

    FirstUser(NodeSettings settings, ContainerSettings variables) throws IOException {
        given = variables.value(ContainerSettings.ROOT_PASSWORD);
        isExpected = settings.isSelfConfigured() || !given.isEmpty();
        makes = isExpected && settings.config().node() == 1;
        if (!given.isEmpty() && !Passwords.isLegal(given)) {
            throw new IOException(ContainerSettings.ROOT_PASSWORD + ": " + Passwords.RULE);
        }
        String id = variables.value(ContainerSettings.ROOT_ACCESS_KEY);
        String secret = variables.value(ContainerSettings.ROOT_SECRET_KEY);
        try {
            key = id.isEmpty() && secret.isEmpty() ? null : new AccessKeys.RootKey(id, secret);
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    ContainerSettings.ROOT_ACCESS_KEY + " and " + ContainerSettings.ROOT_SECRET_KEY + ": "
                            + e.getMessage(),
                    e);
        }
    }

    /** Whether this or another node creates root. Otherwise an operator does. */
    boolean isExpected() {
        return isExpected;
    }

    AccessKeys.@Nullable RootKey key() {
        return key;
    }

    /**
     * Does what is left to do, at a node that is up to date. Returns whether the cluster has users.
     *
     * @param s3 absent if the node serves no S3
     * @throws CompletionException if the cluster doesn't answer
     */
    boolean create(NamespaceService service, @Nullable AccessKeys s3) {
        if (!service.hasUsers() && makes) {
            if (given.isEmpty() && !tried) {
                // Before it counts: a crash must not leave a password that nobody has seen.
                System.out.println("The password of root, shown only now: " + drawn);
            }
            tried = true;
            byte[] hash = new Passwords().hash(given.isEmpty() ? drawn : given).join();
            RevisionedReply unused = execute(service, new AccountChange.PutUser(Caller.ROOT, true, List.of(), hash));
        }
        if (tried && !done && service.hasUsers() && key == null && s3 != null) {
            byte[] hash = BearerToken.hash(BearerToken.newSecret());
            RevisionedReply made = execute(
                    service.as(new Caller(Caller.ROOT, List.of())),
                    new AccountChange.CreateToken(hash, FilePath.ROOT, false, 0, "s3 first key", false));
            done = true;
            String id = AccessKeys.id(made.revision());
            System.out.println(
                    made.reply() instanceof Refusal refusal
                            ? "No key for S3 was made: " + refusal.detail()
                            : "Root's key for S3, shown only now: AWS_ACCESS_KEY_ID=" + id + " AWS_SECRET_ACCESS_KEY="
                                    + s3.secret(id, hash));
        }
        return service.hasUsers();
    }

    private static RevisionedReply execute(NamespaceService service, AccountChange change) {
        return service.execute(new Command.Account(change), null, TIMEOUT)
                .toCompletableFuture()
                .join();
    }
}
