package io.metroon.namespace.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PackedXattrsTest {
    @Test
    void manyAttributes_keepTheirNamesAndValues_inTheOrderOfNames() {
        Map<String, byte[]> given = new HashMap<>();
        for (int i = 0; i < 100; i++) {
            given.put("user.\u00e4" + i, new byte[i % 7]);
        }

        Map<String, byte[]> packed = PackedXattrs.ifMany(given);

        assertThat(packed).isInstanceOf(PackedXattrs.class);
        assertThat(packed.keySet()).containsExactlyElementsOf(new TreeSet<>(given.keySet()));
        given.forEach((name, value) -> assertThat(packed.get(name)).isEqualTo(value));
        assertThat(packed).doesNotContainKeys("", "user.", "user.\u00e4100", "z");
    }
}
