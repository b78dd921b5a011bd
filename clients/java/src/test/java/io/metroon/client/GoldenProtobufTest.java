package io.metroon.client;

import static io.metroon.client.GoldenJsonTest.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.client.wire.BatchMessage;
import io.metroon.client.wire.OperationMessage;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the gateway says in protobuf is for the client the same as what it says in JSON. */
class GoldenProtobufTest {

    @ParameterizedTest
    @ValueSource(strings = {"directory", "file", "patched", "symlink", "absent", "bytes", "renamed"})
    void stats_areThoseOfTheJson(String name) {
        Stat stat = answer(200, "stat-" + name + ".pb").body().stat();

        assertThat(stat)
                .isNotNull()
                .isEqualTo(answer(200, "stat-" + name + ".json").body().stat());
    }

    @Test
    void pages_areThoseOfTheJson() {
        Page page = answer(200, "list.pb").body().page();

        assertThat(page).isEqualTo(answer(200, "list.json").body().page());
        assertThat(page.entries()).hasSize(4);
    }

    @Test
    void resultsOfABatch_areThoseOfTheJson() {
        List<OperationReply> binary = answer(200, "batch.pb").results();
        List<OperationReply> json = answer(200, "batch.json").results();

        assertThat(binary).hasSameSizeAs(json).hasSize(10);
        for (int i = 0; i < json.size(); i++) {
            assertThat(binary.get(i).status()).isEqualTo(json.get(i).status());
            assertThat(binary.get(i).replayed()).isEqualTo(json.get(i).replayed());
            if (json.get(i).isRefusal()) {
                assertThat(binary.get(i).refusal())
                        .usingRecursiveComparison()
                        .ignoringFields("stackTrace")
                        .isEqualTo(json.get(i).refusal());
            } else if (i != 8) { // a page, which this client reads only alone
                assertThat(binary.get(i).body().stat())
                        .isEqualTo(json.get(i).body().stat());
            }
        }
    }

    @Test
    void batches_areRenderedAsTheGatewayKnowsThem() throws IOException {
        BatchMessage.Builder known = BatchMessage.newBuilder();
        for (OperationMessage operation : BatchMessage.parseFrom(GoldenJsonTest.golden("batch.request.pb"))
                .getOperationsList()) {
            if (!operation.hasList() && !operation.hasRead()) {
                // The client sends one key for the whole request.
                known.addOperations(operation.toBuilder().clearKey());
            }
        }

        assertThat(BatchMessage.parseFrom(OperationProtobuf.batch(GoldenJsonTest.operations())))
                .isEqualTo(known.build());
    }

    @Test
    void aTruncatedReply_isReported_andItsMissingResultsToo() {
        byte[] stat = GoldenJsonTest.golden("stat-file.pb");
        byte[] batch = GoldenJsonTest.golden("batch.pb");

        assertThatThrownBy(() -> new ProtobufReply(Arrays.copyOf(stat, stat.length - 3)).stat())
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("malformed reply");
        assertThat(new ProtobufReply(Arrays.copyOf(batch, batch.length - 3)).results(1))
                .hasSize(9);
    }

    @Test
    void aDamagedReply_isReadOrReported() {
        byte[] page = GoldenJsonTest.golden("list.pb");
        int read = 0;
        for (int at = 0; at < page.length; at++) {
            for (int bit = 1; bit < 256; bit <<= 1) {
                byte[] damaged = page.clone();
                damaged[at] ^= (byte) bit;
                try {
                    read += new ProtobufReply(damaged).page().entries().isEmpty() ? 0 : 1;
                } catch (MetroonException reported) {
                    assertThat(reported.getMessage()).isNotEmpty();
                }
            }
        }
        assertThat(read).isBetween(page.length, 8 * page.length - 1);
    }

    @Test
    void fieldsOfALaterVersion_areSkipped() {
        byte[] stat = GoldenJsonTest.golden("stat-file.pb");
        byte[] later = Arrays.copyOf(stat, stat.length + 5);
        byte[] field = {(byte) 0xfa, 0x06, 2, 'h', 'i'}; // number 111, two bytes
        System.arraycopy(field, 0, later, stat.length, field.length);

        assertThat(new ProtobufReply(later).stat()).isEqualTo(new ProtobufReply(stat).stat());
    }

    @Test
    void aTimeThatProtobufCantExpress_isLeftToJson() {
        Operation distant = new Operation.SetAttributes(
                MetroonPath.ROOT,
                true,
                Attributes.NONE.mtime(Instant.parse("2500-01-01T00:00:00Z")),
                Precondition.NONE);

        assertThatThrownBy(() -> OperationProtobuf.batch(List.of(distant))).isInstanceOf(ArithmeticException.class);
    }
}
