package io.metroon.testing;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * A decoder answers any input with a value, or with a refusal that its contract names. Another exception, a loop without end, and
 * memory out of proportion to the input are failures.
 *
 * <p>The inputs are valid examples with random changes. A seed determines each of them, and a failure names it: {@code
 * -Dfuzz.seed=N -Dfuzz.inputs=1} repeats it.
 */
public abstract class DecoderContract {
    private static final int INPUTS = 500;
    private static final int INPUTS_OF_FULL = 5_000;
    private static final int CHANGES_MAX = 5;
    private static final long ALLOCATED_BYTES_MAX = 32L << 20;
    private static final long ALLOCATED_BYTES_PER_BYTE_MAX = 1_000;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Nothing, numbers at the ends of their ranges, and characters with a meaning in a text. */
    private static final List<byte[]> PIECES = Stream.of(
                    "",
                    "\0",
                    "\0\0\0\0",
                    "\u007f\u00ff\u00ff\u00ff",
                    "\u0080\0\0\0",
                    "\u00ff\u00ff\u00ff\u00ff",
                    "\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff",
                    "-1",
                    "99999999999999999999",
                    " ",
                    "\"",
                    "%",
                    "/",
                    ",",
                    "<",
                    "[")
            .map(DecoderContract::latin1)
            .toList();

    /** Decodes an input. */
    @FunctionalInterface
    public interface Decoding {
        /** Decodes it, and throws what the decoder throws. */
        void of(byte[] input) throws Exception;
    }

    /**
     * A decoder.
     *
     * @param name for messages
     * @param decoding calls it
     * @param refusals the exceptions that its contract names
     * @param examples valid inputs
     */
    public record Decoder(
            String name, Decoding decoding, List<Class<? extends Exception>> refusals, List<byte[]> examples) {
        /** A decoder of text. Each byte is a character, as in the head of an HTTP request. */
        public static Decoder ofText(
                String name, Consumer<String> decoding, List<Class<? extends Exception>> refusals, String... examples) {
            return new Decoder(
                    name,
                    input -> decoding.accept(new String(input, StandardCharsets.ISO_8859_1)),
                    refusals,
                    Arrays.stream(examples).map(DecoderContract::latin1).toList());
        }
    }

    /** The decoders to test. */
    protected abstract List<Decoder> decoders() throws Exception;

    private static byte[] latin1(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    @TestFactory
    Stream<DynamicTest> damagedInput_isDecodedOrRefused() throws Exception {
        return tests(0, INPUTS);
    }

    /** Other inputs for each commit. */
    @Tag("full")
    @TestFactory
    Stream<DynamicTest> muchDamagedInput_isDecodedOrRefused() throws Exception {
        return tests(Seeds.one("fuzz"), INPUTS_OF_FULL);
    }

    private Stream<DynamicTest> tests(long seed, int inputs) throws Exception {
        long first = Long.getLong("fuzz.seed", seed);
        long end = first + Long.getLong("fuzz.inputs", inputs);
        return decoders().stream()
                .map(decoder -> DynamicTest.dynamicTest(decoder.name(), () -> run(decoder, first, end)));
    }

    private static void run(Decoder decoder, long first, long end) throws Exception {
        AtomicLong seed = new AtomicLong(first);
        FutureTask<Void> run = new FutureTask<>(() -> {
            for (; seed.get() < end; seed.incrementAndGet()) {
                decode(decoder, seed.get());
            }
            return null;
        });
        Thread thread = new Thread(run, decoder.name());
        thread.setDaemon(true);
        thread.start();
        for (long before = -1; !endsWithinAMinute(run); before = seed.get()) {
            if (before == seed.get()) {
                throw failure(decoder, before, "takes more than a minute", null);
            }
        }
    }

    private static boolean endsWithinAMinute(Future<?> run) throws Exception {
        try {
            run.get(1, TimeUnit.MINUTES);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    private static void decode(Decoder decoder, long seed) {
        byte[] input = input(decoder.examples(), seed);
        long allocatedMax = ALLOCATED_BYTES_MAX + ALLOCATED_BYTES_PER_BYTE_MAX * input.length;
        long before = THREADS.getCurrentThreadAllocatedBytes();
        try {
            decoder.decoding().of(input);
        } catch (Throwable e) {
            if (decoder.refusals().stream().noneMatch(refusal -> refusal.isInstance(e))) {
                throw failure(decoder, seed, "throws " + e, e);
            }
        }
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        if (allocated > allocatedMax) {
            throw failure(decoder, seed, "takes " + allocated + " bytes of memory", null);
        }
    }

    private static AssertionError failure(Decoder decoder, long seed, String what, @Nullable Throwable cause) {
        String input = HexFormat.of().formatHex(input(decoder.examples(), seed));
        return new AssertionError(
                decoder.name() + " " + what + "; repeat it with -Dfuzz.seed=" + seed + " -Dfuzz.inputs=1; the input is "
                        + input,
                cause);
    }

    private static byte[] input(List<byte[]> examples, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        byte[] input = any(examples, random);
        for (int changes = random.nextInt(CHANGES_MAX); changes >= 0; changes--) {
            byte[] piece = piece(examples, random);
            int at = random.nextInt(input.length + 1);
            int replaced = random.nextBoolean() ? piece.length : random.nextInt(32);
            int behind = Math.min(input.length, at + replaced);
            byte[] changed = Arrays.copyOf(input, at + piece.length + input.length - behind);
            System.arraycopy(piece, 0, changed, at, piece.length);
            System.arraycopy(input, behind, changed, at + piece.length, input.length - behind);
            input = changed;
        }
        return input;
    }

    private static byte[] any(List<byte[]> examples, SplittableRandom random) {
        return examples.get(random.nextInt(examples.size()));
    }

    /** Random bytes, a special piece, or a part of an example; sometimes many times. */
    private static byte[] piece(List<byte[]> examples, SplittableRandom random) {
        byte[] piece = new byte[1 + random.nextInt(3)];
        random.nextBytes(piece);
        if (random.nextInt(3) == 0) {
            piece = any(PIECES, random);
        } else if (random.nextBoolean()) {
            byte[] example = any(examples, random);
            int from = random.nextInt(example.length + 1);
            piece = Arrays.copyOfRange(example, from, Math.min(example.length, from + 1 + random.nextInt(40)));
        }
        int times = random.nextInt(16) == 0 ? 1 << random.nextInt(11) : 1;
        byte[] repeated = new byte[piece.length * times];
        for (int i = 0; i < repeated.length; i++) {
            repeated[i] = piece[i % piece.length];
        }
        return repeated;
    }
}
