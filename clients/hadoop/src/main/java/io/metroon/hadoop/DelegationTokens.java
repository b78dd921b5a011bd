package io.metroon.hadoop;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.URI;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.security.Credentials;
import org.apache.hadoop.security.token.DtFetcher;
import org.apache.hadoop.security.token.Token;
import org.apache.hadoop.security.token.TokenRenewer;
import org.apache.hadoop.security.token.delegation.AbstractDelegationTokenIdentifier;

/** The services by which Hadoop handles delegation tokens; see {@link PluginClasses}. {@code JobTokens} does the work. */
public final class DelegationTokens {
    static final Text KIND = new Text("METROON_DELEGATION_TOKEN");

    private DelegationTokens() {}

    /** What Hadoop shows of a token. Found by the service loader. */
    public static final class Identifier extends AbstractDelegationTokenIdentifier {
        long id;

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
            return PluginClasses.create("JobTokens", Lifecycle.class).renew(token, configuration);
        }

        @Override
        public void cancel(Token<?> token, Configuration configuration) throws IOException {
            PluginClasses.create("JobTokens", Lifecycle.class).cancel(token, configuration);
        }
    }

    interface Lifecycle {
        long renew(Token<?> token, Configuration configuration) throws IOException;

        void cancel(Token<?> token, Configuration configuration) throws IOException;
    }

    /** Lets {@code hadoop dtutil get} write a token to a file. Found by the service loader. */
    public static final class Fetcher implements DtFetcher {
        @Override
        public Text getServiceName() {
            return new Text("metroon");
        }

        @Override
        public boolean isTokenRequired() {
            return true;
        }

        @Override
        public Token<?> addDelegationTokens(
                Configuration configuration, Credentials credentials, String renewer, String url) throws IOException {
            Token<?> token = FileSystem.get(URI.create(url), configuration).getDelegationToken(renewer);
            if (token == null) {
                throw new IOException("the settings have no login for " + url);
            }
            credentials.addToken(token.getService(), token);
            return token;
        }
    }
}
