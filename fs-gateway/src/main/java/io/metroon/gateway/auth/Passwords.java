package io.metroon.gateway.auth;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.namespace.model.User;
import io.vertx.ext.auth.hashing.HashingStrategy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hashes and checks passwords with PBKDF2 and HMAC-SHA-512, which takes about 0.1 s. Checks run on two threads of their own,
 * and a limited number of them waits. Thread-safe.
 *
 * <p>A success is remembered until a minute after its last use, under a hash of the password and of what is stored: once the stored hash
 * changes, it counts no more.
 */
public final class Passwords {
    /** What OWASP recommends for this function since 2023. Each stored hash names its own number; tests use fewer. */
    private static final int ITERATIONS = Integer.getInteger("metroon.password.iterations", 210_000);

    private static final int SALT_BYTES = 16;
    private static final int BYTES_MIN = 8;
    private static final int BYTES_MAX = 1_024;
    private static final int THREADS = 2;
    private static final int WAITING_MAX = 64;
    private static final int REMEMBERED_MAX = 10_000;
    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(1);
    public static final String RULE = "a password has " + BYTES_MIN + " to " + BYTES_MAX + " bytes, and is no token";

    /** Stands for the hash of users who don't exist or have no password, so that the time of a refusal doesn't tell. No password has it. */
    private static final byte[] NOBODY =
            ("$pbkdf2$it=" + ITERATIONS + "$AAAAAAAAAAAAAAAAAAAAAA$none").getBytes(StandardCharsets.US_ASCII);

    private final byte[] salt = random();
    private final Map<ByteBuffer, Check> checks = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor threads;
    private @Nullable HashingStrategy hashing;

    private record Check(CompletableFuture<Boolean> result, long untilNanos) {
        boolean counts(long nowNanos) {
            return !result.isDone() || untilNanos - nowNanos > 0;
        }

        boolean isHalfOver(long nowNanos) {
            return untilNanos - nowNanos < REMEMBERED_NANOS / 2;
        }
    }

    public Passwords() {
        threads = new ThreadPoolExecutor(
                THREADS, THREADS, 10, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), Passwords::thread);
        threads.allowCoreThreadTimeOut(true);
    }

    private static Thread thread(Runnable task) {
        Thread thread = new Thread(task, "metroon-passwords");
        thread.setDaemon(true);
        return thread;
    }

    private static byte[] random() {
        byte[] bytes = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }

    /** Loaded when it is first needed: most clusters on one machine have no passwords. */
    private synchronized HashingStrategy hashing() {
        if (hashing == null) {
            hashing = HashingStrategy.load();
        }
        return hashing;
    }

    /**
     * The hash to store for a new password.
     *
     * @return a stage that completes on another thread
     * @throws ProblemException if the password is too short, too long, or looks like a token
     */
    public CompletableFuture<byte[]> hash(String password) {
        if (!isLegal(password)) {
            throw HttpErrors.invalid(RULE);
        }
        String own = Base64.getEncoder().withoutPadding().encodeToString(random());
        return submit(() -> hashing()
                .hash("pbkdf2", Map.of("it", Integer.toString(ITERATIONS)), own, password)
                .getBytes(StandardCharsets.US_ASCII));
    }

    /** Whether a new password follows {@link #RULE}. */
    public static boolean isLegal(String password) {
        int bytes = password.getBytes(StandardCharsets.UTF_8).length;
        return bytes >= BYTES_MIN && bytes <= BYTES_MAX && BearerToken.parse(password) == null;
    }

    private <T> CompletableFuture<T> submit(Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    HttpErrors.unavailable("too many passwords are being checked; programs should use tokens"));
        }
    }

    /**
     * Whether a password is right. Takes the same time if there is no such user.
     *
     * @param user absent if there is no such user
     * @param guess is counted unless the password is remembered
     * @return a stage that completes on another thread, and fails if too many checks wait
     * @throws ProblemException 429 if there were too many wrong guesses
     */
    CompletableFuture<Boolean> check(@Nullable User user, String password, FailedLogins.Guess guess) {
        byte[] expected = user == null || NoPassword.of(user) != null ? NOBODY : user.password();
        ByteBuffer key = key(expected, password);
        long now = System.nanoTime();
        Check known = checks.get(key);
        if (known == null || !known.counts(now)) {
            return start(key, expected, password, guess, now);
        }
        if (known.isHalfOver(now)) {
            checks.replace(key, known, new Check(known.result(), now + REMEMBERED_NANOS));
        }
        return known.result();
    }

    private ByteBuffer key(byte[] stored, String password) {
        MessageDigest digest = RequestHeaders.sha256();
        digest.update(salt);
        digest.update(stored);
        digest.update((byte) 0);
        return ByteBuffer.wrap(digest.digest(password.getBytes(StandardCharsets.UTF_8)));
    }

    /** Requests that arrive together share one check. */
    private synchronized CompletableFuture<Boolean> start(
            ByteBuffer key, byte[] stored, String password, FailedLogins.Guess guess, long now) {
        Check other = checks.get(key);
        if (other != null && other.counts(now)) {
            return other.result();
        }
        guess.begin();
        if (checks.size() >= REMEMBERED_MAX) {
            checks.values().removeIf(check -> !check.counts(now));
        }
        CompletableFuture<Boolean> result =
                submit(() -> hashing().verify(new String(stored, StandardCharsets.US_ASCII), password));
        if (checks.size() < REMEMBERED_MAX) {
            checks.put(key, new Check(result, now + REMEMBERED_NANOS));
        }
        return result.whenComplete((right, failure) -> {
            if (Boolean.TRUE.equals(right)) {
                guess.wasRight();
                return;
            }
            checks.remove(key);
            if (failure != null) {
                guess.withdraw();
            }
        });
    }
}
