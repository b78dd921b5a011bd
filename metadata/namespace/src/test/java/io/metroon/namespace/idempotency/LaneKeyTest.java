package io.metroon.namespace.idempotency;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Nodes of all releases must agree on which keys are numbered, or their states would differ. */
class LaneKeyTest {
    private static final Pattern RELEASED =
            Pattern.compile("session:((\\d{1,18})\\.[\\w-]{16}/\\d{1,9})/([1-9]\\d{0,17})");

    private static final List<String> KEYS = List.of(
            "session:0.kT3v9QxWm2Lp-r_a/0/1",
            "session:018.0000000000000000/007/10",
            "session:999999999999999999.AZaz09-_AZaz09-_/999999999/999999999999999999");

    @Test
    void keysAndTheirNearMisses_areReadAsReleasesReadThem() {
        for (String key : KEYS) {
            assertThat(LaneKey.parse(key)).isNotNull();
            for (String text : variantsOf(key)) {
                Matcher parts = RELEASED.matcher(text);
                LaneKey expected = parts.matches()
                        ? new LaneKey(Long.parseLong(parts.group(2)), parts.group(1), Long.parseLong(parts.group(3)))
                        : null;
                assertThat(LaneKey.parse(text)).as(text).isEqualTo(expected);
            }
        }
    }

    /** The key with any part cut out, and with a character added or replaced anywhere. */
    private static List<String> variantsOf(String key) {
        List<String> variants = new ArrayList<>();
        for (int from = 0; from <= key.length(); from++) {
            String before = key.substring(0, from);
            for (int to = from; to <= key.length(); to++) {
                variants.add(before + key.substring(to));
            }
            for (char other : "019./:@[`{azAZ_-+ \né٣".toCharArray()) {
                variants.add(before + other + key.substring(from));
                variants.add(before + other + key.substring(Math.min(key.length(), from + 1)));
            }
        }
        return variants;
    }
}
