package io.metroon.fuse.host;

/** When something last happened, on the {@link Clock}. */
public record Moment(boolean happened, long nanos) {
    public static final Moment NEVER = new Moment(false, 0);

    public boolean isAfter(long other) {
        return happened && nanos - other > 0;
    }
}
