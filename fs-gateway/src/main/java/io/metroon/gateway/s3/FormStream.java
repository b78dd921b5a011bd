package io.metroon.gateway.s3;

import io.metroon.gateway.http.Buffers;
import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.model.object.ObjectKey;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A body of the type {@code multipart/form-data}: first its fields, then the content of the field {@code file} as a stream. As in AWS, later fields
 * are ignored. Vert.x's own decoder reads on while the signature in the fields is checked, and doesn't tell a cut file from a whole one. Confined to the
 * request's event loop.
 */
final class FormStream implements ReadStream<Buffer> {
    /** Of what comes before the file, and of what comes after it. */
    static final int FIELD_BYTES_MAX = 32 << 10;

    private static final Pattern BOUNDARY =
            Pattern.compile("(?i)multipart/form-data\\s*;.*?\\bboundary=(?:\"([^\"]{1,200})\"|([^\\s;\"]{1,200})).*");
    private static final Pattern PARAMETER = Pattern.compile(";\\s*+([\\w*]++)=(?:\"([^\"]*+)\"|([^\\s;]++))");

    private final ReadStream<Buffer> body;
    private final String delimiter;
    private final Promise<Map<String, String>> head = Promise.promise();
    private final Map<String, String> fields = new HashMap<>();

    /** Bytes that are not parsed yet. The first delimiter has no line end of its own. */
    private final StringBuilder pending = new StringBuilder("\r\n");

    private Phase phase = Phase.PREAMBLE;
    private int searched;
    private String name = "";
    private String filename = "";
    private long fieldBytes;
    private long fileBytes;
    private long fileBytesMin;
    private long fileBytesMax = Long.MAX_VALUE;
    private @Nullable Handler<Buffer> take;
    private @Nullable Handler<Void> end;
    private @Nullable Handler<Throwable> fail;
    private @Nullable Throwable failure;

    private enum Phase {
        PREAMBLE,
        HEADERS,
        VALUE,
        FILE,
        REST
    }

    FormStream(String contentType, ReadStream<Buffer> body) {
        Matcher type = BOUNDARY.matcher(contentType);
        if (!type.matches()) {
            throw S3Error.MALFORMED_FORM.because("a form has the Content-Type multipart/form-data, with a boundary");
        }
        delimiter = "\r\n--" + Objects.requireNonNullElse(type.group(1), type.group(2));
        this.body = body;
    }

    /** Reads up to the file, and pauses there. Names are in lower case. */
    Future<Map<String, String>> fields() {
        body.exceptionHandler(this::failed)
                .endHandler(none -> attempt(this::finish))
                .handler(piece -> attempt(() -> append(piece)))
                .resume();
        return head.future();
    }

    /** Without the directories that some browsers send. */
    String filename() {
        return filename.substring(Math.max(filename.lastIndexOf('/'), filename.lastIndexOf('\\')) + 1);
    }

    /** Makes the stream fail unless the size of the file is in this range. */
    void limit(long least, long most) {
        fileBytesMin = Math.max(fileBytesMin, least);
        fileBytesMax = Math.min(fileBytesMax, most);
    }

    private void append(Buffer piece) {
        if (phase == Phase.REST) {
            fieldBytes += piece.length();
            requireFew(fieldBytes);
            return;
        }
        pending.append(piece.toString(StandardCharsets.ISO_8859_1));
        if (phase == Phase.FILE) {
            passContent();
        } else {
            readFields();
        }
    }

    private void readFields() {
        while (phase != Phase.FILE) {
            String text = upTo(phase == Phase.HEADERS ? "\r\n\r\n" : delimiter);
            if (text == null) {
                return;
            }
            if (phase == Phase.HEADERS) {
                readHeaders(text);
                phase = name.equals("file") ? Phase.FILE : Phase.VALUE;
            } else {
                if (phase == Phase.VALUE
                        && !fields.computeIfAbsent(name, first -> text).equals(text)) {
                    throw S3Error.INVALID_ARGUMENT.because("the field " + name + " has two values");
                }
                phase = Phase.HEADERS;
            }
        }
        body.pause();
        head.complete(fields);
    }

    /** Takes the text before a mark, and the mark; null if that hasn't arrived. */
    private @Nullable String upTo(String mark) {
        int at = pending.indexOf(mark, searched);
        requireFew(fieldBytes + (at < 0 ? pending.length() : at));
        if (at < 0) {
            searched = Math.max(0, pending.length() - mark.length());
            return null;
        }
        String text = pending.substring(0, at);
        pending.delete(0, at + mark.length());
        fieldBytes += at + mark.length();
        searched = 0;
        return text;
    }

    private static void requireFew(long bytes) {
        if (bytes > FIELD_BYTES_MAX) {
            throw S3Error.MALFORMED_FORM.because(
                    "a form has one field \"file\", and at most " + FIELD_BYTES_MAX + " bytes of others");
        }
    }

    private void readHeaders(String headers) {
        Map<String, String> parameters = new HashMap<>();
        headers.lines()
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith("content-disposition:"))
                .flatMap(line -> PARAMETER.matcher(line).results())
                .forEach(found -> parameters.put(
                        found.group(1).toLowerCase(Locale.ROOT),
                        Objects.requireNonNullElse(found.group(2), found.group(3))));
        name = parameters.getOrDefault("name", "").toLowerCase(Locale.ROOT);
        filename = parameters.getOrDefault("filename", "");
        if (name.isEmpty()) {
            throw S3Error.MALFORMED_FORM.because("each part of a form has a Content-Disposition with a name");
        }
    }

    /** Holds back what may be the beginning of the delimiter. */
    private void passContent() {
        int at = pending.indexOf(delimiter);
        int length = at >= 0 ? at : Math.max(0, pending.length() - delimiter.length());
        fileBytes += length;
        if (fileBytes > fileBytesMax) {
            throw S3Error.ENTITY_TOO_LARGE.because("the policy allows at most " + fileBytesMax + " bytes");
        }
        Buffer content = Buffers.wrap(ObjectKey.bytes(pending.substring(0, length)));
        pending.delete(0, length);
        if (at >= 0) {
            phase = Phase.REST;
            fieldBytes = 0;
        }
        if (take != null && length > 0) {
            take.handle(content);
        }
    }

    private void finish() {
        if (phase == Phase.FILE) {
            passContent();
        }
        if (phase != Phase.REST) {
            throw S3Error.MALFORMED_FORM.because("the form has no field \"file\", or ends within it");
        }
        if (fileBytes < fileBytesMin) {
            throw S3Error.ENTITY_TOO_SMALL.because("the policy requires at least " + fileBytesMin + " bytes");
        }
        if (end != null) {
            end.handle(null);
        }
    }

    private void attempt(Runnable step) {
        try {
            if (failure == null) {
                step.run();
            }
        } catch (ProblemException wrong) {
            failed(wrong);
        }
    }

    private void failed(Throwable cause) {
        failure = cause;
        if (!head.tryFail(cause) && fail != null) {
            fail.handle(cause);
        }
    }

    @Override
    public FormStream exceptionHandler(@Nullable Handler<Throwable> handler) {
        fail = handler;
        if (failure != null && handler != null) {
            handler.handle(failure);
        }
        return this;
    }

    @Override
    public FormStream handler(@Nullable Handler<Buffer> handler) {
        take = handler;
        return this;
    }

    @Override
    public FormStream endHandler(@Nullable Handler<Void> handler) {
        end = handler;
        return this;
    }

    @Override
    public FormStream pause() {
        body.pause();
        return this;
    }

    @Override
    public FormStream resume() {
        body.resume();
        return this;
    }

    @Override
    public FormStream fetch(long amount) {
        body.fetch(amount);
        return this;
    }
}
