package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.Guard;
import io.metroon.namespace.model.FilePath;

/** Headers that several methods share, and what all responses to changes have. */
final class Requests {
    private Requests() {}

    /** The If header (RFC 4918, 10.4). */
    static Guard guard(Exchange call, FilePath path) {
        String text =
                call.headers().contains("If") ? String.join(" ", call.headers().getAll("If")) : null;
        return IfHeader.parse(text, path, call::isOurs);
    }

    /** The Overwrite header (RFC 4918, 10.6). */
    static boolean overwrite(Exchange call) {
        String text = call.headers().get("Overwrite");
        if (text == null || text.strip().equalsIgnoreCase("T")) {
            return true;
        }
        if (text.strip().equalsIgnoreCase("F")) {
            return false;
        }
        throw HttpErrors.invalid("Overwrite must be T or F");
    }
}
