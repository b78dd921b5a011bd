package io.metroon.fuse;

import static io.metroon.fuse.Machine.NOBODY;
import static io.metroon.fuse.Machine.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.PosixAcl;
import io.metroon.client.Stat;
import io.metroon.embedded.InMemoryNode;
import io.metroon.fuse.ModelKernel.Descriptor;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Changes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of attributes in a mount for all users, just after another client has changed the owner, mode or list of the file. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class ChangedRightsTest {
    private static final String LIST = PosixAcl.Use.ACCESS.inNamespace;
    private static final Attributes GRANT =
            Attributes.NONE.xattr(LIST, Octets.of("user::rw-\nuser:eve:r--\ngroup::r--\nmask::r--\nother::r--"));
    private static final Changes TIMES = new Changes(null, null, null, null, Instant.EPOCH, Instant.EPOCH, false);
    private static final List<Caller> USERS = List.of(new Caller(60_001, 60_001, -3), new Caller(60_002, 60_002, -4));

    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient rest = Machine.direct(node);
    private final Machine here = new Machine(node, MetroonPath.ROOT, false, Bug.NONE);
    private final ModelKernel kernel = here.kernel;

    @BeforeEach
    void create() {
        rest.putContent("/f", "bytes".getBytes(UTF_8));
        rest.setAttributes("/f", Attributes.NONE.owner("nobody").mode(0666));
        see();
    }

    @AfterEach
    void close() throws IOException {
        try (node) {
            here.close();
        }
    }

    /** Lets the mount and the kernel learn all that has happened. */
    private void see() {
        here.catchUp();
        kernel.readFile(ROOT, "f");
        kernel.stat(ROOT, "f");
    }

    private void unseen(Attributes change) {
        see();
        here.feed.hold();
        rest.setAttributes("/f", change);
    }

    private static Changes mode(int mode) {
        return new Changes(mode, null, null, null, null, null, false);
    }

    /** The kernel asks for the set-ID bits to go with any new owner. */
    private static Changes owner(Caller owner) {
        return new Changes(null, owner.uid(), null, null, null, null, true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFormerOwner_changesNothingOfAnOpenFile(boolean feedArrives) {
        Descriptor file = kernel.open(NOBODY, "f", ModelKernel.O_RDONLY);
        unseen(GRANT.owner("root"));
        if (feedArrives) {
            here.catchUp();
        }
        Stat before = rest.stat("/f");

        for (Changes changes : List.of(mode(0777), owner(NOBODY), TIMES)) {
            assertThatThrownBy(() -> kernel.change(file, changes)).hasMessage("EPERM");
        }
        assertThatThrownBy(() -> here.operations()
                        .xattrs()
                        .remove(NOBODY, file.node(), PosixAcl.Use.ACCESS.inLinux.getBytes(UTF_8)))
                .hasMessage("EPERM");

        assertThat(rest.stat("/f").version()).isEqualTo(before.version());
    }

    @Test
    void aWriterWhoIsNotTheOwner_canSetTheTimesToNow() {
        Descriptor file = kernel.open(NOBODY, "f", ModelKernel.O_RDONLY);
        Changes touch = new Changes(null, null, null, null, Operations.NOW, Operations.NOW, false);
        unseen(Attributes.NONE.owner("root").mtime(Instant.EPOCH));

        here.operations().change(NOBODY, file.node(), touch);

        assertThat(rest.stat("/f").mtime()).isAfter(Instant.EPOCH);
        unseen(Attributes.NONE.mode(0644));
        assertThatThrownBy(() -> here.operations().change(NOBODY, file.node(), touch))
                .hasMessage("EACCES");
    }

    @Test
    void aKernelThatHasDiscardedTheNewOwner_changesNothing() {
        Descriptor earlier = kernel.open(NOBODY, "f", ModelKernel.O_RDONLY);
        kernel.close(earlier);
        unseen(Attributes.NONE.owner("root"));

        for (String errno : List.of("ESTALE", "EPERM")) {
            assertThatThrownBy(() -> here.operations().change(NOBODY, earlier.node(), mode(0777)))
                    .hasMessage(errno);
        }
    }

    @Test
    void aNewOwner_changesTheFileOnceTheFeedHasArrived() {
        Caller heir = USERS.get(0);
        unseen(Attributes.NONE.owner("" + heir.uid()));
        here.catchUp();

        await().pollInSameThread()
                .ignoreException(ErrnoException.class)
                .untilAsserted(() -> kernel.chmod(heir, "f", 0600));

        assertThat(rest.stat("/f").mode()).isEqualTo(0600);
    }

    @ParameterizedTest
    @ValueSource(strings = {"chown", "write", "truncate"})
    void theEndOfASetIdBit_bringsNoOldModeBack(String call) {
        rest.setAttributes("/f", Attributes.NONE.mode(04775));
        see();
        Descriptor file = kernel.open(NOBODY, "f", ModelKernel.O_WRONLY);
        unseen(Attributes.NONE.mode(04700));

        switch (call) {
            case "chown" -> kernel.change(ROOT, "f", owner(USERS.get(0)));
            case "write" -> kernel.write(file, 0, "new");
            default ->
                here.operations()
                        .change(
                                NOBODY,
                                file.node(),
                                new Changes(null, null, null, 0L, null, null, true, file.handle()));
        }
        kernel.close(file);

        assertThat(rest.stat("/f").mode()).isEqualTo(0700);
    }

    /** Each attempt finds that the other client has written again. */
    @Test
    void aChown_endsWhileAnotherClientKeepsWriting() {
        here.network.holdChanges();
        CompletableFuture<Void> chown = CompletableFuture.runAsync(() -> kernel.change(ROOT, "f", owner(USERS.get(0))));

        for (int attempt = 0; attempt < 4; attempt++) {
            await().until(here.network::holds);
            rest.putContent("/f", new byte[attempt]);
            here.network.passHeldRequests();
        }

        assertThat(chown).succeedsWithin(Duration.ofSeconds(10));
        assertThat(rest.stat("/f").owner()).isEqualTo("" + USERS.get(0).uid());
    }

    /** The mount can see neither its capabilities nor its further groups, by which the kernel has let it pass. */
    @Test
    void aCallerThatTheKernelHasCheckedByTheCurrentRights_passes() {
        Caller unseen = Machine.unseen(USERS.get(0));
        long file = kernel.open(ROOT, "f", ModelKernel.O_RDONLY).node();
        here.operations().change(USERS.get(0), file, mode(0664));
        unseen(Attributes.NONE.mode(0660));
        see();
        kernel.clock.skip(Duration.ofMinutes(1));
        kernel.rest();

        here.operations()
                .change(unseen, file, new Changes(null, null, null, null, Operations.NOW, Operations.NOW, false));

        assertThatThrownBy(() -> here.operations().change(unseen, file, mode(0666)))
                .hasMessage("EPERM");
    }

    @Test
    void aKernelBefore5_11_clearsASetIdBitInTheNameOfAWriter() {
        unseen(Attributes.NONE.owner("root").mode(04777));
        see();
        Descriptor file = kernel.open(NOBODY, "f", ModelKernel.O_WRONLY);

        unseen(Attributes.NONE.mode(04700));

        here.operations().change(NOBODY, file.node(), mode(0777));

        assertThat(rest.stat("/f").mode()).isEqualTo(0700);
    }

    @Test
    void aWrite_clearsASetIdBitOfWhichTheFeedHasTold() {
        Descriptor file = kernel.open(NOBODY, "f", ModelKernel.O_WRONLY);
        unseen(Attributes.NONE.mode(04775));
        here.catchUp();

        kernel.write(file, 0, "new");
        kernel.close(file);

        assertThat(rest.stat("/f").mode()).isEqualTo(0775);
    }

    @Test
    void theRemovalOfAnAttribute_findsANewOne() {
        long file = kernel.open(ROOT, "f", ModelKernel.O_RDONLY).node();
        unseen(Attributes.NONE.xattr("user.new", Octets.of("value")));

        here.operations().xattrs().remove(ROOT, file, "user.new".getBytes(UTF_8));

        assertThat(rest.stat("/f").xattrs()).isEmpty();
    }

    @Test
    void anOwnChangeOfTimes_hidesNoChangeOfRights() {
        unseen(Attributes.NONE.owner("root").mode(0600));
        kernel.meanwhile(ModelKernel.Point.AFTER_FIRST_WALK, () -> kernel.change(ROOT, "f", TIMES));

        assertThatThrownBy(() -> kernel.readFile(NOBODY, "f")).hasMessage("EACCES");
    }

    /** A call fails without effect, or does what it would on a local disk. The kernel may refuse an owner of whom it has not heard. */
    @Tag("full")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomChangesFromBothSides_haveTheResultsOfOneDisk(long seed) {
        Random random = new Random(seed);
        List<String> steps = new ArrayList<>();
        int done = 0;
        for (int step = 0; step < 150; step++) {
            Caller caller = random.nextInt(3) == 0 ? ROOT : USERS.get(random.nextInt(2));
            if (random.nextInt(3) == 0) {
                see();
            }
            Descriptor reader = random.nextBoolean() ? kernel.open(ROOT, "f", ModelKernel.O_RDONLY) : null;
            here.feed.hold();
            Attributes foreign = switch (random.nextInt(4)) {
                case 0 ->
                    Attributes.NONE.owner("" + USERS.get(random.nextInt(2)).uid());
                case 1 -> Attributes.NONE.mode(random.nextInt(2) << 11 | random.nextInt(01000));
                case 2 -> GRANT;
                default -> Attributes.NONE.mtime(Attributes.NOW);
            };
            Stat before = rest.setAttributes("/f", foreign);
            int kind = random.nextInt(3);
            int mode = random.nextInt(01000);
            boolean owns = before.owner().equals("" + caller.uid());

            String outcome = here.outcome(
                    () -> {
                        switch (kind) {
                            case 0 -> kernel.chmod(caller, "f", mode);
                            case 1 -> kernel.change(caller, "f", owner(caller));
                            default -> kernel.removeList(caller, "f");
                        }
                        return "done";
                    },
                    here.feed::release);

            steps.add(foreign + ", then call " + kind + " by " + caller + (reader == null ? "" : " beside a reader"));
            Stat after = rest.stat("/f");
            if (outcome.equals("done")) {
                done++;
                assertThat(owns || caller.equals(ROOT)).as("%s", steps).isTrue();
                int expected = kind == 0 ? mode : kind == 1 ? before.mode() & 0777 : before.mode();
                assertThat(after.mode()).as("%s", steps).isEqualTo(expected);
                assertThat(after.xattrs().containsKey(LIST))
                        .as("%s", steps)
                        .isEqualTo(kind != 2 && before.xattrs().containsKey(LIST));
            } else {
                assertThat(outcome).as("%s", steps).isEqualTo("EPERM");
                assertThat(!caller.equals(ROOT) && (!owns || kernel.failedByCache))
                        .as("%s", steps)
                        .isTrue();
                assertThat(after.version()).as("%s", steps).isEqualTo(before.version());
            }
            if (reader != null) {
                kernel.close(reader);
            }
        }
        assertThat(done).isGreaterThan(50);
    }
}
