package io.metroon.hadoop;

import io.metroon.client.MetroonClient;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.security.UserGroupInformation;
import org.jspecify.annotations.Nullable;

/**
 * As whom a file system logs in. It names where the token is, so that a new one is picked up. As in HDFS, it is that of the user who has got the file system.
 *
 * @param holder whose delegation token is used, as soon as there is one; null if the settings have the login
 * @param names of the cluster
 * @param proxied for whom a service acts under {@code doAs}; null for nobody
 */
record Login(
        @Nullable UserGroupInformation holder,
        List<String> names,
        @Nullable String tokenFile,
        @Nullable String token,
        @Nullable String proxied) {
    /** A task gets its job's settings, but not the files that they name: so a delegation token comes before a configured login. */
    static Login ofCurrentUser(URI uri, Configuration configuration) throws IOException {
        ClusterNames.requireBound(uri, configuration);
        UserGroupInformation user = UserGroupInformation.getCurrentUser();
        String proxied = user.getRealUser() == null ? null : user.getShortUserName();
        Login delegated = new Login(user, ClusterNames.of(uri), null, null, proxied);
        if (delegated.delegationToken().isPresent()) {
            return delegated;
        }
        String fileKey = ClusterNames.key(uri, configuration, "token.file");
        String file = configuration.getTrimmed(fileKey);
        if (file != null && !new File(file).canRead()) {
            throw new IOException(fileKey + ": " + file + " can't be read");
        }
        String token = file == null ? token(uri, configuration) : null;
        boolean certified = configuration.get(ClusterNames.key(uri, configuration, "certificate")) != null;
        return file != null || token != null || certified
                ? new Login(null, List.of(), file, token, proxied)
                : delegated;
    }

    private static @Nullable String token(URI uri, Configuration configuration) throws IOException {
        for (String key : ClusterNames.own(uri, "token")) {
            char[] token = configuration.getPassword(key);
            if (token != null) {
                return new String(token).strip();
            }
        }
        return null;
    }

    private Optional<String> delegationToken() {
        return holder == null ? Optional.empty() : JobTokens.secretOf(holder, names);
    }

    /** Whether the cluster learns of no user. It serves such a client only while it has none. */
    boolean isAnonymous() {
        return holder != null && delegationToken().isEmpty();
    }

    MetroonClient connect(MetroonClient.Builder client) {
        if (holder != null) {
            client.tokens(this::delegationToken);
        } else if (tokenFile != null) {
            client.tokenFile(new File(tokenFile).toPath());
        } else if (token != null) {
            client.token(token);
        }
        return (proxied == null ? client : client.actingFor(proxied)).build();
    }

    /** Without the token. */
    @Override
    public String toString() {
        return "login";
    }
}
