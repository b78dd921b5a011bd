package io.metroon.hadoop;

import io.metroon.client.Accounts;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.token.Token;
import org.apache.hadoop.security.token.TokenRenewer;
import org.apache.hadoop.security.token.delegation.AbstractDelegationTokenIdentifier;
import org.jspecify.annotations.Nullable;

/**
 * Delegation tokens. Each is a token of Metroon that was created with the submitter's, so it can't do more than that one and is revoked with
 * it. It has its whole life from the start: renewing changes nothing, and cancelling revokes it.
 */
public final class DelegationTokens {
    private static final Text KIND = new Text("METROON_DELEGATION_TOKEN");
    private static final int ATTEMPTS = 3;

    private DelegationTokens() {}

    static String service(URI uri) {
        return MetroonFileSystem.SCHEME + "://" + uri.getAuthority();
    }

    /** The token that the current user has for a cluster. */
    static Optional<String> secretFor(URI uri) throws IOException {
        Text service = new Text(service(uri));
        return UserGroupInformation.getCurrentUser().getTokens().stream()
                .filter(token ->
                        token.getKind().equals(KIND) && token.getService().equals(service))
                .map(token -> new String(token.getPassword(), StandardCharsets.UTF_8))
                .findFirst();
    }

    static Token<Identifier> issue(
            BlockingMetroonClient client, URI uri, Configuration configuration, @Nullable String renewer)
            throws IOException {
        Duration life = ClusterSettings.duration(uri, configuration, "delegation.life", Duration.ofDays(7));
        String scope = ClusterSettings.name(uri, configuration, "delegation.path");
        Accounts.TokenRequest request = new Accounts.TokenRequest(
                MetroonPath.of(configuration.getTrimmed(scope, "/")),
                false,
                Optional.of(life),
                "Hadoop's delegation token");
        Identifier identifier = new Identifier();
        identifier.setOwner(new Text(
                client.accounts().caller().user().map(Accounts.User::name).orElse("")));
        identifier.setRenewer(new Text(Objects.requireNonNullElse(renewer, "")));
        identifier.setIssueDate(System.currentTimeMillis());
        identifier.setMaxDate(identifier.getIssueDate() + life.toMillis());
        for (int attempt = 1; ; attempt++) {
            try {
                Accounts.NewToken made = client.accounts().createToken(request);
                identifier.id = made.id();
                return new Token<>(
                        identifier.getBytes(),
                        made.secret().getBytes(StandardCharsets.UTF_8),
                        KIND,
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

    /** What Hadoop shows of a token. Found by the service loader. */
    public static final class Identifier extends AbstractDelegationTokenIdentifier {
        private long id;

        @Override
        public Text getKind() {
            return KIND;
        }

        @Override
        public void write(DataOutput out) throws IOException {
            super.write(out);
            out.writeLong(id);
        }

        @Override
        public void readFields(DataInput in) throws IOException {
            super.readFields(in);
            id = in.readLong();
        }
    }

    /** Lets YARN revoke a token when its job ends. Found by the service loader. */
    public static final class Renewer extends TokenRenewer {
        @Override
        public boolean handleKind(Text kind) {
            return kind.equals(KIND);
        }

        @Override
        public boolean isManaged(Token<?> token) {
            return true;
        }

        @Override
        public long renew(Token<?> token, Configuration configuration) throws IOException {
            try (MetroonClient client = connect(token, configuration)) {
                Accounts.Caller unused = Failures.translated(client.blocking().accounts()::caller);
            }
            return identifier(token).getMaxDate();
        }

        @Override
        public void cancel(Token<?> token, Configuration configuration) throws IOException {
            try (MetroonClient client = connect(token, configuration)) {
                client.blocking().accounts().revokeToken(identifier(token).id);
            } catch (MetroonException failed) {
                throw Failures.of(failed);
            }
        }

        private static MetroonClient connect(Token<?> token, Configuration configuration) throws IOException {
            String secret = new String(token.getPassword(), StandardCharsets.UTF_8);
            return ClusterSettings.of(URI.create(token.getService().toString()), configuration, Optional.of(secret))
                    .connect();
        }

        private static Identifier identifier(Token<?> token) throws IOException {
            Identifier identifier = new Identifier();
            identifier.readFields(new DataInputStream(new ByteArrayInputStream(token.getIdentifier())));
            return identifier;
        }
    }
}
