package io.metroon.gateway.webhdfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Usage.QuotaLimit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

class HdfsClassesTest {
    @ParameterizedTest
    @CsvFileSource(resources = "/io/metroon/testing/hdfs-classes.csv")
    void aRefusal_hasTheClassOfHdfs(ErrorCode code, String name) {
        assertThat(classOf(new Refusal(code, "refused", null))).isEqualTo(name);
    }

    @ParameterizedTest
    @CsvSource({"ENTRIES,12,.NSQuota", "BYTES,12,.DSQuota", "BYTES,11,.Quota"})
    void aStoredRefusal_keepsTheLimitOfItsQuota_fromLevel12(QuotaLimit limit, int level, String name) {
        byte[] stored =
                ReplyCodec.encode(new Refusal(ErrorCode.EDQUOT, "/2 entries, 3 bytes, ", null, false, limit), level);

        assertThat(classOf((Refusal) ReplyCodec.decode(stored))).endsWith(name + "ExceededException");
    }

    private static String classOf(Refusal refusal) {
        return RemoteExceptions.classOf(HttpErrors.of(refusal)).name();
    }
}
