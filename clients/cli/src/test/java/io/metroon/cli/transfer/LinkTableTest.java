package io.metroon.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinkTableTest {
    @Test
    void fullTable_hasRoomAgainAfterTheLastNameOfAFile() {
        LinkTable<Integer, String> table = new LinkTable<>(500);
        assertThat(table.remember(1, "first", 3, 100)).isTrue();
        assertThat(table.meet(1)).isEqualTo("first");
        assertThat(table.remember(2, "second", 2, 100)).isFalse();
        assertThat(table.meet(2)).isNull();
        assertThat(table.meet(1)).isEqualTo("first");
        assertThat(table.remember(2, "second", 2, 100)).isTrue();
    }
}
