package io.metroon.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ReplyArraysTest {
    private static ReplyReader reply(int announced, String body) throws IOException {
        ReplyReader reader = new ReplyReader(false);
        reader.read(ByteBuffer.wrap(
                ("HTTP/1.1 200 OK\r\ncontent-length: " + announced + "\r\n\r\n" + body).getBytes(US_ASCII)));
        return reader;
    }

    private static byte[] body(String letter, int length) throws IOException {
        return reply(length, letter.repeat(length)).takeBody();
    }

    @Test
    void anArray_servesOneReplyOfItsLength() throws IOException {
        byte[] first = body("a", 70_001);
        ReplyArrays.recycle(ByteBuffer.wrap(first));

        assertThat(body("b", 70_000)).isNotSameAs(first);
        assertThat(body("c", 70_001)).isSameAs(first);
        assertThat(body("d", 70_001)).isNotSameAs(first);
        assertThat(first).asString(US_ASCII).isEqualTo("c".repeat(70_001));
    }

    @Test
    void aReplyThatBreaksOff_showsNothingOfTheEarlierOne() throws IOException {
        ReplyArrays.recycle(ByteBuffer.wrap(body("a", 70_002)));

        assertThat(reply(70_002, "b").takeBody()).containsExactly('b');
    }

    @Test
    void theArrayOfABatch_staysWithItsOtherReads() throws IOException {
        byte[] batch = body("a", 70_003);
        ReplyArrays.recycle(ByteBuffer.wrap(batch).slice(0, RequestBatcher.CONTENT_MAX));

        assertThat(body("b", 70_003)).isNotSameAs(batch);
    }
}
