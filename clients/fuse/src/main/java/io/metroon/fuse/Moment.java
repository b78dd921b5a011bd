package io.metroon.fuse;

/** When something last happened, on the clock of {@link System#nanoTime}. */
record Moment(boolean happened, long nanos) {
    static final Moment NEVER = new Moment(false, 0);

    static Moment now() {
        return new Moment(true, System.nanoTime());
    }

    boolean isAfter(long other) {
        return happened && nanos - other > 0;
    }
}
