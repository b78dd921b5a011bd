package io.metroon.fuse;

import static io.metroon.fuse.ModelKernel.O_CREAT;
import static io.metroon.fuse.ModelKernel.O_RDONLY;
import static io.metroon.fuse.ModelKernel.O_WRONLY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.HeldLock;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Quota;
import io.metroon.client.Stat;
import io.metroon.fuse.ModelKernel.Descriptor;
import io.metroon.fuse.kernel.Errno;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Operations.Changes;
import io.metroon.fuse.kernel.Operations.Status;
import io.metroon.fuse.plain.FileHandles;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The steps of {@link ModelRun} about open files and their data. Each plays in a new directory, which {@code here} has made. */
record FileScenes(Machine here, Machine there, BlockingMetroonClient rest, String top) {
    static final String TIMES = "what fstat has shown stays";
    static final String STORED = "success means stored";
    static final String BYTES = "a reader sees only bytes that were written";
    static final String OPENS = "an open sees what was closed before it";
    static final String VERSIONS = "a reader in a snapshot gets one version";
    static final String ROOM = "no room is told at write";
    static final String DESCRIPTORS = "a descriptor means its file";

    static final List<Map.Entry<String, Consumer<FileScenes>>> BY_RULE = List.of(
            Map.entry(TIMES, FileScenes::statBeforeClose),
            Map.entry(STORED, FileScenes::syncByAnother),
            Map.entry(BYTES, FileScenes::refusedPages),
            Map.entry(OPENS, FileScenes::twoOpensAtOnce),
            Map.entry(VERSIONS, FileScenes::reusedSnapshotName),
            Map.entry(ROOM, FileScenes::fullQuota),
            Map.entry(DESCRIPTORS, FileScenes::evictedWriter),
            Map.entry(DESCRIPTORS, FileScenes::replacedFile));

    private String file() {
        return top + "/f";
    }

    private MetroonPath stored() {
        return here.path.resolve(top).resolve("f");
    }

    private Descriptor open(int flags) {
        return here.kernel.open(Machine.ROOT, file(), flags);
    }

    private static void fails(Errno errno, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        ErrnoException.class,
                        failed -> assertThat(failed.errno()).isEqualTo(errno));
    }

    private void statBeforeClose() {
        Descriptor file = open(O_WRONLY | O_CREAT);
        here.kernel.write(file, 0, "text");
        Status shown = here.kernel.stat(file);
        here.kernel.close(file);
        Stat stat = rest.stat(stored());
        assertThat(List.of(stat.size(), stat.mtime(), stat.ctime()))
                .containsExactly(shown.size(), shown.mtime(), shown.ctime());
    }

    private void loseAWrite() {
        rest.putContent(stored(), "old".getBytes(UTF_8));
        here.catchUp();
        Descriptor writer = open(O_WRONLY);
        HeldLock foreign = rest.lock(stored());
        here.kernel.write(writer, 0, "refused");
        fails(Errno.EBUSY, () -> here.kernel.close(writer));
        foreign.close();
    }

    private void syncByAnother() {
        loseAWrite();
        Descriptor checkpointer = open(O_RDONLY);
        fails(Errno.EBUSY, () -> here.operations().files().sync(checkpointer.handle()));
        here.kernel.close(checkpointer);
    }

    private void refusedPages() {
        loseAWrite();
        Descriptor reader = open(O_RDONLY);
        assertThat(here.kernel.keptPages).isFalse();
        assertThat(here.kernel.read(reader)).isEqualTo("old");
        assertThat(here.kernel.stat(reader).size()).isEqualTo(3);
        here.kernel.close(reader);
    }

    private void twoOpensAtOnce() {
        rest.putContent(stored(), "old".getBytes(UTF_8));
        here.catchUp();
        assertThat(here.kernel.readPages(Machine.ROOT, file())).isEqualTo("old");
        here.feed.hold();
        rest.putContent(stored(), "new".getBytes(UTF_8));

        here.kernel.meanwhile(
                ModelKernel.Point.AFTER_OPEN_REPLY,
                () -> assertThat(here.kernel.readPages(Machine.unseen(Machine.ROOT), file()))
                        .isEqualTo("new"));
        assertThat(here.kernel.readPages(Machine.ROOT, file())).isEqualTo("new");
    }

    private void reusedSnapshotName() {
        int size = 600_000;
        String past = top + "/.snapshot/s/f";
        Octets name = Octets.of("s");
        rest.putContent(stored(), "1".repeat(size).getBytes(UTF_8));
        rest.snapshots().create(stored().parent(), name, false);
        Descriptor reader = here.kernel.open(Machine.ROOT, past, O_RDONLY);
        rest.putContent(stored(), "2".repeat(size).getBytes(UTF_8));
        rest.snapshots().delete(stored().parent(), name);
        rest.snapshots().create(stored().parent(), name, false);

        Descriptor later = here.kernel.open(Machine.ROOT, past, O_RDONLY);
        fails(Errno.ESTALE, () -> here.kernel.read(reader));
        assertThat(later.node()).as("the two versions share the kernel's pages").isNotEqualTo(reader.node());
        assertThat(here.kernel.read(later).chars().distinct()).containsExactly((int) '2');
        here.kernel.close(reader);
        here.kernel.close(later);
    }

    private void fullQuota() {
        Quota.Subject subject = new Quota.Directory(stored().parent());
        rest.quotas().set(subject, Quota.NONE.withBytes(4));
        Descriptor file = open(O_WRONLY | O_CREAT);
        here.kernel.write(file, 0, "fits");
        fails(Errno.EDQUOT, () -> here.kernel.write(file, 4, " not"));
        rest.quotas().set(subject, Quota.NONE);
        here.kernel.write(file, 4, " now");
        here.kernel.close(file);
        assertThat(rest.readString(stored())).isEqualTo("fits now");
    }

    private void evictedWriter() {
        rest.createFile(stored());
        Descriptor old = open(O_WRONLY | FileHandles.O_DSYNC);
        rest.leases().list().stream()
                .filter(lease -> lease.delegation().isEmpty())
                .forEach(lease -> rest.batch(List.of(new LeaseOperation.End(lease.id()))));
        there.kernel.writeFile(Machine.ROOT, file(), "next");
        Changes cut = new Changes(null, null, null, 0L, null, null, false, old.handle());
        fails(Errno.EIO, () -> here.operations().change(Machine.ROOT, old.node(), cut));
        fails(Errno.EIO, () -> here.kernel.chmod(old, 0));
        here.kernel.close(old);
        assertThat(rest.readString(stored())).isEqualTo("next");
    }

    private void replacedFile() {
        int size = 300_000;
        rest.putContent(stored(), new byte[size]);
        here.catchUp();
        Descriptor reader = open(O_RDONLY);
        there.kernel.writeFile(Machine.ROOT, top + "/new", "new");
        there.kernel.rename(Machine.ROOT, top + "/new", file());
        ByteBuffer bytes = ByteBuffer.allocate(size);
        here.operations().files().read(reader.handle(), 0, bytes, false);
        assertThat(bytes.position()).isEqualTo(size);
        here.kernel.close(reader);
    }
}
