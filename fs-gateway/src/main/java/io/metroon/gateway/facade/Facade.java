package io.metroon.gateway.facade;

import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.ProblemJson;
import io.metroon.gateway.http.Response;
import java.time.Duration;
import java.util.List;

/** One protocol through which the namespace is served over HTTP. Façades don't depend on each other. */
public interface Facade {
    /** Its resources, in the order in which paths are matched. */
    List<Resource> resources();

    /**
     * How long a request waits for the service if it doesn't say.
     *
     * @param byDefault the timeout in the gateway's configuration
     */
    default Duration timeout(Duration byDefault) {
        return byDefault;
    }

    /** An error in the format of this protocol. */
    default Response error(Problem problem) {
        return ProblemJson.response(problem);
    }
}
