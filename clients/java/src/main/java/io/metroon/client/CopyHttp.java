package io.metroon.client;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Copies an entry on the servers, with the COPY method of WebDAV (RFC 4918, 9.8), whose errors are XML. */
final class CopyHttp {
    private static final String PREFIX = "/dav";
    private static final Pattern CODE = Pattern.compile("[:<]code[^>]*>([A-Z0-9]+)<");
    private static final Pattern DETAIL = Pattern.compile("[:<]detail[^>]*>([^<]*)<");

    private CopyHttp() {}

    /** Copies one entry, a directory without its entries, if {@code to} is absent or still the file {@code replaced}. */
    static HttpCall render(MetroonPath from, MetroonPath to, @Nullable Stat replaced, Map<String, String> common) {
        Map<String, String> headers = new HashMap<>(common);
        headers.put("Destination", PREFIX + to.encoded());
        headers.put("Depth", "0");
        headers.put("Overwrite", replaced == null ? "F" : "T");
        if (replaced != null) {
            // Without the condition, WebDAV would also delete a directory that took the file's place.
            headers.put("If", "<" + PREFIX + to.encoded() + "> ([" + replaced.contentEtag() + "])");
        }
        return new HttpCall("COPY", PREFIX + from.encoded(), headers, HttpCall.NO_BODY, "");
    }

    /** Throws the refusal in a reply if it is one. */
    static void requireDone(HttpReply reply, MetroonPath from, MetroonPath to) {
        if (reply.status() >= 300) {
            String body = new String(reply.body(), StandardCharsets.UTF_8);
            String code = find(CODE, body, "HTTP" + reply.status());
            String detail = find(DETAIL, body, "HTTP status " + reply.status())
                    .replace("&lt;", "<")
                    .replace("&gt;", ">")
                    .replace("&quot;", "\"")
                    .replace("&amp;", "&");
            throw new RefusedException(code, reply.status(), code.equals("EEXIST") ? to : from, detail);
        }
    }

    static boolean hasCode(HttpReply refusal) {
        return CODE.matcher(new String(refusal.body(), StandardCharsets.UTF_8)).find();
    }

    private static String find(Pattern pattern, String body, String otherwise) {
        Matcher found = pattern.matcher(body);
        return found.find() ? found.group(1) : otherwise;
    }
}
