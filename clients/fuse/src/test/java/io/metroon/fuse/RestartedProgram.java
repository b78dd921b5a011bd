package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.RangeLock;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
import io.metroon.fuse.ModelKernel.Descriptor;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.Lock;
import io.metroon.fuse.kernel.Operations.LockType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A program has a working directory, a listing and files of each kind open while its mount's process is replaced. Another client changes its
 * directory in between.
 */
record RestartedProgram(Machine here, BlockingMetroonClient rest, Random random, String top) {
    static final String RULE = "a descriptor outlives the mount's process, or fails because of what a crash has lost";

    private static final int CREATE = ModelKernel.O_RDWR | ModelKernel.O_CREAT;

    private enum Meanwhile {
        NOTHING,
        MOVED,
        REPLACED,
        TRASHED_AND_BACK,
        CLOSED,
        OVERWRITTEN,
        RESTORED,
        MOVED_AND_RESTORED
    }

    private MetroonPath stored(String path) {
        return MetroonPath.of((here.path + "/" + top + path).replace("//", "/"));
    }

    void play(boolean crashes) {
        ModelKernel kernel = here.kernel;
        String d = top + "/d";
        kernel.mkdir(ROOT, d);
        List.of("/a", "/b", "/c").forEach(name -> kernel.writeFile(ROOT, d + name, "old"));
        rest.snapshots().create(stored(""), Octets.of("s"), false);
        assertThat(kernel.readFile(Machine.NOBODY, d + "/c")).isEqualTo("old");
        long directory = Operations.ROOT + kernel.stat(ROOT, d).inode();
        long listing = kernel.openDirectory(ROOT, d);
        long afterA = kernel.readDirectory(listing, 0, 3).lastKey();
        Descriptor nameless = kernel.open(ROOT, d + "/a", ModelKernel.O_RDONLY);
        kernel.remove(ROOT, d + "/a", false);
        Descriptor reader = kernel.open(ROOT, d + "/b", ModelKernel.O_RDONLY);
        Descriptor past = kernel.open(ROOT, top + "/.snapshot/s/d/b", ModelKernel.O_RDONLY);
        Descriptor synced = kernel.open(ROOT, top + "/synced", CREATE);
        kernel.write(synced, 0, "one");
        here.operations().files().sync(synced.handle());
        Descriptor lock = kernel.open(ROOT, top + "/lock", CREATE);
        boolean locks = random.nextBoolean();
        if (locks) {
            here.operations().files().lock(lock.handle(), new Lock(1, true, LockType.EXCLUSIVE, 0, Long.MAX_VALUE, 1));
        }
        Descriptor buffered = kernel.open(ROOT, top + "/buffered", CREATE);
        kernel.write(buffered, 0, "one");

        Meanwhile what = Meanwhile.values()[random.nextInt(Meanwhile.values().length)];
        here.restart(crashes, () -> change(what));
        if (random.nextInt(3) == 0) {
            here.restart(crashes && random.nextBoolean(), () -> {});
        }

        String now = Set.of(Meanwhile.MOVED, Meanwhile.REPLACED, Meanwhile.MOVED_AND_RESTORED)
                        .contains(what)
                ? "/moved"
                : "/d";

        List<Runnable> checks = new ArrayList<>(List.of(
                () -> assertThat(outcome(() -> kernel.readFile(Machine.NOBODY, d + "/c")))
                        .as("a path, " + what)
                        .isEqualTo(
                                switch (what) {
                                    case MOVED -> "ENOENT";
                                    case REPLACED -> "new";
                                    case CLOSED -> "EACCES";
                                    default -> "old";
                                }),
                () -> assertThat(kernel.read(reader)).isEqualTo(what == Meanwhile.OVERWRITTEN ? "new" : "old"),
                () -> assertThat(kernel.read(past)).isEqualTo("old"),
                () -> assertThat(kernel.read(nameless)).isEqualTo("old"),
                () -> assertThat(kernel.readDirectory(listing, afterA, 2).values())
                        .containsExactly("b", "c"),
                () -> {
                    kernel.mkdirIn(ROOT, directory, "made");
                    assertThat(rest.exists(stored(now + "/made"))).isTrue();
                },
                () -> {
                    assertThat(finish(synced)).isEqualTo("closed");
                    assertThat(rest.readString(stored("/synced"))).isEqualTo("onetwo");
                },
                () -> {
                    assertThat(isFree()).isEqualTo(!locks);
                    assertThat(finish(lock)).isEqualTo("closed");
                    assertThat(isFree()).isTrue();
                }));
        Collections.shuffle(checks, random);
        if (crashes) {
            assertThatThrownBy(() -> kernel.write(synced, 3, "later")).hasMessage("EROFS");
        }
        // Nothing can be changed until the loss is reported.
        checks.add(crashes ? 0 : random.nextInt(checks.size()), () -> checkBuffered(buffered, crashes));
        checks.forEach(Runnable::run);
        here.operations().directories().release(listing);
        List.of(nameless, reader, past).forEach(file -> outcome(() -> close(file)));
    }

    private void change(Meanwhile what) {
        switch (what) {
            case NOTHING -> {}
            case MOVED -> rest.rename(stored("/d"), stored("/moved"));
            case REPLACED -> {
                change(Meanwhile.MOVED);
                rest.createDirectory(stored("/d"));
                rest.putContent(stored("/d/c"), "new".getBytes(UTF_8));
            }
            case TRASHED_AND_BACK -> {
                rest.delete(stored("/d"), true);
                rest.trash().undelete(stored("/d"));
            }
            case CLOSED -> rest.setAttributes(stored("/d"), Attributes.NONE.mode(0700));
            case OVERWRITTEN -> rest.putContent(stored("/d/b"), "new".getBytes(UTF_8));
            case RESTORED -> {
                change(Meanwhile.OVERWRITTEN);
                change(Meanwhile.CLOSED);
                rest.snapshots().restore(stored("/.snapshot/s/d"));
            }
            case MOVED_AND_RESTORED -> {
                change(Meanwhile.MOVED);
                rest.snapshots().restore(stored("/.snapshot/s/d"));
            }
        }
    }

    private void checkBuffered(Descriptor buffered, boolean crashes) {
        Descriptor other = here.kernel.open(ROOT, top + "/buffered", ModelKernel.O_RDONLY);
        String sync = outcome(() -> {
            here.operations().files().sync(other.handle());
            return "stored";
        });
        here.kernel.close(other);
        List<String> outcomes = List.of(sync, finish(buffered), rest.readString(stored("/buffered")));
        assertThat(outcomes).isEqualTo(crashes ? List.of("EIO", "EIO", "") : List.of("stored", "closed", "onetwo"));
    }

    private boolean isFree() {
        try (OpenFiles rival = OpenFiles.over(here.client, OpenFiles.Settings.of("rival"));
                OpenFile file = rival.open(stored("/lock"), OpenOptions.READ_WRITE)) {
            return file.tryLock(new RangeLock(2, true, RangeLock.Type.EXCLUSIVE, 0, RangeLock.TO_THE_END, 2));
        }
    }

    private String finish(Descriptor file) {
        return outcome(() -> {
            try {
                here.kernel.write(file, 3, "two");
            } finally {
                here.kernel.close(file);
            }
            return "closed";
        });
    }

    private String close(Descriptor file) {
        here.kernel.close(file);
        return "closed";
    }

    static String outcome(Supplier<String> call) {
        try {
            return call.get();
        } catch (ErrnoException failed) {
            return failed.errno().name();
        }
    }
}
