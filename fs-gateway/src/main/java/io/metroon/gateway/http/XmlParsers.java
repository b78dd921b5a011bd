package io.metroon.gateway.http;

import java.io.StringReader;
import java.util.function.BiConsumer;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.xml.sax.helpers.DefaultHandler;

/**
 * The JDK's XML parsers for bodies of requests. They read no document type, and each limit that a document without one can meet is set
 * here: the defaults differ between JDKs and between installations. The caller bounds the size of the body. Thread-safe.
 */
public final class XmlParsers {
    /** Of one element. A parser holds them all before its caller can count them. */
    public static final int ATTRIBUTES_MAX = 10_000;

    /** Characters of a name or a namespace. */
    private static final int NAME_MAX = 1_000;

    private static final int UNLIMITED = 0;

    private final XMLInputFactory factory = XMLInputFactory.newDefaultFactory();

    private XmlParsers() {}

    /** Parsers that hand over one event at a time. They don't recurse, and the caller bounds the depth by refusing to read on. */
    public static XmlParsers streaming(int attributesMax) {
        XmlParsers parsers = new XmlParsers();
        XMLInputFactory factory = parsers.factory;
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_REPLACING_ENTITY_REFERENCES, true);
        factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, true);
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        factory.setXMLResolver((_, _, _, _) -> {
            throw new XMLStreamException("external entities are not resolved");
        });
        setLimits(factory::setProperty, UNLIMITED, attributesMax);
        return parsers;
    }

    public XMLStreamReader open(String document) throws XMLStreamException {
        requireShortTags(document);
        return factory.createXMLStreamReader(new StringReader(document));
    }

    /**
     * The JDK's limit of attributes leaves out declarations of namespaces here, and the time for these grows with their square. No tag has a
     * {@code <} in it, not even in quotes, so each begins at one.
     */
    private static void requireShortTags(String document) throws XMLStreamException {
        boolean inTag = false;
        char quote = 0;
        int attributes = 0;
        for (int i = 0; i < document.length(); i++) {
            char next = document.charAt(i);
            if (next == '<') {
                inTag = !document.startsWith("<!", i) && !document.startsWith("<?", i);
                quote = 0;
                attributes = 0;
            } else if (quote != 0) {
                quote = next == quote ? 0 : quote;
            } else if (next == '>') {
                inTag = false;
            } else if (inTag && (next == '"' || next == '\'')) {
                quote = next;
            } else if (inTag && next == '=' && ++attributes > ATTRIBUTES_MAX) {
                throw new XMLStreamException(
                        "an element has more than " + ATTRIBUTES_MAX + " attributes and namespaces");
            }
        }
    }

    /** A parser of one small document into a tree, which is walked by recursion. */
    public static DocumentBuilder ofTree(int depthMax) {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            setLimits(factory::setAttribute, depthMax, ATTRIBUTES_MAX);
            DocumentBuilder parser = factory.newDocumentBuilder();
            parser.setErrorHandler(new DefaultHandler());
            return parser;
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException("the JDK's parser has these features", e);
        }
    }

    private static void setLimits(BiConsumer<String, Object> factory, int depthMax, int attributesMax) {
        factory.accept("jdk.xml.maxElementDepth", Integer.toString(depthMax));
        factory.accept("jdk.xml.elementAttributeLimit", Integer.toString(attributesMax));
        factory.accept("jdk.xml.maxXMLNameLimit", Integer.toString(NAME_MAX));
        // These also count &amp; and the other four built-in entities. No other can be declared, and these only shorten
        // the text.
        factory.accept("jdk.xml.maxGeneralEntitySizeLimit", Integer.toString(UNLIMITED));
        factory.accept("jdk.xml.totalEntitySizeLimit", Integer.toString(UNLIMITED));
    }
}
