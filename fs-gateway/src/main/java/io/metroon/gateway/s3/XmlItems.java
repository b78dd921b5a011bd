package io.metroon.gateway.s3;

import io.metroon.gateway.http.XmlParsers;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * The body of a request: a root with fields and a list of items, each with fields. Anything deeper is refused, as are document types.
 *
 * @param fields the text of the root's other children, by name
 */
record XmlItems(Map<String, String> fields, List<Map<String, String>> items) {
    /** Enough for 10,000 parts with checksums. */
    static final int BYTES_MAX = 4 << 20;

    private static final int FIELDS_MAX = 8;

    /** Heap that it takes, approximately. */
    long heapBytes() {
        return items.stream()
                .flatMap(item -> item.values().stream())
                .mapToLong(text -> 96L + text.length())
                .sum();
    }

    static XmlItems parse(Buffer body, String root, String item, int itemsMax) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(body.getBytes()))
                    .toString();
            if (text.contains("<!DOCTYPE")) {
                throw new XMLStreamException("document types are not supported");
            }
            return read(XmlParsers.streaming(FIELDS_MAX).open(text.replaceFirst("^\ufeff", "")), root, item, itemsMax);
        } catch (XMLStreamException | CharacterCodingException e) {
            throw S3Error.MALFORMED_XML.because("the body is no " + root + " in UTF-8: "
                    + String.valueOf(e.getMessage()).replace('\n', ' '));
        }
    }

    private static XmlItems read(XMLStreamReader in, String root, String item, int itemsMax) throws XMLStreamException {
        in.nextTag();
        in.require(XMLStreamConstants.START_ELEMENT, null, root);
        XmlItems read = new XmlItems(new HashMap<>(), new ArrayList<>());
        while (in.nextTag() == XMLStreamConstants.START_ELEMENT) {
            if (!in.getLocalName().equals(item)) {
                readField(in, read.fields);
            } else if (read.items.size() == itemsMax) {
                throw new XMLStreamException("it has more than " + itemsMax + " of " + item);
            } else {
                Map<String, String> fields = new HashMap<>();
                while (in.nextTag() == XMLStreamConstants.START_ELEMENT) {
                    readField(in, fields);
                }
                read.items.add(Map.copyOf(fields));
            }
        }
        while (in.hasNext()) {
            in.next();
        }
        return read;
    }

    private static void readField(XMLStreamReader in, Map<String, String> fields) throws XMLStreamException {
        if (fields.put(in.getLocalName(), in.getElementText()) != null || fields.size() > FIELDS_MAX) {
            throw new XMLStreamException(in.getLocalName() + " is repeated, or one element too many");
        }
    }
}
