package io.metroon.hadoop;

import io.metroon.client.Accounts;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import io.metroon.hadoop.DelegationTokens.Identifier;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.token.Token;
import org.jspecify.annotations.Nullable;

/**
 * Delegation tokens. Each is a job token that was created with the submitter's login, so it can't do more or live longer than that, and is revoked with
 * it. It has its whole life from the start: renewing tells its end, and cancelling revokes it.
 */
final class JobTokens implements DelegationTokens.Lifecycle {
    private static final int ATTEMPTS = 3;
    private static final String SERVICE_PREFIX = BasicMetroonFileSystem.SCHEME + "://";

    static String service(URI uri) {
        return SERVICE_PREFIX + uri.getAuthority();
    }

    /** The newest token that a user has for a cluster, which has these names. */
    static Optional<String> secretOf(UserGroupInformation user, List<String> names) {
        return user.getTokens().stream()
                .filter(token -> token.getKind().equals(DelegationTokens.KIND)
                        && names.stream()
                                .anyMatch(name -> token.getService().toString().equals(SERVICE_PREFIX + name)))
                .max(Comparator.comparingLong(JobTokens::number))
                .map(JobTokens::secret);
    }

    private static long number(Token<?> token) {
        try {
            return identifier(token).id;
        } catch (IOException malformed) {
            return 0;
        }
    }

    private static String secret(Token<?> token) {
        return new String(token.getPassword(), StandardCharsets.UTF_8);
    }

    static Token<Identifier> issue(
            BlockingMetroonClient client, URI uri, Configuration configuration, @Nullable String renewer)
            throws IOException {
        Duration life = ClusterSettings.duration(uri, configuration, "delegation.life", Duration.ofDays(7));
        String scope = ClusterNames.key(uri, configuration, "delegation.path");
        Accounts.TokenRequest request = new Accounts.TokenRequest(
                MetroonPath.of(configuration.getTrimmed(scope, "/")),
                false,
                Optional.of(life),
                "Hadoop's delegation token");
        Identifier identifier = new Identifier();
        identifier.setOwner(new Text(
                client.accounts().caller().user().map(Accounts.User::name).orElse("")));
        Optional.ofNullable(UserGroupInformation.getCurrentUser().getRealUser())
                .ifPresent(proxy -> identifier.setRealUser(new Text(proxy.getShortUserName())));
        identifier.setRenewer(new Text(Objects.requireNonNullElse(renewer, "")));
        identifier.setIssueDate(System.currentTimeMillis());
        identifier.setMaxDate(identifier.getIssueDate()
                + client.accounts()
                        .timeLeft()
                        .filter(left -> left.compareTo(life) < 0)
                        .orElse(life)
                        .toMillis());
        for (int attempt = 1; ; attempt++) {
            try {
                Accounts.NewToken made = client.accounts().createJobToken(request);
                identifier.id = made.id();
                return new Token<>(
                        identifier.getBytes(),
                        made.secret().getBytes(StandardCharsets.UTF_8),
                        DelegationTokens.KIND,
                        new Text(service(uri)));
            } catch (OutcomeUnknownException lost) {
                if (attempt == ATTEMPTS) { // nobody knows the secret of a token whose answer was lost
                    throw lost;
                }
            } catch (RefusedException refused) {
                if (refused.isForbidden()) {
                    throw new AccessControlException("No delegation token: " + refused.getMessage()
                            + ". A token that is limited to a directory needs it in " + scope
                            + ", and one that only reads can't create any");
                }
                throw refused;
            }
        }
    }

    @Override
    public long renew(Token<?> token, Configuration configuration) throws IOException {
        long now = System.currentTimeMillis();
        try (MetroonClient client = connect(token, configuration)) {
            return Failures.translated(client.blocking().accounts()::timeLeft)
                    .map(left -> now + left.toMillis())
                    .orElse(identifier(token).getMaxDate());
        }
    }

    @Override
    public void cancel(Token<?> token, Configuration configuration) throws IOException {
        try (MetroonClient client = connect(token, configuration)) {
            client.blocking().accounts().revokeToken(identifier(token).id);
        } catch (MetroonException failed) {
            throw Failures.of(failed);
        }
    }

    private static MetroonClient connect(Token<?> token, Configuration configuration) {
        return ClusterSettings.connection(URI.create(token.getService().toString()), configuration, true)
                .builder()
                .token(secret(token))
                .build();
    }

    private static Identifier identifier(Token<?> token) throws IOException {
        Identifier identifier = new Identifier();
        identifier.readFields(new DataInputStream(new ByteArrayInputStream(token.getIdentifier())));
        return identifier;
    }
}
