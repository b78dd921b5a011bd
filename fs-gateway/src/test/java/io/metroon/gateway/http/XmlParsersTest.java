package io.metroon.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/** System properties stand in for the JDK's {@code jaxp.properties}, which they override. */
@Isolated
class XmlParsersTest {
    private static final List<String> LIMITS = List.of(
            "elementAttributeLimit",
            "entityExpansionLimit",
            "entityReplacementLimit",
            "maxElementDepth",
            "maxGeneralEntitySizeLimit",
            "maxParameterEntitySizeLimit",
            "maxXMLNameLimit",
            "totalEntitySizeLimit");

    private final Properties before = (Properties) System.getProperties().clone();

    @AfterEach
    void restore() {
        System.setProperties(before);
    }

    private static void configure(String limit, String documentTypes) {
        LIMITS.forEach(name -> System.setProperty("jdk.xml." + name, limit));
        System.setProperty("jdk.xml.dtd.support", documentTypes);
    }

    private static String streamed(String document) throws XMLStreamException {
        XMLStreamReader in = XmlParsers.streaming(2).open(document);
        StringBuilder text = new StringBuilder();
        while (in.hasNext()) {
            if (in.next() == XMLStreamReader.CHARACTERS) {
                text.append(in.getText());
            }
        }
        return text.toString();
    }

    private static String asTree(String document) throws IOException, SAXException {
        return XmlParsers.ofTree(3)
                .parse(new InputSource(new StringReader(document)))
                .getDocumentElement()
                .getTextContent();
    }

    @Test
    void aStrictJdk_refusesNothingMore() throws Exception {
        configure("1", "deny");
        String document = "<root xmlns='urn:x' one='&lt;&lt;' two=''><in><most>&amp;&quot;&#65;</most></in></root>";

        assertThat(streamed(document)).isEqualTo("&\"A");
        assertThat(asTree(document)).isEqualTo("&\"A");
    }

    @Test
    void namespacesOfAnElement_areBounded_butNotTextThatLooksLikeThem() throws XMLStreamException {
        String most = IntStream.range(0, XmlParsers.ATTRIBUTES_MAX)
                .mapToObj(i -> " xmlns:n" + i + "='=>\"'")
                .collect(Collectors.joining());
        String text = "=".repeat(XmlParsers.ATTRIBUTES_MAX + 1);

        assertThat(streamed("<a" + most + ">" + text + "<!--" + text + "--><![CDATA[" + text + "]]></a>"))
                .isEqualTo(text + text);
        assertThatThrownBy(() -> streamed("<a><!-- <b ' --><b" + most + " xmlns='u'/></a>"))
                .hasMessageContaining("attributes and namespaces");
    }

    @Test
    void aLaxJdk_acceptsNothingMore() {
        configure("0", "allow");

        for (String wrong : List.of("<" + "a".repeat(1_001) + "/>", "<!DOCTYPE a [<!ENTITY e 'x'>]><a>&e;</a>")) {
            assertThatThrownBy(() -> streamed(wrong)).isInstanceOf(XMLStreamException.class);
            assertThatThrownBy(() -> asTree(wrong)).isInstanceOf(SAXException.class);
        }
        assertThatThrownBy(() -> streamed("<a b='' c='' d=''/>")).isInstanceOf(XMLStreamException.class);
        assertThatThrownBy(() -> asTree("<a><a><a><a/></a></a></a>")).isInstanceOf(SAXException.class);
    }
}
