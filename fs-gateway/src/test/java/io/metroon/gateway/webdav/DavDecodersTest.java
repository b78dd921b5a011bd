package io.metroon.gateway.webdav;

import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.testing.DecoderContract;
import io.vertx.core.buffer.Buffer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Bodies and header fields of WebDAV. */
class DavDecodersTest extends DecoderContract {
    private static final List<Class<? extends Exception>> REFUSALS =
            List.of(ProblemException.class, RefusedException.class);

    @Override
    protected List<Decoder> decoders() {
        String property = "<x:a xmlns:x='urn:x' xml:lang='en' x:b='&lt;1'>text<![CDATA[<]]>&#10;<c/></x:a>";
        String propfind = "<?xml version='1.0' encoding='utf-8'?><D:propfind xmlns:D='DAV:'><D:prop>" + property
                + "<D:getetag/></D:prop></D:propfind>";
        return List.of(
                new Decoder(
                        "a property",
                        DavDecodersTest::property,
                        REFUSALS,
                        List.of(
                                bytes(property),
                                bytes("<a>Fri, 02 Jan 2026 03:04:05 GMT</a>"),
                                bytes("<a>1700000000.5</a>"))),
                new Decoder(
                        "the body of PROPFIND",
                        body -> RequestedProperties.parse(Buffer.buffer(body)),
                        REFUSALS,
                        List.of(
                                bytes(propfind),
                                propfind.getBytes(StandardCharsets.UTF_16),
                                bytes("<propfind xmlns='DAV:'><allprop/><include><a/></include></propfind>"))),
                Decoder.ofText(
                        "If",
                        field -> IfHeader.parse(field, FilePath.ROOT, DavDecodersTest::isOurs),
                        REFUSALS,
                        "(<urn:uuid:1> [\"5-7\"]) (Not <DAV:no-lock>)",
                        "<http://localhost/dav/a%20b> (<urn:uuid:1>) </dav/c> ([W/\"x\"])"),
                Decoder.ofText(
                        "Destination",
                        field -> Hrefs.target(field, DavDecodersTest::isOurs),
                        REFUSALS,
                        "http://user@localhost:8420/dav/a%20b/",
                        "/dav/c"));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static boolean isOurs(URI url) {
        return "localhost".equals(url.getHost());
    }

    /** A property that is stored must be XML again. */
    private static void property(byte[] body) {
        XmlElement property = XmlReader.read(Buffer.buffer(body));
        Dates.ofDateOrSeconds(property.text());
        XmlReader.read(Buffer.buffer(XmlOutput.standalone(property)));
    }
}
