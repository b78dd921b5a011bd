package io.metroon.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.gateway.http.ProblemException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FailedLoginsTest {
    private static final String HERE = "192.0.2.1";
    private static final String ELSEWHERE = "192.0.2.2";

    private final AtomicLong clockNanos = new AtomicLong(Long.MAX_VALUE - 5);
    private final FailedLogins logins = new FailedLogins(clockNanos::get);

    private boolean mayTry(String user, String client) {
        try {
            logins.guess(user, client).begin();
            return true;
        } catch (ProblemException refused) {
            assertThat(refused.problem().status()).isEqualTo(429);
            return false;
        }
    }

    private void succeed(String user, String client) {
        FailedLogins.Guess guess = logins.guess(user, client);
        guess.begin();
        guess.wasRight();
    }

    private void guess(String user, String client) {
        for (int i = 0; i < FailedLogins.FAILURES_MAX; i++) {
            assertThat(mayTry(user, client)).isTrue();
        }
    }

    @Test
    void aUserWhoIsGuessed_waitsForAMinute_andOnlyAtThatAddress() {
        guess("ada", HERE);

        assertThat(mayTry("ada", HERE)).isFalse();
        assertThat(mayTry("bob", HERE)).isTrue();
        assertThat(mayTry("ada", ELSEWHERE)).isTrue();
        clockNanos.addAndGet(FailedLogins.SPAN_NANOS - 1);
        assertThat(mayTry("ada", HERE)).isFalse();
        clockNanos.incrementAndGet();
        assertThat(mayTry("ada", HERE)).isTrue();
    }

    @Test
    void rightPasswords_areNotCounted_andDontMakeWrongOnesForgotten() {
        for (int i = 0; i < 2 * FailedLogins.WIDE_MAX; i++) {
            succeed("ada", HERE);
        }
        guess("ada", HERE);
        assertThat(mayTry("ada", HERE)).isFalse();
    }

    @Test
    void whoTriesManyUsers_keepsOnlyNewOnesWaiting() {
        succeed("ada", HERE);
        for (int i = 0; i < FailedLogins.WIDE_MAX; i++) {
            assertThat(mayTry("user" + i, HERE)).isTrue();
        }

        assertThat(mayTry("bob", HERE)).isFalse();
        assertThat(mayTry("ada", HERE)).as("has logged in here before").isTrue();
        assertThat(mayTry("bob", ELSEWHERE)).isTrue();
    }

    @Test
    void whoTriesFromManyAddresses_keepsTheUserWaitingOnlyAtNewOnes() {
        succeed("ada", HERE);
        for (int i = 0; i < FailedLogins.WIDE_MAX; i++) {
            assertThat(mayTry("ada", "198.51.100." + i)).isTrue();
        }

        assertThat(mayTry("ada", ELSEWHERE)).isFalse();
        assertThat(mayTry("ada", HERE)).isTrue();
        assertThat(mayTry("bob", ELSEWHERE)).isTrue();
    }

    @Test
    void anIpv6Network_countsAsOneAddress() {
        for (int i = 0; i < FailedLogins.FAILURES_MAX; i++) {
            assertThat(mayTry("ada", "2001:db8:0:1::" + i)).isTrue();
        }

        assertThat(mayTry("ada", "2001:db8:0:1:ffff::1")).isFalse();
        assertThat(mayTry("ada", "2001:db8:0:2::1")).isTrue();
    }
}
