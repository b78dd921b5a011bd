package io.metroon.csi;

import static io.metroon.csi.Driver.assertFails;
import static io.metroon.csi.Driver.id;
import static io.metroon.csi.Driver.shared;
import static io.metroon.csi.Driver.volume;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.metroon.client.Accounts;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Quota;
import io.metroon.client.Transaction;
import io.vertx.grpc.common.GrpcStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ControllerTest {
    @AutoClose
    private final Driver driver = new Driver();

    private final BlockingMetroonClient root = driver.root;

    @Test
    void aVolume_holdsWhatItsQuotaAllows_andIsClosedToOtherUsers() {
        driver.controller.create(volume("a", 10, "").putParameters("files", "1").build());
        assertFails(GrpcStatus.RESOURCE_EXHAUSTED, "quota", () -> root.putContent("/volumes/a/data/f", new byte[11]));
        driver.expand("a", 11);
        root.putContent("/volumes/a/data/f", new byte[11]);
        assertFails(GrpcStatus.RESOURCE_EXHAUSTED, "quota", () -> root.createFile("/volumes/a/data/g"));
        root.accounts().addUser("ada", List.of(), "another password");
        try (MetroonClient ada = MetroonClient.builder()
                .endpoints(driver.node.url())
                .user("ada", "another password")
                .build()) {
            assertFails(GrpcStatus.PERMISSION_DENIED, "", () -> ada.blocking().stat("/volumes/a/data/f"));
        }
    }

    @Test
    void theTokenOfAMount_reachesOnlyItsVolume_andEndsWithIt() {
        MetroonPath data = driver.layout.data(driver.create("a", 10, ""));
        driver.create("b", 10, "");
        Accounts.NewToken token = new MountTokens(root.accounts()).create(data, MountTokens.label("w1", "here"));
        try (BlockingMetroonClient mount = driver.clients
                .of(new Staging(data, Path.of("/"), List.of(), token))
                .blocking()) {
            mount.createFile(data.resolve("f"));
            assertFails(GrpcStatus.PERMISSION_DENIED, "", () -> mount.list("/volumes/b/data"));
            assertFails(
                    GrpcStatus.PERMISSION_DENIED, "", () -> mount.quotas().set(new Quota.Directory(data), Quota.NONE));
            driver.controller.delete(id("a"));
            assertFails(GrpcStatus.UNAUTHENTICATED, "", () -> mount.stat(data));
        }
    }

    /** With more entries than a restore writes at once. */
    @Test
    void aDeletedVolume_isInTheTrash_andItsSnapshotsAndClonesStay() {
        driver.create("a", 100, "");
        for (int part = 0; part < 2; part++) {
            Transaction files = root.transaction();
            for (int file = 0; file < 600; file++) {
                files.createFile("/volumes/a/data/" + part + "-" + file);
            }
            files.commit();
        }
        driver.snapshot("a", "x");
        driver.create("clone", 100, "a");
        driver.controller.delete(id("a"));
        driver.create("restored", 0, "a@x");
        driver.controller.deleteSnapshot(id("a@x"));
        assertThat(root.exists("/volumes/a")).isFalse();
        root.trash().undelete(driver.layout.data("a"), OptionalLong.empty(), MetroonPath.of("/recovered"));
        for (String copy : List.of("/recovered", "/volumes/clone/data", "/volumes/restored/data")) {
            assertThat(root.entries(copy).count()).as(copy).isEqualTo(1_200);
        }
    }

    @Test
    void directoriesThatTheDriverHasNotMade_areNeverChanged() {
        root.createDirectories("/volumes/theirs/data");
        assertFails(GrpcStatus.FAILED_PRECONDITION, "has not made it", () -> driver.create("theirs", 10, ""));
        assertFails(GrpcStatus.FAILED_PRECONDITION, "has not made it", () -> driver.controller.delete(id("theirs")));
        assertFails(GrpcStatus.INVALID_ARGUMENT, "static", () -> driver.controller.delete(id("/volumes/theirs")));
        assertFails(GrpcStatus.INVALID_ARGUMENT, "static", () -> driver.expand("/volumes/theirs", 10));
        assertFails(GrpcStatus.INVALID_ARGUMENT, "static", () -> driver.snapshot("/volumes/theirs", "x"));
        for (String name : List.of("..", "theirs/data", ".snapshot", "a@x", "ä".repeat(64))) {
            driver.controller.delete(id(name));
            driver.controller.delete(id(driver.create(name, 10, "")));
        }
        assertThat(root.walk("/volumes")).hasSize(3);
    }

    @Test
    void badParameters_areNamed_andCreateNothing() {
        Map.of(
                        "name is missing", volume("", 1, ""),
                        "from -1", volume("a", -1, ""),
                        "capabilities", volume("a", 1, "").clearVolumeCapabilities(),
                        "block",
                                volume("a", 1, "")
                                        .addVolumeCapabilities(
                                                shared().clearMount().setBlock(Empty.getDefaultInstance())),
                        "\"token=...\"", volume("a", 1, "").addVolumeCapabilities(shared("ro,token=secret")),
                        "timeout=0", volume("a", 1, "").addVolumeCapabilities(shared("timeout=0")),
                        "replicas", volume("a", 1, "").putParameters("replicas", "3"),
                        "many", volume("a", 1, "").putParameters("files", "many"))
                .forEach((cause, request) -> assertFails(
                        GrpcStatus.INVALID_ARGUMENT, cause, () -> driver.controller.create(request.build())));
        assertFails(GrpcStatus.OUT_OF_RANGE, "8 PiB", () -> driver.create("a", Long.MAX_VALUE, ""));
        assertFails(GrpcStatus.NOT_FOUND, "/volumes", () -> driver.create("a", 1, "b@x"));
        assertThat(root.exists("/volumes")).isFalse();
    }
}
