package io.metroon.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.metroon.gateway.http.ProtobufWriter;
import io.metroon.gateway.wire.StatMessage;
import io.metroon.gateway.wire.XattrMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The writer gives the same bytes as the generated classes. */
class ProtobufWriterTest {
    private final ProtobufWriter out = new ProtobufWriter();

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 127, 128, 16_383, 16_384, Long.MAX_VALUE, -1})
    void numbers_ofEveryLength(long value) {
        out.number(StatMessage.INODE_FIELD_NUMBER, value);

        assertThat(out.toBytes())
                .isEqualTo(StatMessage.newBuilder().setInode(value).build().toByteArray());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "\u007f", "\u0080", "Zoë", "\u0100", "名😀"})
    void texts_shortAndLong_inUtf8(String text) {
        out.string(StatMessage.OWNER_FIELD_NUMBER, text);
        out.string(StatMessage.GROUP_FIELD_NUMBER, text.repeat(200));

        assertThat(out.toBytes())
                .isEqualTo(StatMessage.newBuilder()
                        .setOwner(text)
                        .setGroup(text.repeat(200))
                        .build()
                        .toByteArray());
    }

    @Test
    void embeddedMessages_aroundEveryLengthAtWhichTheyMoveOrTheArrayGrows() {
        for (int around : new int[] {160, 1_536, 1 << 14, 1 << 21}) {
            for (int length = around - 40; length < around + 40; length++) {
                byte[] value = new byte[length];
                value[length - 1] = 1;
                ProtobufWriter one = new ProtobufWriter();
                int start = one.begin(StatMessage.XATTRS_FIELD_NUMBER);
                one.bytes(XattrMessage.VALUE_FIELD_NUMBER, value);
                one.end(start);

                StatMessage expected = StatMessage.newBuilder()
                        .addXattrs(XattrMessage.newBuilder().setValue(ByteString.copyFrom(value)))
                        .build();
                assertThat(ByteString.copyFrom(one.toBytes())).isEqualTo(expected.toByteString());
            }
        }
    }
}
