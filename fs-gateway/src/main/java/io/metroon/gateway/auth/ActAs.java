package io.metroon.gateway.auth;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PercentCoding;
import io.metroon.namespace.model.Caller;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The user for whom a request asks to act: in {@value #HEADER}, percent-encoded, or in the parameter {@code doas} of WebHDFS. */
final class ActAs {
    private static final String HEADER = "Metroon-Act-As";
    private static final Pattern DOAS = Pattern.compile("(?i)(?:^|&)doas=([^&]+)");

    private ActAs() {}

    /** The caller that the request asks to be. Whether it may is not checked here. */
    static Caller wanted(HttpServerRequest request, Caller login) {
        List<String> names = new ArrayList<>(request.headers().getAll(HEADER));
        if (request.query() != null && request.path().startsWith("/webhdfs/")) {
            DOAS.matcher(request.query())
                    .results()
                    .forEach(found -> names.add(found.group(1).replace('+', ' ')));
        }
        if (names.size() > 1) {
            throw HttpErrors.invalid("a request acts for one user");
        }
        try {
            return names.isEmpty()
                    ? login
                    : login.actingFor(new String(PercentCoding.decode(names.get(0)), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException illegal) {
            throw HttpErrors.invalid(String.valueOf(illegal.getMessage()));
        }
    }
}
