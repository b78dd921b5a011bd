package io.metroon.nio;

import io.metroon.client.ErrorCode;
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
            case ENOENT -> new NoSuchFileException(file);
            case EFENCED ->
                new FileSystemException(
                        file,
                        null,
                        failure.getMessage() + ". Close the channels that were open, above all those with a lock");
            case EEXIST -> new FileAlreadyExistsException(file);
            case ENOTEMPTY -> new DirectoryNotEmptyException(file);
            case EACCES, EPERM, EAUTH -> new AccessDeniedException(file, null, failure.getMessage());
            case EINVAL,
                    ENAMETOOLONG,
                    ENOTDIR,
                    EISDIR,
                    EBUSY,
                    ELOOP,
                    EMLINK,
                    ENODATA,
                    EFBIG,
                    E2BIG,
                    ESTALE,
                    ECONDITION,
                    EKEYREUSED,
                    EKEYEXPIRED,
                    ELOCKED,
                    ENOSPC,
                    EIO,
                    EBADF,
                    ENOLCK,
                    EDEADLK,
                    EDQUOT,
                    EAGAIN,
                    EPROTO,
                    ENOSYS,
                    ENOTSUP,
                    OTHER -> new FileSystemException(file, null, failure.getMessage());
        };
        known.initCause(failure);
        return known;
    }

    /** The errno of a refusal; {@code OTHER} for other failures. */
    static ErrorCode code(@Nullable Throwable failure) {
        return failure instanceof RefusedException refused ? refused.error() : ErrorCode.OTHER;
    }

    static RefusedException refusal(ErrorCode code, MetroonPath path, String reason) {
        return new RefusedException(code, 409, path, reason);
    }
}
