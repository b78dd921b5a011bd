package io.metroon.hadoop;

import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.Quota;
import io.metroon.client.RefusedException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.hadoop.HadoopIllegalArgumentException;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.security.AccessControlException;

/**
 * Turns the client's exceptions into those that the client of HDFS throws. That unwraps only some classes, and passes the others on as a
 * {@link RemoteException} with their name, which programs test for.
 */
final class Failures {
    static final String BEING_WRITTEN = "org.apache.hadoop.hdfs.protocol.AlreadyBeingCreatedException";
    static final String SNAPSHOT = "org.apache.hadoop.hdfs.protocol.SnapshotException";
    static final String NO_XATTR = "org.apache.hadoop.hdfs.protocol.XAttrNotFoundException";
    static final String INVALID_ACL = "org.apache.hadoop.hdfs.protocol.AclException";
    static final String ILLEGAL_ARGUMENT = HadoopIllegalArgumentException.class.getName();

    private static final String PROTOCOL = "org.apache.hadoop.hdfs.protocol.";
    private static final String IN_SNAPSHOT = PROTOCOL + "SnapshotAccessControlException";
    private static final Set<String> UNWRAPPED = Set.of(
            AccessControlException.class.getName(),
            FileAlreadyExistsException.class.getName(),
            ParentNotDirectoryException.class.getName(),
            PathIsNotEmptyDirectoryException.class.getName(),
            IOException.class.getName(),
            IN_SNAPSHOT,
            SNAPSHOT,
            NO_XATTR,
            INVALID_ACL,
            PROTOCOL + "QuotaExceededException",
            PROTOCOL + "NSQuotaExceededException",
            PROTOCOL + "DSQuotaExceededException");

    /** Calls of the client. */
    interface Call<T> {
        T run() throws IOException;
    }

    private Failures() {}

    static <T> T translated(Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (MetroonException failure) {
            throw of(failure);
        }
    }

    static IOException of(MetroonException failure) {
        String message = String.valueOf(failure.getMessage());
        if (!(failure instanceof RefusedException refused)) {
            String said = failure instanceof OutcomeUnknownException
                    ? "The change may have taken effect: " + message
                    : message;
            IOException unanswered =
                    Thread.currentThread().isInterrupted() ? new InterruptedIOException(said) : new IOException(said);
            unanswered.initCause(failure);
            return unanswered;
        }
        String prefix = refused.is(ErrorCode.EISDIR)
                ? "Path is not a file: "
                : refused.isNotFound() || refused.is(ErrorCode.ESTALE) ? "File does not exist: " : "";
        return named(className(refused), prefix + message);
    }

    /** The exception with which the client of HDFS reports that a NameNode has thrown this class. */
    static IOException named(String className, String message) {
        if (className.equals(FileNotFoundException.class.getName())) {
            return new FileNotFoundException(message);
        }
        RemoteException remote = new RemoteException(className, message);
        return UNWRAPPED.contains(className) ? remote.unwrapRemoteException() : remote;
    }

    static String className(RefusedException refused) {
        MetroonPath path = refused.path();
        return switch (refused.error()) {
            case ENOENT, ESTALE, EISDIR -> FileNotFoundException.class.getName();
            case EEXIST -> FileAlreadyExistsException.class.getName();
            case ENOTDIR -> ParentNotDirectoryException.class.getName();
            case ENOTEMPTY -> PathIsNotEmptyDirectoryException.class.getName();
            case EPERM -> path != null && path.isInSnapshot() ? IN_SNAPSHOT : AccessControlException.class.getName();
            case EACCES, EAUTH -> AccessControlException.class.getName();
            case ELOCKED -> BEING_WRITTEN;
            case EFENCED, EBADF -> "org.apache.hadoop.hdfs.server.namenode.LeaseExpiredException";
            case EBUSY -> SNAPSHOT;
            case ENAMETOOLONG -> PROTOCOL + "FSLimitException$PathComponentTooLongException";
            case EDQUOT ->
                PROTOCOL
                        + refused.limit()
                                .map(limit -> limit == Quota.Limit.ENTRIES ? "NS" : "DS")
                                .orElse("") + "QuotaExceededException";
            case EINVAL -> ILLEGAL_ARGUMENT;
            case ELOOP,
                    EMLINK,
                    ENODATA,
                    EFBIG,
                    E2BIG,
                    ECONDITION,
                    EKEYREUSED,
                    EKEYEXPIRED,
                    ENOSPC,
                    EIO,
                    ENOLCK,
                    EDEADLK,
                    EAGAIN,
                    EPROTO,
                    ENOSYS,
                    ENOTSUP -> IOException.class.getName();
            case OTHER -> ofWebHdfs(refused.code());
        };
    }

    /** WebHDFS names a class in place of a code. */
    private static String ofWebHdfs(String code) {
        if (code.equals(IllegalArgumentException.class.getName())) {
            return ILLEGAL_ARGUMENT;
        }
        return code.contains(".") ? code : IOException.class.getName();
    }

    /** Whether a path leads to nothing, also because a file is in its middle. */
    static boolean isAbsence(RefusedException refused) {
        return refused.isNotFound() || refused.is(ErrorCode.ENOTDIR);
    }

    /** Runs a call on an entry that must exist. */
    static <T> T ofExisting(MetroonPath path, Supplier<T> call) throws FileNotFoundException {
        try {
            return call.get();
        } catch (RefusedException refused) {
            if (isAbsence(refused)) {
                throw new FileNotFoundException("File does not exist: " + path);
            }
            throw refused;
        }
    }
}
