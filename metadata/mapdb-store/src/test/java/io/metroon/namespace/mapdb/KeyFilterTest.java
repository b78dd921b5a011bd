package io.metroon.namespace.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyFilterTest {
    private final KeyFilter filter = new KeyFilter();

    /** Ascending keys of 4 to 53 bytes. */
    private static byte[] key(int number) {
        byte[] key = new byte[Integer.BYTES + number % 50];
        new SplittableRandom(number).nextBytes(key);
        ByteBuffer.wrap(key).putInt(number);
        return key;
    }

    @Test
    void aFilter_hasTheBytesOfGuavas_whichEarlierReleasesWrote() throws IOException {
        BloomFilter<byte[]> earlier = BloomFilter.create(Funnels.byteArrayFunnel(), 1 << 16, 0.01);
        for (int number = 0; number < 5_000; number++) {
            filter.add(key(number));
            earlier.put(key(number));
        }
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        expected.write(ByteBuffer.allocate(12).putInt(1).putInt(4).put(key(0)).array());
        earlier.writeTo(expected);

        assertThat(filter.encode()).isEqualTo(expected.toByteArray());
    }

    @Test
    void aFilterOfSeveralParts_hasEveryKey_andFewOthers() {
        int keys = 140_000;
        IntStream.range(0, keys).forEach(number -> filter.add(key(2 * number)));
        KeyFilter read = KeyFilter.decode(filter.encode());

        int[] found = new int[2];
        for (int number = 0; number < 2 * keys; number++) {
            byte[] key = key(number);
            found[number % 2] += read.mayContain(key, KeyHash.of(key)) ? 1 : 0;
        }

        assertThat(found[0]).isEqualTo(keys);
        assertThat(found[1]).isLessThan(keys / 50);
    }
}
