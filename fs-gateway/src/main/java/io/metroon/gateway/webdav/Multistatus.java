package io.metroon.gateway.webdav;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.http.Response.Header;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Map;

/** A 207 about entries below the requested one (RFC 4918, 13). */
final class Multistatus {
    private Multistatus() {}

    /** A response that lists what failed, and why. */
    static Response of(Map<FilePath, Refusal> failures) {
        XmlOutput out = new XmlOutput().root("multistatus");
        failures.forEach((path, refusal) -> {
            Problem problem = HttpErrors.of(refusal);
            out.start("response").text("href", Hrefs.of(path, false)).text("status", HttpErrors.line(problem.status()));
            if (problem.code().equals("ELOCKED")) {
                out.start("error")
                        .start("lock-token-submitted")
                        .text("href", Hrefs.of(path, false))
                        .end()
                        .end();
            }
            out.text("responsedescription", problem.detail()).end();
        });
        return new Response(
                Response.MULTI_STATUS,
                Response.NEWEST,
                List.of(new Header(HttpHeaders.CONTENT_TYPE, XmlOutput.MEDIA_TYPE)),
                new Response.Whole(out.end().endDocument().take()));
    }
}
