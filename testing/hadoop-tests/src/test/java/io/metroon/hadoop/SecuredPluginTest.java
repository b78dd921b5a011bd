package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.security.PrivilegedExceptionAction;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.Credentials;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.token.Token;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plugin with TLS and a user who is no superuser. */
class SecuredPluginTest {
    private static final Path HOME = new Path("/user/ada");

    private static Cluster cluster;
    private static Configuration superuser;
    private static Configuration ada;

    @BeforeAll
    static void start() throws IOException {
        cluster = Cluster.start(1, "--tls");
        superuser = cluster.addUser("root");
        try (FileSystem root = FileSystem.newInstance(cluster.uri(), superuser)) {
            root.mkdirs(HOME);
            root.setOwner(HOME, "ada", "ada");
        }
        ada = cluster.addUser("ada");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void aTask_worksWithTheDelegationTokenOfItsJob_untilThatIsCancelled(@TempDir File temporary) throws Exception {
        Credentials credentials = new Credentials();
        try (FileSystem submitter = FileSystem.newInstance(cluster.uri(), ada)) {
            assertThat(submitter.addDelegationTokens("yarn", credentials)).hasSize(1);
        }
        Path stored = new Path(new File(temporary, "tokens").toURI());
        credentials.writeTokenStorageFile(stored, new Configuration());
        UserGroupInformation task = UserGroupInformation.createRemoteUser("container");
        task.addCredentials(Credentials.readTokenStorageFile(stored, new Configuration()));
        Token<?> token = task.getTokens().iterator().next();
        Configuration withoutLogin = new Configuration();
        withoutLogin.set("fs.metroon.ca", ada.get("fs.metroon.ca"));
        Path output = new Path(HOME, "output");

        try (FileSystem fs = task.doAs((PrivilegedExceptionAction<FileSystem>)
                        () -> FileSystem.newInstance(cluster.uri(), withoutLogin));
                FileSystem stranger = FileSystem.newInstance(cluster.uri(), withoutLogin)) {
            Trees.write(fs, output, "done");
            assertThat(fs.getFileStatus(output).getOwner()).isEqualTo("ada");
            assertThatThrownBy(() -> stranger.getFileStatus(output)).isInstanceOf(AccessControlException.class);
            assertThat(token.decodeIdentifier().getUser().getUserName()).isEqualTo("ada");
            assertThat(token.renew(withoutLogin))
                    .isGreaterThan(
                            System.currentTimeMillis() + Duration.ofDays(6).toMillis());

            token.cancel(withoutLogin);

            assertThatThrownBy(() -> fs.getFileStatus(output)).isInstanceOf(AccessControlException.class);
            assertThatThrownBy(() -> token.renew(withoutLogin)).isInstanceOf(AccessControlException.class);
        }
    }

    @Test
    void aCertificate_logsIn_andTasksNeedNoCopyOfIt() throws Exception {
        String certificates = cluster.data().resolve("certs").toString();
        cluster.metroon("certs", "user", certificates, "ada");
        String own = "fs.metroon." + cluster.uri().getAuthority();
        Configuration settings = new Configuration();
        settings.set(own + ".ca", certificates + "/ca.crt");
        settings.set(own + ".certificate", certificates + "/user-ada.crt");
        settings.set(own + ".key", certificates + "/user-ada.key");
        Path file = new Path(HOME, "certified");
        Credentials credentials = new Credentials();

        try (FileSystem fs = FileSystem.newInstance(cluster.uri(), settings)) {
            Trees.write(fs, file, "text");

            assertThat(fs.getFileStatus(file).getOwner()).isEqualTo("ada");
            assertThat(fs.addDelegationTokens("yarn", credentials)).hasSize(1);
        }
        assertThat(new File(certificates, "user-ada.key").delete()).isTrue();
        UserGroupInformation task = UserGroupInformation.createRemoteUser("container");
        task.addCredentials(credentials);
        try (FileSystem fs = task.doAs(
                (PrivilegedExceptionAction<FileSystem>) () -> FileSystem.newInstance(cluster.uri(), settings))) {
            assertThat(Trees.read(fs, file)).isEqualTo("text");
        }
    }

    @Test
    void aTreeThatIsTooLargeToCheckAtOnce_isListedInPages_andDeletedInPartsAsFarAsTheUserMay() throws Exception {
        Path top = new Path(HOME, "large");
        ExecutorService threads = Executors.newFixedThreadPool(64);
        try (FileSystem fs = FileSystem.newInstance(cluster.uri(), ada);
                FileSystem root = FileSystem.newInstance(cluster.uri(), superuser)) {
            for (Future<Boolean> made : threads.invokeAll(IntStream.range(0, 13_100)
                    .<Callable<Boolean>>mapToObj(i -> () -> fs.mkdirs(new Path(top, "below/" + i)))
                    .toList())) {
                assertThat(made.get()).isTrue();
            }
            assertThat(fs.listStatus(new Path(top, "below"))).hasSize(13_100);
            // By name it is on the second page.
            Path foreign = new Path(top, "below/11500/of-root/file");
            Trees.write(root, foreign, "kept");

            assertThatThrownBy(() -> fs.delete(top, true)).isInstanceOf(AccessControlException.class);

            assertThat(Trees.read(fs, foreign)).isEqualTo("kept");
            assertThat(fs.listStatus(new Path(top, "below")).length).isGreaterThan(11_000);
            root.setOwner(foreign.getParent(), "ada", null);

            assertThat(fs.delete(top, true)).isTrue();

            assertThat(fs.exists(top)).isFalse();
        } finally {
            threads.shutdownNow();
        }
    }
}
