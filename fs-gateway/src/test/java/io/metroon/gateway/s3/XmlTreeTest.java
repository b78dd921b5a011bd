package io.metroon.gateway.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class XmlTreeTest {
    @Test
    void attributesAndNamespaces_areBoundedOnlyByTheSizeOfTheDocument() {
        String attributes = IntStream.range(0, 700)
                .mapToObj(i -> " a" + i + "='' xmlns:n" + i + "='u'")
                .collect(Collectors.joining());
        byte[] document = ("<Root" + attributes + "><ID>x</ID></Root>").getBytes(StandardCharsets.UTF_8);

        assertThat(XmlTree.parse(document, "Root").text("ID")).contains("x");
    }
}
