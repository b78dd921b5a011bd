package io.metroon.fuse.kernel;

/** The errors that a file system answers with. The numbers are those of Linux on x86, ARM, POWER, RISC-V and s390. */
public enum Errno {
    EPERM(1),
    ENOENT(2),
    EINTR(4),
    EIO(5),
    ENXIO(6),
    E2BIG(7),
    EBADF(9),
    EAGAIN(11),
    EACCES(13),
    EBUSY(16),
    EEXIST(17),
    EXDEV(18),
    ENODEV(19),
    ENOTDIR(20),
    EISDIR(21),
    EINVAL(22),
    ENFILE(23),
    ENOTTY(25),
    EFBIG(27),
    ENOSPC(28),
    EROFS(30),
    EMLINK(31),
    ERANGE(34),
    EDEADLK(35),
    ENAMETOOLONG(36),
    ENOLCK(37),
    ENOSYS(38),
    ENOTEMPTY(39),
    ELOOP(40),
    ENODATA(61),
    EPROTO(71),
    EILSEQ(84),
    EOPNOTSUPP(95),
    ENOTCONN(107),
    ESTALE(116),
    EDQUOT(122);

    final int number;

    Errno(int number) {
        this.number = number;
    }

    public boolean isLackOfRoom() {
        return this == ENOSPC || this == EDQUOT;
    }

    /** The exception that makes a request fail with this error. */
    public ErrnoException exception() {
        return new ErrnoException(this);
    }
}
