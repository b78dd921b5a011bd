package io.metroon.hadoop;

import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.OutcomeUnknownException;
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
    private static final Octets SNAPSHOTS = Octets.of(".snapshot");
    private static final Set<String> UNWRAPPED = Set.of(
            AccessControlException.class.getName(),
            FileAlreadyExistsException.class.getName(),
            FileNotFoundException.class.getName(),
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
        return switch (refused.code()) {
            case "ENOENT", "ESTALE" -> new FileNotFoundException("File does not exist: " + message);
            case "EISDIR" -> new FileNotFoundException("Path is not a file: " + message);
            default -> named(className(refused), message);
        };
    }

    /** The exception with which the client of HDFS reports that a NameNode has thrown this class. */
    static IOException named(String className, String message) {
        RemoteException remote = new RemoteException(className, message);
        return UNWRAPPED.contains(className) ? remote.unwrapRemoteException() : remote;
    }

    private static String className(RefusedException refused) {
        MetroonPath path = refused.path();
        String message = String.valueOf(refused.getMessage());
        return switch (refused.code()) {
            case "EEXIST" -> FileAlreadyExistsException.class.getName();
            case "ENOTDIR" -> ParentNotDirectoryException.class.getName();
            case "ENOTEMPTY" -> PathIsNotEmptyDirectoryException.class.getName();
            case "EPERM" ->
                path != null && path.names().contains(SNAPSHOTS) ? IN_SNAPSHOT : AccessControlException.class.getName();
            case "EACCES", "EAUTH" -> AccessControlException.class.getName();
            case "ELOCKED" -> BEING_WRITTEN;
            case "EFENCED", "EBADF" -> "org.apache.hadoop.hdfs.server.namenode.LeaseExpiredException";
            case "EBUSY" -> SNAPSHOT;
            case "ENAMETOOLONG" -> PROTOCOL + "FSLimitException$PathComponentTooLongException";
            case "EDQUOT" ->
                PROTOCOL + (message.contains(" entries, ") ? "NS" : message.contains(" bytes, ") ? "DS" : "")
                        + "QuotaExceededException";
            case "EINVAL", "java.lang.IllegalArgumentException" -> ILLEGAL_ARGUMENT;
            default ->
                refused.code().contains(".") ? refused.code() : IOException.class.getName(); // WebHDFS names the class
        };
    }

    /** Whether a path leads to nothing, also because a file is in its middle. */
    static boolean isAbsence(RefusedException refused) {
        return refused.isNotFound() || refused.code().equals("ENOTDIR");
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
