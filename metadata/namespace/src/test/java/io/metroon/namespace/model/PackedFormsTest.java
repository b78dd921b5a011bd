package io.metroon.namespace.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Deep paths and many attributes behave as their plain forms do. */
class PackedFormsTest {
    @Test
    void pathsDerivedFromADeepOne_equalThoseOfPlainNames() {
        Random random = new Random(5);
        FilePath plain = new FilePath(
                IntStream.range(0, 90).mapToObj(i -> Name.of("n" + i)).toList());
        FilePath packed = plain.compact();
        assertThat(packed.overheadBytes()).isLessThan(plain.overheadBytes() / 10);

        for (int step = 0; step < 500; step++) {
            Name name = Name.of("s" + step);
            int depth = Math.max(0, plain.names().size() - random.nextInt(5));
            boolean grows = random.nextInt(3) > 0;
            plain = grows ? plain.child(name) : plain.prefix(depth);
            packed = grows ? packed.child(name) : packed.prefix(depth);

            assertThat(packed).isEqualTo(plain).hasSameHashCodeAs(plain);
            assertThat(packed.bytes()).isEqualTo(plain.bytes());
        }
    }

    @Test
    void manySettings_keepEmptyValuesAndRemovalsApart() {
        Map<String, Attributes.Setting> plain = new HashMap<>();
        for (int i = 0; i < 100; i++) {
            plain.put("user." + i, new Attributes.Setting(i % 3 == 2 ? null : new byte[i % 3]));
        }

        Map<String, Attributes.Setting> packed =
                new Attributes(null, null, null, null, null, null, plain, null).xattrs();

        assertThat(packed)
                .isInstanceOf(PackedXattrs.Settings.class)
                .isEqualTo(plain)
                .containsAllEntriesOf(plain)
                .doesNotContainKey("user.x");
    }
}
