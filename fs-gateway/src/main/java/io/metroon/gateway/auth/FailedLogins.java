package io.metroon.gateway.auth;

import io.metroon.gateway.http.HttpErrors;
import io.netty.util.NetUtil;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how fast secrets can be guessed, without locking out others. Within a minute, {@value #FAILURES_MAX} wrong passwords are allowed
 * for each user from each address. Beyond {@value #WIDE_MAX} for one user from everywhere, or from one address for all users, only those
 * may try who have logged in from there before. Wrong tokens are counted by address only, and apart from passwords. An IPv6 address
 * stands for its /64 network, of which a client usually has the whole. Thread-safe.
 */
final class FailedLogins {
    static final int FAILURES_MAX = 10;
    static final int WIDE_MAX = 100;
    static final long SPAN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int KEYS_MAX = 10_000;
    private static final int NAME_CHARACTERS_MAX = 255;
    private static final int IPV6_BYTES = 16;

    private final LongSupplier clockNanos;
    private final Map<Key, Span> spans = new ConcurrentHashMap<>();
    private final Set<Key> familiar = Collections.synchronizedSet(Collections.newSetFromMap(new Newest()));

    /** Who failed, and where; absent for all. The user is empty for tokens. */
    private record Key(@Nullable String user, @Nullable String network) {}

    private record Span(int failures, long beganNanos) {}

    private static final class Newest extends LinkedHashMap<Key, Boolean> {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Boolean> eldest) {
            return size() > KEYS_MAX;
        }
    }

    /** {@code clockNanos} runs like {@link System#nanoTime}. */
    FailedLogins(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    /** A password for a user from one address, which counts as wrong from when its check begins until it turns out to be right. */
    final class Guess {
        private final Key own;
        private final List<Key> wide;

        private Guess(String user, String client) {
            // Longer names belong to nobody, and would fill the memory.
            String name = user.length() > NAME_CHARACTERS_MAX ? "" : user;
            own = new Key(name, network(client));
            wide = List.of(new Key(name, null), new Key(null, own.network()));
        }

        /** Counts it; refuses it with 429 if there were too many. */
        void begin() {
            boolean isFlooded = wide.stream().anyMatch(key -> failures(key) >= WIDE_MAX) && !familiar.contains(own);
            if (isFlooded || failures(own) >= FAILURES_MAX) {
                throw HttpErrors.tooManyFailures();
            }
            add(own, 1);
            wide.forEach(key -> add(key, 1));
        }

        /** It was not checked. */
        void withdraw() {
            add(own, -1);
            wide.forEach(key -> add(key, -1));
        }

        /** It was right. Earlier wrong ones still count, or somebody with an account could guess the others. */
        void wasRight() {
            withdraw();
            familiar.add(own);
        }
    }

    Guess guess(String user, String client) {
        return new Guess(user, client);
    }

    /** Counts a token that is known to be wrong; refuses it with 429 if its address has sent too many. */
    void admitWrongToken(String client) {
        if (!hasFewTokens(client)) {
            throw HttpErrors.tooManyWrongTokens();
        }
        addToken(client);
    }

    boolean hasFewTokens(String client) {
        return failures(new Key("", network(client))) < FAILURES_MAX;
    }

    /** Counts a wrong token. */
    void addToken(String client) {
        add(new Key("", network(client)), 1);
    }

    private static String network(String client) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(client);
        return address == null || address.length < IPV6_BYTES
                ? client
                : HexFormat.of().formatHex(address, 0, IPV6_BYTES / 2);
    }

    private boolean isOver(Span span) {
        return clockNanos.getAsLong() - span.beganNanos() >= SPAN_NANOS;
    }

    private int failures(Key key) {
        Span span = spans.get(key);
        return span == null || isOver(span) ? 0 : span.failures();
    }

    private void add(Key key, int more) {
        if (spans.size() >= KEYS_MAX) {
            spans.values().removeIf(this::isOver);
        }
        // With too many at once, new ones are not counted: the checks themselves have a limit too.
        if (spans.size() < KEYS_MAX || spans.containsKey(key)) {
            spans.compute(
                    key,
                    (same, span) -> span == null || isOver(span)
                            ? new Span(Math.max(0, more), clockNanos.getAsLong())
                            : new Span(Math.max(0, span.failures() + more), span.beganNanos()));
        }
    }
}
