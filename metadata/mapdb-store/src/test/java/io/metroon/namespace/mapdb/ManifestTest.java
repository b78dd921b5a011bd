package io.metroon.namespace.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.bytes.UnknownFormatException;
import io.metroon.namespace.store.StateHeader;
import io.metroon.testing.DecoderContract;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManifestTest extends DecoderContract {
    @TempDir
    Path directory;

    @Override
    protected List<Decoder> decoders() throws IOException {
        Manifest.File run = new Manifest.File("run-1", new int[] {7, 8});
        new Manifest(
                        List.of(run),
                        List.of(new Manifest.State(
                                StateHeader.EMPTY,
                                new byte[] {9},
                                List.of(List.of(new Manifest.Part(0, new byte[] {1}, new byte[] {2}, true))))))
                .write(directory, Manifest.FILES);
        return List.of(new Decoder(
                "the manifest",
                manifest -> Manifest.decode(sealed(manifest)),
                List.of(UnknownFormatException.class),
                List.of(Files.readAllBytes(directory.resolve(Manifest.FILE)))));
    }

    @Test
    void aManifestThatEndsTooEarly_isDamaged() {
        ByteBuffer manifest = ByteBuffer.allocate(26).put("METROONR".getBytes(StandardCharsets.US_ASCII));
        manifest.putInt(Manifest.FORMAT).putInt(1).put(new byte[] {0, 0}).putInt(Integer.MAX_VALUE);

        assertThat(Manifest.decode(sealed(manifest.array()))).isEmpty();
    }

    /** The manifest with the right checksum. */
    private static byte[] sealed(byte[] manifest) {
        int covered = manifest.length - Integer.BYTES;
        if (covered >= 0) {
            CRC32C crc = new CRC32C();
            crc.update(manifest, 0, covered);
            ByteBuffer.wrap(manifest).putInt(covered, (int) crc.getValue());
        }
        return manifest;
    }
}
