package io.metroon.gateway.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.model.object.ObjectKey;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.checksums.spi.ChecksumAlgorithm;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** Sends requests that AWS's own signer has signed, perhaps changed afterwards. All go to the port on loopback, whatever their host. */
record SigningClient(int port, String id, String secret) {
    record Reply(int status, Map<String, String> headers, String body) {
        String header(String name) {
            return headers.getOrDefault(name, "");
        }

        List<String> all(String element) {
            return Pattern.compile("<" + element + ">([^<]*)<")
                    .matcher(body)
                    .results()
                    .map(found -> found.group(1))
                    .toList();
        }

        /** The status, with the code of an error. */
        String outcome() {
            return status < 300 ? "" + status : (status + " " + String.join("", all("Code"))).strip();
        }

        Reply ok() {
            assertThat(status).as(body).isBetween(200, 206);
            return this;
        }
    }

    /** Bodies have one character for each byte. Headers are given as name, value, name, value. */
    Reply send(String line, String body, String... headers) {
        return send(sign(line, body, options -> {}, headers));
    }

    Reply ask(String line, String... headers) {
        return send(line, "", headers);
    }

    static Consumer<SignRequest.Builder<?>> coding(
            boolean signed, boolean chunked, @Nullable ChecksumAlgorithm checksum) {
        return options -> options.putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, signed)
                .putProperty(AwsV4HttpSigner.CHUNK_ENCODING_ENABLED, chunked)
                .putProperty(AwsV4HttpSigner.CHECKSUM_ALGORITHM, checksum);
    }

    /** The bytes of a request, such as {@code GET /bucket} or {@code GET bucket.localhost/key}. */
    String sign(String line, String body, Consumer<SignRequest.Builder<?>> options, String... headers) {
        String[] words = line.split(" ", 2);
        // Without TLS the signer would sign every payload.
        SdkHttpRequest.Builder head = SdkHttpRequest.builder()
                .method(SdkHttpMethod.valueOf(words[0]))
                .uri(URI.create("https://" + (words[1].startsWith("/") ? "localhost" : "") + words[1]))
                .putHeader("Content-Length", "" + body.length());
        for (int i = 0; i < headers.length; i += 2) {
            head.appendHeader(headers[i], headers[i + 1]);
        }
        SignedRequest signed = AwsV4HttpSigner.create()
                .sign(request -> options.accept(request.identity(AwsCredentialsIdentity.create(id, secret))
                        .request(head.build())
                        .payload(() -> new ByteArrayInputStream(ObjectKey.bytes(body)))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "anywhere")
                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                        .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)));
        StringBuilder text = new StringBuilder(words[0] + ' ' + signed.request().encodedPath()
                + signed.request().encodedQueryParameters().map("?"::concat).orElse("")
                + " HTTP/1.1\r\nConnection: close\r\n");
        signed.request()
                .forEachHeader((name, values) -> values.forEach(value -> text.append(name + ": " + value + "\r\n")));
        try (InputStream payload = signed.payload().orElseThrow().newStream()) {
            return text + "\r\n" + ObjectKey.text(payload.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Reply send(String request) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(ObjectKey.bytes(request));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            int status = Integer.parseInt(in.readLine().substring(9, 12));
            Map<String, String> headers = new HashMap<>();
            for (String field = in.readLine(); !field.isEmpty(); field = in.readLine()) {
                headers.put(field.split(":", 2)[0].toLowerCase(Locale.ROOT), field.split(":", 2)[1].strip());
            }
            CharBuffer body = CharBuffer.allocate(
                    request.startsWith("HEAD") ? 0 : Integer.parseInt(headers.getOrDefault("content-length", "0")));
            while (body.hasRemaining()) {
                assertThat(in.read(body)).isPositive();
            }
            return new Reply(status, headers, body.flip().toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
