package io.metroon.fuse.kernel;

/** Makes a request fail. It has no stack trace, since programs cause such errors all the time. */
public final class ErrnoException extends RuntimeException {
    private final Errno errno;

    ErrnoException(Errno errno) {
        super(errno.name(), null, false, false);
        this.errno = errno;
    }

    /** What the program gets. */
    public Errno errno() {
        return errno;
    }
}
