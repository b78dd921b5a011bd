package io.metroon.csi;

import static io.metroon.csi.Driver.assertFails;
import static io.metroon.csi.Driver.id;
import static io.metroon.csi.Driver.shared;
import static io.metroon.csi.Driver.volume;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Empty;
import io.metroon.client.Accounts;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Quota;
import io.metroon.client.Transaction;
import io.metroon.client.Trash;
import io.metroon.client.Versions;
import io.metroon.csi.wire.Capability;
import io.metroon.csi.wire.CreateVolume;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        Accounts.NewToken token = new MountTokens(root).create(data, MountTokens.label("w1", "here"), true);
        try (BlockingMetroonClient mount = driver.clients
                .of(new Staging("", data, Path.of("/"), List.of(), Access.UNKNOWN, token), token)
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
    void aDeletedVolume_isInTheTrash_andItsSnapshotsAndClonesStay() throws IOException {
        driver.create("a", 10 << 20, "");
        createFiles("a", 1_200);
        driver.snapshot("a", "x");
        driver.create("clone", 10 << 20, "a");
        driver.controller.delete(id("a"));
        driver.create("restored", 0, "a@x");
        driver.controller.deleteSnapshot(id("a@x"));
        assertThat(root.exists("/volumes/a")).isFalse();
        String recovered = undeleteAsTheRunbookSays("a");
        root.accounts().addUser("ada", List.of(), "another password");
        try (MetroonClient ada = MetroonClient.builder()
                .endpoints(driver.node.url())
                .user("ada", "another password")
                .build()) {
            for (String copy : List.of(recovered, "/volumes/clone/data", "/volumes/restored/data")) {
                assertThat(root.entries(copy).count()).as(copy).isEqualTo(1_200);
                assertFails(
                        GrpcStatus.PERMISSION_DENIED, "", () -> ada.blocking().stat(copy + "/0"));
            }
        }
    }

    /** Returns where the files are then. */
    private String undeleteAsTheRunbookSays(String volume) throws IOException {
        String row = Files.readAllLines(Path.of("../../docs/operations/volumes.md")).stream()
                .filter(line -> line.startsWith("| a claim was deleted by mistake |"))
                .findFirst()
                .orElseThrow()
                .replace("VOLUME", volume);
        Matcher mkdir = Pattern.compile("`metroon mkdir -m (\\d+) (\\S+)`").matcher(row);
        if (mkdir.find()) {
            root.execute(Operation.Create.directory(MetroonPath.of(mkdir.group(2)))
                    .with(Attributes.NONE.mode(Integer.parseInt(mkdir.group(1), 8))));
        }
        Matcher undelete =
                Pattern.compile("`metroon undelete (--id ID )?(\\S+) (\\S+)`").matcher(row);
        assertThat(undelete.find()).isTrue();
        MetroonPath path = MetroonPath.of(undelete.group(2));
        OptionalLong id = undelete.group(1) != null && row.contains("`metroon trash list`")
                ? root.trash().list().stream()
                        .filter(item -> item.path().equals(path))
                        .mapToLong(Trash.Item::id)
                        .findFirst()
                : OptionalLong.empty();
        root.trash().undelete(path, id, MetroonPath.of(undelete.group(3)));
        return undelete.group(3);
    }

    @Test
    void theRunbook_alsoUndeletesWhatTheDriverOfAnotherSuperuserHasDeleted() throws IOException {
        root.setXattr("/", "trusted.superusers", "admins");
        root.accounts().addUser("ada", List.of("admins"), "another password");
        try (Clients ada = new Clients(
                () -> MetroonClient.builder().endpoints(driver.node.url()).user("ada", "another password"), null)) {
            driver.create("a", 10, "");
            root.putContent("/volumes/a/data/f", "kept");
            new ControllerService(ada, driver.layout).delete(id("a"));
        }
        assertThat(root.readString(undeleteAsTheRunbookSays("a") + "/f")).isEqualTo("kept");
    }

    @Test
    void theLastSnapshotOfAVolume_canBeDeletedBesideOneOfAnOperator() {
        MetroonPath data = driver.layout.data(driver.create("a", 10, ""));
        root.snapshots().create(data, Octets.of("theirs"), false);
        driver.snapshot("a", "x");
        driver.controller.deleteSnapshot(id("a@x"));
        assertThat(root.entries("/volumes/.snapshot-names")).isEmpty();
        assertThat(root.snapshots().list(data)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/volumes/a/data", "/volumes/a/data/below"})
    void aVolumeWithASnapshotOfAnOperator_isNotDeleted_andKeepsItsVersionsAndTokens(String directory) {
        driver.controller.create(
                volume("a", 10, "").putParameters("versions", "1d").build());
        MetroonPath data = driver.layout.data("a");
        root.createDirectories(directory);
        root.putContent(data.resolve("f"), "old");
        root.delete(data.resolve("f"));
        new MountTokens(root).create(data, MountTokens.label("w1", "here"), true);
        root.snapshots().create(MetroonPath.of(directory), Octets.of("theirs"), false);

        Exception refusal = catchException(() -> driver.controller.delete(id("a")));
        assertThat(driver.mountTokens()).hasSize(1);
        assertThat(root.versions().list(data.resolve("f"))).isNotEmpty();
        assertThat(CsiException.of(refusal).status).isEqualTo(GrpcStatus.FAILED_PRECONDITION);

        root.snapshots().delete(MetroonPath.of(directory), Octets.of("theirs"));
        driver.controller.delete(id("a"));
        assertThat(root.exists("/volumes/a")).isFalse();
        assertThat(driver.mountTokens()).isEmpty();
    }

    @Test
    void aCloneThatIsRefused_leavesNothing() {
        driver.create("a", 10, "");
        root.putContent("/volumes/a/data/f", new byte[10]);
        root.quotas().set(new Quota.Directory(driver.layout.root()), Quota.NONE.withBytes(15));
        assertFails(GrpcStatus.RESOURCE_EXHAUSTED, "quota", () -> driver.create("clone", 10, "a"));
        assertThat(root.snapshots().list(driver.layout.home("a"))).isEmpty();
        assertThat(root.exists("/volumes/clone")).isFalse();
    }

    @Test
    void aCreationThatIsRefused_keepsACopyThatMayBeTheLast() {
        driver.create("a", 10, "");
        root.putContent("/volumes/a/data/f", "only");
        for (int requests = 0; !root.exists("/volumes/clone/unfinished"); requests++) {
            driver.requestsLeft.set(requests);
            assertFails(GrpcStatus.FAILED_PRECONDITION, "cut off", () -> driver.create("clone", 10, "a"));
        }
        driver.requestsLeft.set(Integer.MAX_VALUE);
        driver.controller.delete(id("a"));
        assertFails(GrpcStatus.NOT_FOUND, "no volume a", () -> driver.create("clone", 10, "a"));
        assertThat(root.readString("/volumes/clone/unfinished/f")).isEqualTo("only");
    }

    private void createFiles(String volume, int count) {
        for (int first = 0; first < count; first += 500) {
            Transaction files = root.transaction();
            for (int file = first; file < Math.min(count, first + 500); file++) {
                files.createFile("/volumes/" + volume + "/data/" + file);
            }
            files.commit();
        }
    }

    /** Repeats the call while it is aborted. */
    private void createAsTheSidecar(String name, long bytes, String source) {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptionsMatching(failure -> failure instanceof Exception exception
                        && CsiException.of(exception).status.equals(GrpcStatus.ABORTED))
                .until(() -> driver.create(name, bytes, source).equals(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/volumes"})
    void belowVersions_aClassWithVersionsIsRefused(String top) {
        root.versions().set(MetroonPath.of(top), Versions.Settings.of(Versions.State.ENABLED));
        assertFails(
                GrpcStatus.FAILED_PRECONDITION,
                top + " keeps versions",
                () -> driver.controller.create(
                        volume("a", 10, "").putParameters("versions", "1d").build()));
        assertThat(root.walk("/volumes")).hasSize(1);
    }

    @Test
    void belowVersions_onlyACopyThatIsTooLargeToRenameIsRefused() {
        driver.create("a", 64 << 20, "");
        createFiles("a", 5_000);
        root.versions().set(driver.layout.root(), Versions.Settings.of(Versions.State.ENABLED));
        createAsTheSidecar("fits", 64 << 20, "a");
        root.createFile("/volumes/a/data/more");
        driver.snapshot("a", "x");
        for (String source : List.of("a", "a@x")) {
            assertFails(
                    GrpcStatus.FAILED_PRECONDITION,
                    "/volumes keeps versions",
                    () -> createAsTheSidecar("clone", 64 << 20, source));
            assertThat(root.exists("/volumes/clone")).isFalse();
        }
    }

    @Test
    void belowVersions_aDeletedVolumeComesBackFromThem_andIsStillClosed() {
        root.versions().set(driver.layout.root(), Versions.Settings.of(Versions.State.ENABLED));
        driver.create("a", 10, "");
        root.putContent("/volumes/a/data/f", "kept");
        Instant before = Instant.now().plusMillis(5);
        await().until(() -> Instant.now().isAfter(before.plusMillis(5)));
        driver.controller.delete(id("a"));
        assertThat(root.trash().list()).isEmpty();

        assertThat(root.versions().restore(driver.layout.home("a"), before).complete())
                .isTrue();
        assertThat(root.readString("/volumes/a/data/f")).isEqualTo("kept");
        assertThat(root.stat("/volumes/a").mode()).isEqualTo(0700);
        assertFails(GrpcStatus.RESOURCE_EXHAUSTED, "quota", () -> root.putContent("/volumes/a/data/g", new byte[10]));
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
                        "name is missing",
                        volume("", 1, ""),
                        "from -1",
                        volume("a", -1, ""),
                        "capabilities",
                        volume("a", 1, "").clearVolumeCapabilities(),
                        "block",
                        volume("a", 1, "")
                                .addVolumeCapabilities(shared().clearMount().setBlock(Empty.getDefaultInstance())),
                        "\"token=...\"",
                        volume("a", 1, "").addVolumeCapabilities(shared("ro,token=secret")),
                        "timeout=0",
                        volume("a", 1, "").addVolumeCapabilities(shared("timeout=0")),
                        "replicas",
                        volume("a", 1, "").putParameters("replicas", "3"),
                        "30d",
                        volume("a", 1, "").putParameters("versions", "true"),
                        "many",
                        volume("a", 1, "").putParameters("files", "many"))
                .forEach((cause, request) -> assertFails(
                        GrpcStatus.INVALID_ARGUMENT, cause, () -> driver.controller.create(request.build())));
        assertFails(GrpcStatus.OUT_OF_RANGE, "8 PiB", () -> driver.create("a", Long.MAX_VALUE, ""));
        assertFails(GrpcStatus.NOT_FOUND, "/volumes", () -> driver.create("a", 1, "b@x"));
        assertThat(root.walk("/volumes")).hasSize(1);
    }

    @Test
    void theLimitOfEntries_growsWithTheVolume() {
        Quota.Directory data = new Quota.Directory(driver.layout.data(driver.create("a", 4 << 20, "")));
        assertThat(root.quotas().usage(data).quota().entries()).hasValue(1_024);
        driver.expand("a", 8 << 20);
        assertThat(root.quotas().usage(data).quota().entries()).hasValue(2_048);
    }

    @Test
    void aClaimWithSeveralModes_isSharedIfOneIsReadWriteMany() {
        Capability.Builder once = shared();
        once.getAccessModeBuilder().setMode(Capability.Mode.SINGLE_NODE_WRITER);
        Map<String, String> context = driver.controller
                .create(volume("a", 1, "").addVolumeCapabilities(0, once).build())
                .getVolume()
                .getVolumeContextMap();
        assertThat(Access.of(Capability.Mode.SINGLE_NODE_WRITER, context)).isEqualTo(Access.SHARED_WRITER);
    }

    @ParameterizedTest
    @CsvSource({
        "SINGLE_NODE_WRITER, SOLE_WRITER",
        "MULTI_NODE_MULTI_WRITER, SHARED_WRITER",
        "MULTI_NODE_READER_ONLY, READER"
    })
    void aClaimThatBeginsWithReadOnlyMany_isWrittenByItsOtherMode(Capability.Mode second, Access expected) {
        CreateVolume.Builder claim = volume("a", 1, "").clearVolumeCapabilities();
        for (Capability.Mode mode : List.of(Capability.Mode.MULTI_NODE_READER_ONLY, second)) {
            claim.addVolumeCapabilities(
                    shared().setAccessMode(Capability.Access.newBuilder().setMode(mode)));
        }
        Map<String, String> context =
                driver.controller.create(claim.build()).getVolume().getVolumeContextMap();
        assertThat(Access.of(Capability.Mode.MULTI_NODE_READER_ONLY, context)).isEqualTo(expected);
    }

    @Test
    void belowVersions_aCloneHasItsWholeQuota_whereverItsCreationIsCutOff() {
        driver.create("a", 10, "");
        root.putContent("/volumes/a/data/f", new byte[6]);
        root.versions().set(driver.layout.root(), Versions.Settings.of(Versions.State.ENABLED));
        for (int requests = 0; !root.exists("/volumes/clone/data"); requests++) {
            driver.requestsLeft.set(requests);
            assertFails(GrpcStatus.FAILED_PRECONDITION, "cut off", () -> driver.create("clone", 10, "a"));
        }
        driver.requestsLeft.set(Integer.MAX_VALUE);

        driver.create("clone", 10, "a");

        root.putContent("/volumes/clone/data/g", new byte[4]);
        assertFails(GrpcStatus.RESOURCE_EXHAUSTED, "quota", () -> root.putContent("/volumes/clone/data/h", "x"));
    }

    @Test
    void theTokenOfAMount_endsAnHourAfterItsWorker() {
        MetroonPath data = driver.layout.data(driver.create("a", 1, ""));
        for (String worker : List.of("dead, reader", "living, reader", "earlier")) {
            String label = MountTokens.label(worker, worker);
            Accounts.NewToken token = new MountTokens(root).create(data, label, false);
            if (worker.startsWith("living")) {
                Heartbeat heartbeat = new Heartbeat(
                        driver.clients.of(new Staging("", data, Path.of("/"), List.of(), Access.READER, token), token),
                        label);
                heartbeat.acquire();
                heartbeat.stop();
            }
        }
        TokenSweep sweep = new TokenSweep(driver.clients, System.out::println);
        for (int round = 0; round < TokenSweep.SILENT_ROUNDS; round++) {
            sweep.round();
        }
        assertThat(driver.mountTokens()).hasSize(3);
        sweep.round();
        assertThat(driver.mountTokens())
                .hasSize(2)
                .noneMatch(token -> token.label().contains("on dead"));
    }

    @Test
    void theDriver_isReadyWhileItsFileHasATokenThatWorks(@TempDir Path work) throws Exception {
        Path ready = work.resolve("ready");
        try (Clients clients =
                new Clients(() -> MetroonClient.builder().endpoints(driver.node.url()), work.resolve("tokens"))) {
            Readiness readiness = new Readiness(() -> clients.requireLogin(driver.layout.root()), ready, line -> {});
            readiness.check();
            assertThat(ready).doesNotExist();
            Files.writeString(work.resolve("tokens"), "{\"/volumes\": \"" + driver.token.secret() + "\"}");
            readiness.check();
            assertThat(ready).exists();
            assertFails(
                    GrpcStatus.PERMISSION_DENIED,
                    "csi.staticDirectories",
                    () -> clients.own(MetroonPath.of("/volumes2")));
            root.accounts().revokeToken(driver.token.id());
            readiness.check();
            assertThat(ready).doesNotExist();
        }
    }

    @Test
    void aSymlinkInAHandle_isRefused_alsoByTheStepThatMakesTheToken() {
        driver.create("other", 1, "");
        root.createSymlink("/volumes/link", "other");
        for (MetroonPath handle : List.of(MetroonPath.of("/volumes/link"), MetroonPath.of("/volumes/link/data"))) {
            assertFails(
                    GrpcStatus.FAILED_PRECONDITION,
                    "/volumes/link is a symlink",
                    () -> new MountTokens(driver.clients.own(handle).blocking()).create(handle, "", true));
            assertFails(
                    GrpcStatus.FAILED_PRECONDITION,
                    "is a symlink",
                    () -> root.accounts()
                            .createTokenWithoutSymlinks(
                                    new Accounts.TokenRequest(handle, false, Optional.empty(), "")));
        }
    }

    @Test
    void aClassWithVersions_keepsWhatIsReplaced_andItsVolumesStillGoToTheTrash() {
        for (String source : List.of("", "a")) {
            String id = "a" + source;
            for (int round = 0; round < 2; round++) {
                driver.controller.create(volume(id, 1 << 20, source)
                        .putParameters("versions", "12h")
                        .build());
            }
            MetroonPath file = driver.layout.data(id).resolve(id);
            root.putContent(file, "first");
            root.putContent(file, "second");
            assertThat(root.versions().list(file)).hasSize(2);
            assertThat(root.versions().status(file).keep()).hasHours(12);
        }
        assertFails(GrpcStatus.ALREADY_EXISTS, "parameters differ", () -> driver.create("a", 1 << 20, ""));
        driver.controller.delete(id("a"));
        assertThat(root.exists("/volumes/a")).isFalse();
        root.trash().undelete(driver.layout.data("a"), OptionalLong.empty(), MetroonPath.of("/recovered"));
        assertThat(root.readString("/recovered/a")).isEqualTo("second");
    }

    @Test
    void versions_countAgainstTheirClaim_butNotAgainstItsCopies() {
        driver.controller.create(
                volume("a", 10, "").putParameters("versions", "1d").build());
        String file = "/volumes/a/data/f";
        root.putContent(file, "first");
        root.putContent(file, "later");
        assertFails(GrpcStatus.RESOURCE_EXHAUSTED, "quota", () -> root.putContent(file, "third"));
        driver.snapshot("a", "x");
        driver.create("clone", 10, "a");
        driver.expand("a", 15);
        root.putContent(file, "third");
        driver.controller.delete(id("a"));
        driver.controller.create(
                volume("restored", 10, "a@x").putParameters("versions", "1d").build());
        driver.controller.deleteSnapshot(id("a@x"));
        assertThat(root.versions().status(driver.layout.data("clone")).state()).isEqualTo(Versions.State.OFF);
        for (String copy : List.of("clone", "restored")) {
            MetroonPath copied = driver.layout.data(copy).resolve("f");
            assertThat(root.readString(copied)).isEqualTo("later");
            root.putContent(copied, "fills");
            driver.controller.delete(id(copy));
        }
        assertThat(List.of("a", "clone", "restored")).noneMatch(id -> root.exists(driver.layout.home(id)));
    }

    @Test
    void theDriver_usesItsNarrowestToken(@TempDir Path work) throws Exception {
        Path tokens = Files.writeString(
                work.resolve("tokens"),
                "{\"/\": \"metroon_1_revoked\", \"/volumes\": \"" + driver.token.secret() + "\"}");
        try (Clients clients = new Clients(() -> MetroonClient.builder().endpoints(driver.node.url()), tokens)) {
            clients.requireLogin(driver.layout.data("a"));
        }
    }
}
