package io.metroon.localcluster.command;

import io.metroon.age.Identities;
import io.metroon.localcluster.BackupInput;
import io.metroon.node.archive.Archive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The private keys for an encrypted backup, archive or bucket. */
final class IdentityOption {
    @Option(
            names = "--identity",
            paramLabel = "FILE",
            description = "The file of age-keygen that opens an encrypted source. May be repeated.")
    private List<Path> files = List.of();

    @Option(
            names = "--plain",
            description =
                    "Accept a plain source although --identity is given. Of an archive, read the part from before the encryption.")
    private boolean plain;

    private @Nullable Identities read;

    Identities identities() throws IOException {
        if (read == null) {
            read = Identities.read(files);
        }
        return read;
    }

    boolean acceptsPlain() {
        return plain;
    }

    Archive archive(String location) throws IOException {
        Archive archive = Archive.open(location, identities(), plain);
        if (expectsEncryption() && archive.openedKeys().isEmpty()) {
            archive.close();
            throw notEncrypted("the archive");
        }
        return archive;
    }

    BackupInput backup(Path file) throws IOException {
        BackupInput backup = new BackupInput(file, identities());
        if (expectsEncryption() && Files.isRegularFile(file) && !backup.isEncrypted()) {
            throw notEncrypted(file.toString());
        }
        return backup;
    }

    private boolean expectsEncryption() {
        return !files.isEmpty() && !plain;
    }

    private static IOException notEncrypted(String source) {
        return new IOException(
                source + " is not encrypted, so anybody may have written it. If you expect that, add --plain");
    }
}
