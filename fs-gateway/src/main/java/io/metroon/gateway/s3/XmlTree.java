package io.metroon.gateway.s3;

import io.metroon.gateway.http.XmlParsers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/** An element of a small, nested document: an ACL, tags or lifecycle rules. */
record XmlTree(Element element) {
    private static final int DEPTH_MAX = 8;

    static XmlTree parse(byte[] document, String root) {
        try {
            XmlTree tree = new XmlTree(XmlParsers.ofTree(DEPTH_MAX)
                    .parse(new ByteArrayInputStream(document))
                    .getDocumentElement());
            if (!tree.name().equals(root)) {
                throw new SAXException("its root is " + tree.name());
            }
            return tree;
        } catch (SAXException | IOException e) {
            throw S3Error.MALFORMED_XML.because("the body is no " + root + ": " + e.getMessage());
        }
    }

    String name() {
        return element.getLocalName();
    }

    List<XmlTree> children() {
        return Stream.iterate(element.getFirstChild(), Objects::nonNull, Node::getNextSibling)
                .filter(Element.class::isInstance)
                .map(node -> new XmlTree((Element) node))
                .toList();
    }

    /** Refuses children with other names: ignoring one would apply half of the document. */
    XmlTree only(String... names) {
        for (XmlTree child : children()) {
            if (!List.of(names).contains(child.name())) {
                throw S3Error.NOT_IMPLEMENTED.because(child.name() + " in " + name() + " is not supported");
            }
        }
        return this;
    }

    Optional<XmlTree> child(String name) {
        return children().stream().filter(child -> child.name().equals(name)).reduce((first, second) -> {
            throw S3Error.MALFORMED_XML.because(name + " is repeated in " + name());
        });
    }

    XmlTree required(String name) {
        return child(name).orElseThrow(() -> S3Error.MALFORMED_XML.because(name() + " needs " + name));
    }

    String text() {
        return only().element.getTextContent();
    }

    Optional<String> text(String name) {
        return child(name).map(XmlTree::text);
    }

    void copyTo(Xml xml) {
        if (children().isEmpty()) {
            xml.text(name(), text());
        } else {
            xml.start(name());
            children().forEach(child -> child.copyTo(xml));
            xml.end();
        }
    }
}
