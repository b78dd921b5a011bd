package io.metroon.fuse.host;

/** The monotonic clock by which a mount measures all its times. */
public interface Clock {
    Clock SYSTEM = System::nanoTime;

    /** Only differences have a meaning. */
    long nanos();

    default Moment now() {
        return new Moment(true, nanos());
    }
}
