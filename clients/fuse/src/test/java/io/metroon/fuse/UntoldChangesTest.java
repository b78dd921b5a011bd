package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.embedded.InMemoryNode;
import io.metroon.fuse.ModelKernel.Descriptor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes by another client of which the feed tells nothing, or too late. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class UntoldChangesTest {
    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient rest = Machine.direct(node);
    private Machine here;
    private ModelKernel kernel;

    @BeforeEach
    void mount() {
        List.of("/m", "/m/run", "/m/run/d", "/m/unseen", "/out").forEach(rest::createDirectory);
        rest.putContent("/m/run/d/log", "1");
        here = new Machine(node, MetroonPath.of("/m"), false, Bug.NONE);
        kernel = here.kernel;
    }

    @AfterEach
    void stop() throws IOException {
        try (node) {
            here.close();
        }
    }

    private void append(String path) {
        rest.write(MetroonPath.of(path), rest.stat(path).size(), "+".getBytes(StandardCharsets.UTF_8));
    }

    /** Other threads tell the kernel what is outdated. */
    private void awaitSize(long size, LongSupplier shown) {
        here.catchUp();
        await().pollInSameThread().atMost(Duration.ofSeconds(20)).until(() -> {
            kernel.takeNotifications();
            return shown.getAsLong() == size;
        });
    }

    /** With {@code viaUnseen} the directory has no cached name when it leaves. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOpenFile_showsItsChanges_afterItsDirectoryHasLeftTheMount(boolean viaUnseen) {
        Descriptor log = kernel.open(ROOT, "run/d/log", ModelKernel.O_RDWR);
        assertThat(kernel.stat(log).size()).isEqualTo(1);
        if (viaUnseen) {
            rest.rename("/m/run", "/m/unseen/run");
            rest.rename("/m/unseen", "/out/top");
        } else {
            rest.createDirectory("/out/top");
            rest.rename("/m/run", "/out/top/run");
        }

        for (int size = 2; size <= 4; size++) {
            append("/out/top/run/d/log");
            awaitSize(size, () -> kernel.stat(log).size());
        }
        kernel.close(log);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/m/run", "/m/run/d/log"})
    void anOpenFile_showsItsChanges_afterItHasLeftTheMountInAGap(String moved) {
        Descriptor log = kernel.open(ROOT, "run/d/log", ModelKernel.O_RDWR);
        here.catchUp();
        here.feed.hold();
        here.feed.loseNext();
        rest.rename(moved, "/out/moved");

        for (int size = 2; size <= 4; size++) {
            append("/m/run/d/log".replace(moved, "/out/moved"));
            awaitSize(size, () -> kernel.stat(log).size());
        }
        kernel.close(log);
    }

    @Test
    void aFileThatWasChangedOutsideTheMount_isShownAsItReturns() {
        assertThat(kernel.stat(ROOT, "run/d/log").size()).isEqualTo(1);
        rest.rename("/m/run", "/out/run");
        append("/out/run/d/log");
        rest.rename("/out", "/m/back");

        awaitSize(2, () -> kernel.stat(ROOT, "back/run/d/log").size());
    }

    @Test
    void aWrite_isShown_afterTheAnswerToAnExtendedAttributeHasOvertakenItsEvent() {
        kernel.keepsAttributesAtSetXattr = true;
        assertThat(kernel.stat(ROOT, "run/d/log").size()).isEqualTo(1);
        here.feed.hold();
        append("/m/run/d/log");

        kernel.setXattr(ROOT, "run/d/log", "user.seen", "yes", 0);

        awaitSize(2, () -> kernel.stat(ROOT, "run/d/log").size());
    }

    @Test
    void aKernelThatCannotPrune_losesTheFormerNameOfAFile_unlessThatIsOpen() {
        rest.putContent("/m/run/d/job", "1");
        here.catchUp();
        Descriptor log = kernel.open(ROOT, "run/d/log", ModelKernel.O_RDWR);
        assertThat(kernel.stat(ROOT, "run/d/job").size()).isOne();

        rest.rename("/m/run/d/job", "/m/run/done");
        rest.rename("/m/run/d/log", "/m/run/log.1");
        here.catchUp();

        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(kernel.onlyExpired)
                        .containsEntry("job", false)
                        .containsEntry("log", true));
        kernel.close(log);
    }

    @Test
    void aNewNameThatWasFoundBeforeItsEvent_isNotTakenFromItsProgram() {
        here.catchUp();
        here.feed.hold();
        rest.rename("/m/run/d/log", "/m/run/log");
        assertThat(kernel.stat(ROOT, "run/log").size()).isOne();

        here.catchUp();

        await().atMost(Duration.ofSeconds(20)).until(() -> kernel.onlyExpired.containsKey("log"));
        assertThat(kernel.onlyExpired).containsEntry("log", true);
    }

    @Test
    void aFormerName_isAlsoLost_ifTheNewOneWasFoundBeforeItsEvent() {
        here.catchUp();
        assertThat(kernel.stat(ROOT, "run/d/log").size()).isOne();
        here.feed.hold();
        rest.rename("/m/run/d/log", "/m/run/done");

        assertThat(kernel.stat(ROOT, "run/done").size()).isOne();
        here.catchUp();

        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(kernel.onlyExpired).containsEntry("log", false));
    }

    /** Such a kernel takes a dropped name from the programs too, and getcwd(2) fails until somebody looks it up. */
    @ParameterizedTest
    @ValueSource(strings = {"gap", "remount"})
    void anOldKernel_isMadeToFindTheWorkingDirectoryAgain(String after) {
        kernel.expiresNames = false;
        kernel.chdir(ROOT, "run/d");
        here.catchUp();

        if (after.equals("gap")) {
            here.feed.loseNext();
            here.catchUp();
        } else {
            here.restart(false, () -> {});
        }

        await().atMost(Duration.ofSeconds(20))
                .until(() -> kernel.walks.contains(List.of(Octets.of("run"), Octets.of("d"))));
    }

    /** The first walk fails if the outage outlasts the mount's timeout. */
    @Test
    void afterAnOutage_anOldKernelIsMadeToFindTheWorkingDirectoryOnceMore() {
        List<Octets> path = List.of(Octets.of("run"), Octets.of("d"));
        kernel.expiresNames = false;
        kernel.chdir(ROOT, "run/d");
        here.catchUp();
        here.feed.hold();
        here.feed.broken.run();
        await().atMost(Duration.ofSeconds(20)).until(() -> kernel.walks.remove(path));

        here.feed.resume(rest.stat("/m/mark").version());

        await().atMost(Duration.ofSeconds(20)).until(() -> kernel.walks.contains(path));
    }
}
