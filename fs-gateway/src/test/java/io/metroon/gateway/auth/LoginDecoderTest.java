package io.metroon.gateway.auth;

import io.metroon.gateway.http.ProblemException;
import io.metroon.testing.DecoderContract;
import java.util.List;

class LoginDecoderTest extends DecoderContract {
    @Override
    protected List<Decoder> decoders() {
        return List.of(Decoder.ofText(
                "Authorization",
                Login::parse,
                List.of(ProblemException.class),
                "Basic YWRhOnNlY3JldA==",
                "Bearer metroon_7_" + "A".repeat(43)));
    }
}
