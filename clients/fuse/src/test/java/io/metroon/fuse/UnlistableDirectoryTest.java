package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.Octets;
import io.metroon.client.PosixAcl;
import io.metroon.embedded.InMemoryNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The change feed tells a user of nothing below a directory that the user can't list, so the mount must cache nothing there. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class UnlistableDirectoryTest {
    private static final String PASSWORD = "a long password";
    private static final String LOG = "home/ada/d/log";

    private final InMemoryNode node = InMemoryNode.start();
    private final MetroonClient administrator = login("root");
    private final BlockingMetroonClient root = administrator.blocking();
    private final MetroonClient ada = login("ada");
    private Machine here;

    private MetroonClient login(String user) {
        return MetroonClient.builder()
                .endpoints(node.url())
                .user(user, PASSWORD)
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    @BeforeEach
    void mount() {
        Machine.direct(node).accounts().addUser("root", List.of(), PASSWORD);
        root.accounts().addUser("ada", List.of("own"), PASSWORD);
        root.setAttributes("/", Attributes.NONE.mode(0777));
        for (String directory : List.of("/home", "/home/ada", "/home/ada/d", "/drop")) {
            root.createDirectory(directory);
        }
        root.putContent("/" + LOG, "1");
        here = Machine.ofUser(node, ada, false, Duration.ofHours(1));
    }

    @AfterEach
    void stop() throws IOException {
        try (node;
                administrator;
                ada) {
            here.close();
        }
    }

    private long size(String path) {
        here.catchUp();
        return here.kernel.stat(ROOT, path).size();
    }

    @Test
    void aFileWithSeveralNames_isFoundAfterARename() {
        root.link("/" + LOG, "/drop/other");
        root.setAttributes("/home/ada", Attributes.NONE.mode(0711));
        assertThat(size(LOG)).isOne();

        root.rename("/" + LOG, "/" + LOG + ".1");

        assertThat(size(LOG + ".1")).isOne();
        assertThat(here.kernel.readFile(ROOT, LOG + ".1")).isEqualTo("1");
    }

    private void assertFollows(String path) {
        assertThat(size(path)).isEqualTo(1);
        root.putContent("/" + path, "12");
        assertThat(size(path)).isEqualTo(2);
    }

    private void allowAda(int rights) {
        PosixAcl list = new PosixAcl(List.of(
                new PosixAcl.Entry(PosixAcl.Tag.OWNER, "", 7),
                new PosixAcl.Entry(PosixAcl.Tag.USER, "ada", rights),
                new PosixAcl.Entry(PosixAcl.Tag.OWNING_GROUP, "", 5),
                new PosixAcl.Entry(PosixAcl.Tag.MASK, "", 5),
                new PosixAcl.Entry(PosixAcl.Tag.OTHER, "", 5)));
        root.setAttributes("/home", Attributes.NONE.xattr(PosixAcl.Use.ACCESS.inNamespace, list.text()));
    }

    /** An open for reading has no handle at first. */
    @ParameterizedTest
    @ValueSource(ints = {ModelKernel.O_RDONLY, ModelKernel.O_RDWR})
    void anOpenFile_staysUsable_whenADirectoryAboveItIsClosed(int flags) {
        root.setAttributes("/" + LOG, Attributes.NONE.mode(0666));
        ModelKernel.Descriptor log = here.kernel.open(ROOT, LOG, flags);

        root.setAttributes("/home", Attributes.NONE.mode(0700));
        here.catchUp();
        here.kernel.dropAttributes(log.node());

        assertThat(here.kernel.stat(log).links()).isEqualTo(1);
        assertThat(here.kernel.read(log)).isEqualTo("1");
        assertThatThrownBy(() -> here.kernel.readFile(ROOT, LOG)).hasMessage("EACCES");
        here.kernel.close(log);
    }

    @Test
    void aProgram_isStartedByItsCurrentMode_alsoBeforeTheFeedHasToldOfIt() throws IOException {
        root.setAttributes("/" + LOG, Attributes.NONE.mode(0755));
        try (Machine exact = Machine.ofUser(node, ada, false, Duration.ZERO)) {
            exact.kernel.close(exact.kernel.open(ROOT, LOG, ModelKernel.O_EXEC));
            exact.feed.hold();

            root.setAttributes("/" + LOG, Attributes.NONE.mode(0744));
            assertThatThrownBy(() -> exact.kernel.open(ROOT, LOG, ModelKernel.O_EXEC))
                    .hasMessage("EACCES");
            root.setAttributes("/" + LOG, Attributes.NONE.mode(0755));
            exact.kernel.close(exact.kernel.open(ROOT, LOG, ModelKernel.O_EXEC));
        }
    }

    @Test
    void itsOwnAttributes_showANewEntry() {
        root.setAttributes("/drop", Attributes.NONE.mode(0733));
        here.catchUp();
        int links = here.kernel.stat(ROOT, "drop").links();

        root.createDirectory("/drop/new");
        here.catchUp();

        assertThat(here.kernel.stat(ROOT, "drop").links()).isEqualTo(links + 1);
    }

    @Test
    void aFileFarBelowIt_showsItsChanges() {
        root.setAttributes("/home", Attributes.NONE.mode(0711));

        assertFollows(LOG);
    }

    @Test
    void aCachedTreeThatIsMovedThere_showsItsChanges() {
        root.setAttributes("/drop", Attributes.NONE.mode(0711));
        assertThat(size(LOG)).isEqualTo(1);

        root.rename("/home/ada", "/drop/ada");

        assertFollows("drop/ada/d/log");
    }

    @Test
    void aTreeThatTheMountMovesThere_showsItsChanges() {
        root.setAttributes("/drop", Attributes.NONE.mode(0733));
        here.kernel.mkdir(ROOT, "own");
        here.kernel.writeFile(ROOT, "own/log", "1");
        assertThat(size("own/log")).isEqualTo(1);

        here.kernel.rename(ROOT, "own", "drop/own");

        assertFollows("drop/own/log");
    }

    @Test
    void aDirectoryThatTheMountCloses_showsItsChanges() {
        here.kernel.mkdir(ROOT, "own");
        here.kernel.writeFile(ROOT, "own/log", "1");
        assertThat(size("own/log")).isEqualTo(1);

        here.kernel.chmod(ROOT, "own", 0300);

        assertFollows("own/log");
    }

    @Test
    void aDirectoryThatAnAccessListCloses_showsItsChanges() {
        assertThat(size(LOG)).isEqualTo(1);

        allowAda(1);

        assertFollows(LOG);
    }

    @Test
    void otherAttributesOfADirectory_leaveItsEntriesCached() {
        allowAda(5);
        assertThat(size(LOG)).isEqualTo(1);

        root.setAttributes("/home", Attributes.NONE.xattr("user.note", Octets.of("new")));
        here.catchUp();
        var unused = here.kernel.stat(ROOT, "home");
        long before = here.client.requestsSent();

        assertThat(here.kernel.stat(ROOT, LOG).size()).isEqualTo(1);
        assertThat(here.client.requestsSent()).isEqualTo(before);
    }

    @Test
    void nothingIsDelegatedThere() throws IOException {
        root.setAttributes("/drop", Attributes.NONE.mode(0733));
        try (Machine delegating = Machine.ofUser(node, ada, true, Duration.ZERO)) {
            delegating.kernel.mkdir(ROOT, "drop/own");
            delegating.kernel.mkdir(ROOT, "drop/own/new");
            assertThat(root.leases().list())
                    .noneMatch(lease -> lease.delegation().isPresent());

            delegating.kernel.mkdir(ROOT, "own");
            delegating.kernel.mkdir(ROOT, "own/new");
            assertThat(root.leases().list())
                    .anyMatch(lease -> lease.delegation().isPresent());
        }
    }

    @Test
    void anAccessListThatShutsTheUserOut_endsBoundedReads() {
        for (int round = 0; round < 2; round++) {
            assertThat(here.kernel.readFile(ROOT, LOG)).isEqualTo("1");
        }

        allowAda(0);
        here.catchUp();

        assertThatThrownBy(() -> here.kernel.readFile(ROOT, LOG)).hasMessage("EACCES");
    }
}
