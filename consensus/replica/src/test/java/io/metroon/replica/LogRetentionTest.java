package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogRetentionTest {
    private static final long GIB = 1L << 30;

    @Test
    void theLogIsKept_forThePeerThatNeedsMost_untilItIsDoneOrSilent() {
        LogRetention retention = new LogRetention();
        retention.needed(2, 100, 0);
        retention.needed(3, 200, 1_000);
        assertThat(retention.neededAfter(2_000)).isEqualTo(100);
        assertThat(retention.neededAfter(9_500)).isEqualTo(200);

        retention.needed(3, 0, 9_500);
        assertThat(retention.neededAfter(9_500)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void itNeverTakesTheHeadroom_norMoreThanAStartShouldRead() {
        assertThat(LogRetention.mayGrow(GIB, 3 * GIB, GIB)).isTrue();
        assertThat(LogRetention.mayGrow(2 * GIB, 2 * GIB, GIB)).isFalse();
        assertThat(LogRetention.mayGrow(8 * GIB, 1_000 * GIB, GIB)).isFalse();
    }
}
