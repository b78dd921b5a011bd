package io.metroon.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * Seeds that follow from the commit: each commit tries new inputs, and a failure repeats in the next run. {@code .ci/soak} runs every test
 * class that uses this one, and gives it other seeds with {@code -Dtest.seed}.
 */
public final class Seeds {
    /** Keeps {@code -Pfull} from repeating the seeds of the fast check. */
    private static final long OFFSET = Effort.of(0, 100) > 0 ? 1_000_000 : 0;

    private static final long BASE = Long.getLong("test.seed", ofCommit() + OFFSET);

    private Seeds() {}

    /** The seed of the commit, unless {@code -DNAME.seed} gives another. */
    public static long one(String name) {
        return of(name, 1).findFirst().orElseThrow();
    }

    /**
     * So many new seeds. {@code -DNAME.seeds} changes their number, and {@code -DNAME.seed} repeats one. Each is printed, since the
     * report of a failure shows only its index.
     *
     * <p>A seed that has failed is not kept, since the next change to the test's draws takes it elsewhere. Keep its steps as a test.
     */
    public static LongStream of(String name, int fresh) {
        Long one = Long.getLong(name + ".seed");
        LongStream seeds =
                one != null ? LongStream.of(one) : LongStream.range(BASE, BASE + Long.getLong(name + ".seeds", fresh));
        return seeds.peek(seed -> System.out.println("-D" + name + ".seed=" + seed));
    }

    private static long ofCommit() {
        try {
            Process git = new ProcessBuilder("git", "rev-parse", "HEAD")
                    .redirectErrorStream(true)
                    .start();
            return Long.parseLong(new String(git.getInputStream().readNBytes(10), StandardCharsets.US_ASCII), 16);
        } catch (IOException | NumberFormatException noCheckout) {
            return new SplittableRandom().nextLong(1L << 40);
        }
    }
}
