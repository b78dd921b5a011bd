package io.metroon.gateway.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Writes JSON. Names and values that aren't UTF-8 are written percent-encoded, as members whose names end in {@code
 * Bytes}.
 */
public final class Json {
    /** Media type of JSON. */
    public static final String MEDIA_TYPE = "application/json";

    private static final JsonFactory FACTORY = new JsonFactory();
    private static final int TYPICAL_BYTES = 1_024;

    private Json() {}

    /** Writes a part of a document. */
    @FunctionalInterface
    public interface Piece {
        /** Writes it. */
        void writeTo(JsonGenerator json) throws IOException;
    }

    /** A document in memory. */
    public static Buffer document(Piece piece) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(TYPICAL_BYTES);
        try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
            piece.writeTo(json);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
        return Buffer.buffer(bytes.toByteArray());
    }

    /** Writes a path as {@code member}, or percent-encoded as {@code memberBytes}. */
    public static void writePath(JsonGenerator json, String member, FilePath path) throws IOException {
        if (path.isRoot()) {
            json.writeStringField(member, "/");
            return;
        }
        StringBuilder text = new StringBuilder();
        for (Name name : path.names()) {
            String utf8 = utf8(name.toBytes());
            if (utf8 == null) {
                json.writeStringField(member + "Bytes", PercentCoding.encode(path));
                return;
            }
            text.append('/').append(utf8);
        }
        json.writeStringField(member, text.toString());
    }

    /** Writes bytes as text in {@code member}, or percent-encoded in {@code memberBytes} if they aren't UTF-8. */
    public static void writeBytes(JsonGenerator json, String member, byte[] bytes) throws IOException {
        String utf8 = utf8(bytes);
        if (utf8 == null) {
            json.writeStringField(member + "Bytes", PercentCoding.encode(bytes));
        } else {
            json.writeStringField(member, utf8);
        }
    }

    /** The text; absent if the bytes are not UTF-8. */
    static @Nullable String utf8(byte[] bytes) {
        for (byte value : bytes) {
            if (value < 0) {
                return decoded(bytes);
            }
        }
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    private static @Nullable String decoded(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }
}
