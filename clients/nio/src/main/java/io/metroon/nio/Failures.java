package io.metroon.nio;

import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.RefusedException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** Turns the client's exceptions into those that the JDK throws for the same errno. */
final class Failures {
    private Failures() {}

    static FileSystemException of(MetroonException failure, Object path) {
        String file = path.toString();
        FileSystemException known = switch (code(failure)) {
            case "ENOENT" -> new NoSuchFileException(file);
            case "EEXIST" -> new FileAlreadyExistsException(file);
            case "ENOTEMPTY" -> new DirectoryNotEmptyException(file);
            case "EACCES", "EPERM", "EAUTH" -> new AccessDeniedException(file, null, failure.getMessage());
            default -> new FileSystemException(file, null, failure.getMessage());
        };
        known.initCause(failure);
        return known;
    }

    /** The errno of a refusal; empty for other failures. */
    static String code(@Nullable Throwable failure) {
        return failure instanceof RefusedException refused ? refused.code() : "";
    }

    static RefusedException refusal(String code, MetroonPath path, String reason) {
        return new RefusedException(code, 409, path, reason);
    }
}
