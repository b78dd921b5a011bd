package io.metroon.gateway.webdav;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

class XmlReaderTest {
    private static final int ESCAPES = XmlReader.BYTES_MAX / "&lt;".length() - 10;

    @Test
    void theLargestBody_mayBeFullOfEscapes_inText() {
        XmlElement read = XmlReader.read(Buffer.buffer("<a>" + "&lt;".repeat(ESCAPES) + "</a>"));

        assertThat(read.text()).isEqualTo("<".repeat(ESCAPES));
    }

    @Test
    void theLargestBody_mayBeFullOfEscapes_inAnAttribute() {
        XmlElement read = XmlReader.read(Buffer.buffer("<a b='" + "&lt;".repeat(ESCAPES) + "'/>"));

        assertThat(read.attributes().getFirst().value()).isEqualTo("<".repeat(ESCAPES));
    }
}
