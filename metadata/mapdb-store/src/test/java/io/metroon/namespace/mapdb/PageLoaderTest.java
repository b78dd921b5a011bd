package io.metroon.namespace.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PageLoaderTest {
    private static final int PAGE = 4_096;

    private final List<String> loaded = new ArrayList<>();
    private long nanos;
    private final PageLoader loader =
            new PageLoader(2 << 20, (offset, bytes) -> loaded.add(offset / PAGE + "+" + bytes / PAGE), () -> nanos);

    @Test
    void aLookup_loadsItsOwnPages_andAgainOnlyAfterAWhile() {
        loader.prepare(10 * PAGE - 1, 2);
        loader.prepare(10 * PAGE, PAGE);
        assertThat(loaded).containsExactly("9+2");

        nanos += TimeUnit.MINUTES.toNanos(1);
        loader.prepare(10 * PAGE, PAGE);
        assertThat(loaded).containsExactly("9+2", "10+1");
    }

    @Test
    void aSequence_loadsFurtherAhead_untilTheKernelTakesOver() {
        for (long offset = 0; offset < 2 << 20; offset += 1_024) {
            loader.prepare(offset, 1_024);
        }
        assertThat(loaded).containsExactly("0+1", "1+4", "5+20", "25+32");
    }

    @Test
    void noLoad_leavesItsSlice() {
        for (long page : new long[] {254, 255, 510, 511}) {
            loader.prepare(page * PAGE, 1);
        }
        assertThat(loaded).containsExactly("254+1", "255+1", "510+1", "511+1");
    }
}
