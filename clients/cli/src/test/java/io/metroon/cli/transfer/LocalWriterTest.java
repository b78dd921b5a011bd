package io.metroon.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.cli.transfer.TransferStats.Count;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalWriterTest {
    private final TransferStats tally = new TransferStats();

    @TempDir
    private Path directory;

    private static Stat stat(int mode, String owner) {
        Instant time = Instant.EPOCH;
        MetroonPath path = MetroonPath.of("/f");
        return new Stat(
                path, 1, EntryType.FILE, 0, mode, owner, owner, time, time, time, 1, 1, 1, false, null, Map.of(), null);
    }

    @Test
    void unknownOwner_isReported_andItsFilesGetNoSetIdBits() throws IOException {
        Path file = Files.createFile(directory.resolve("f"));
        new LocalWriter(tally, true, true).attributes(file, stat(04755, "no such user"));
        assertThat((int) Files.getAttribute(file, "unix:mode") & 07777).isEqualTo(0755);
        assertThat(tally.get(Count.OF_UNKNOWN_OWNERS)).isOne();
    }

    @Test
    void newFile_isPrivate_untilItsPermissionsAreSet() throws IOException {
        Path file = directory.resolve("f");
        LocalWriter writer = new LocalWriter(tally, false, false);
        try (OutputStream out = writer.file(file)) {
            out.write(1);
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        writer.attributes(file, stat(0644, "anybody"));
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-r--r--"));
    }

    @Test
    void aNameThatIsTaken_isNeitherReplacedNorFollowed() throws IOException {
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Path taken = Files.createSymbolicLink(directory.resolve("f"), elsewhere);
        LocalWriter writer = new LocalWriter(tally, false, false);

        for (ThrowingCallable create : List.<ThrowingCallable>of(
                () -> writer.file(taken).close(),
                () -> writer.directory(taken),
                () -> writer.symlink(taken, Octets.of("a//b")),
                () -> writer.special(taken, stat(0644, "anybody")))) {
            assertThatThrownBy(create).isInstanceOf(FileAlreadyExistsException.class);
        }

        assertThat(taken).isSymbolicLink();
        assertThat(elsewhere).isEmptyDirectory();
    }

    @Test
    void pinnedDirectory_isWrittenTo_afterItsNameWasReplaced() throws IOException {
        Path inside = Files.createDirectory(directory.resolve("inside"));
        Path outside = Files.createDirectory(directory.resolve("outside"));
        try (PinnedDirectory parent = PinnedDirectory.open(directory);
                PinnedDirectory pinned = parent.child(Octets.of("inside"))) {
            Files.move(inside, directory.resolve("moved"));
            Files.createSymbolicLink(inside, outside);
            Files.createDirectory(pinned.path().resolve("new"));
        }
        assertThat(outside).isEmptyDirectory();
        assertThat(directory.resolve("moved/new")).isDirectory();
    }
}
