package io.metroon.certificates;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Whom a certificate is for.
 *
 * @param name common name, without commas and quotes
 * @param alternatives subject alternative names as keytool writes them: {@code dns:}, {@code ip:} or {@code uri:} and the value
 */
public record Subject(String name, List<String> alternatives) {
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N} ._@-]{1,64}");
    private static final Pattern ALTERNATIVE = Pattern.compile("(dns|ip|uri):[A-Za-z0-9.:_/*%-]{1,999}");
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|[0-9A-Fa-f.]*:[0-9A-Fa-f.:]*");

    /** The types of RFC 5280, section 4.2.1.6. */
    private static final Map<Integer, String> TYPES = Map.of(2, "dns:", 6, "uri:", 7, "ip:");

    /**
     * Checks the names.
     *
     * @throws IllegalArgumentException naming an invalid one
     */
    public Subject {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" can't be in a certificate: use up to 64 letters, digits, blanks and . _ @ -");
        }
        alternatives = List.copyOf(alternatives);
        for (String alternative : alternatives) {
            if (!ALTERNATIVE.matcher(alternative).matches()) {
                throw new IllegalArgumentException("\"" + alternative.substring(alternative.indexOf(':') + 1)
                        + "\" is no name or address of a host");
            }
        }
    }

    /**
     * A server.
     *
     * @param uri its identity for other servers
     * @param hosts names and addresses by which it is reached
     */
    public static Subject server(String name, String uri, List<String> hosts) {
        List<String> all = new ArrayList<>(List.of("uri:" + uri));
        hosts.forEach(host -> all.add(ADDRESS.matcher(host).matches() ? "ip:" + canonical(host) : "dns:" + host));
        return new Subject(name, all);
    }

    /** An IPv6 address as Java reads it from a certificate. In brackets it is never looked up as a name. */
    private static String canonical(String address) {
        try {
            return address.contains(":")
                    ? InetAddress.getByName('[' + address + ']').getHostAddress()
                    : address;
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("\"" + address + "\" is no name or address of a host", e);
        }
    }

    /** A client, known by its common name. */
    public static Subject client(String name) {
        return new Subject(name, List.of());
    }

    /**
     * A client that servers know by a URI.
     *
     * @param uri its identity for servers
     */
    public static Subject client(String name, String uri) {
        return new Subject(name, List.of("uri:" + uri));
    }

    /** The same names as in another certificate that this module made. */
    static Subject of(X509Certificate certificate) throws CertificateParsingException {
        List<String> all = new ArrayList<>();
        if (certificate.getSubjectAlternativeNames() != null) {
            for (List<?> alternative : certificate.getSubjectAlternativeNames()) {
                all.add(TYPES.getOrDefault(alternative.get(0), "") + alternative.get(1));
            }
        }
        return new Subject(certificate.getSubjectX500Principal().getName().replaceFirst("^CN=", ""), all);
    }

    boolean isServer() {
        return alternatives.stream().anyMatch(alternative -> !alternative.startsWith("uri:"));
    }
}
