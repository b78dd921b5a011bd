package io.metroon.node.tls;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A block of a file in PEM format (RFC 7468). Whatever surrounds the blocks is ignored: a byte order mark, indentation,
 * and the descriptions that openssl writes.
 *
 * @param label such as {@code CERTIFICATE}
 * @param body what is between the two lines with the label
 */
record Pem(String label, String body) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final int DER_SEQUENCE = 0x30;
    private static final int LINE_CHARS = 64;

    /**
     * The blocks of a file whose labels end with a text.
     *
     * @param what they are, for messages
     * @throws IOException if there is none, saying what the file has instead
     */
    static List<Pem> read(Path file, String label, String what) throws IOException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new IOException(file + ": there is no such file", e);
        } catch (AccessDeniedException e) {
            throw new IOException(file + ": " + System.getProperty("user.name") + " may not read this file", e);
        }
        // Without its zeros, UTF-16 is ASCII too.
        String text = new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", "");
        List<Pem> all = new ArrayList<>();
        for (Matcher block = BLOCK.matcher(text); block.find(); ) {
            all.add(new Pem(block.group(1), block.group(2)));
        }
        List<Pem> wanted =
                all.stream().filter(block -> block.label.endsWith(label)).toList();
        if (!wanted.isEmpty()) {
            return wanted;
        }
        String instead = "";
        if (text.split("-----BEGIN ", -1).length > all.size() + 1) {
            instead = ": a block has no line that ends it";
        } else if (!all.isEmpty()) {
            instead = ", only "
                    + String.join(", ", all.stream().map(Pem::label).distinct().toList());
        } else if (bytes.length > 1 && bytes[0] == DER_SEQUENCE && bytes[1] < 0) {
            instead = ": it is binary, as DER and PKCS #12 are. Convert it with openssl";
        }
        throw new IOException(file + " " + what + instead);
    }

    boolean isEncrypted() {
        return label.startsWith("ENCRYPTED") || body.contains("Proc-Type:");
    }

    /** Blocks in the strict form, which every library reads. */
    static Buffer text(List<Pem> blocks) {
        Buffer text = Buffer.buffer();
        for (Pem block : blocks) {
            String lines = block.body.replaceAll("\\s", "").replaceAll("(.{1," + LINE_CHARS + "})", "$1\n");
            text.appendString("-----BEGIN " + block.label + "-----\n" + lines + "-----END " + block.label + "-----\n");
        }
        return text;
    }
}
