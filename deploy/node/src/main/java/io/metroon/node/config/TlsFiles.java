package io.metroon.node.config;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A certificate with its key, and whose certificates are accepted, as files in PEM format. A running node reads them
 * again when they change.
 *
 * @param certificate a PEM file with the certificate, followed by intermediate certificates, if any.
 * @param key a PEM file with its key, without a password.
 * @param authority a PEM file with the authorities that sign the certificates of the other side. Required in the
 *     section {@code tls}. Default: none.
 * @param revoked a PEM file with the revocation lists of these authorities (RFC 5280, section 5). Default: none.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TlsFiles(
        @JsonProperty(required = true) Path certificate,
        @JsonProperty(required = true) Path key,
        @Nullable Path authority,
        @Nullable Path revoked) {
    /**
     * Makes the paths absolute.
     *
     * @throws IllegalArgumentException naming a missing one
     */
    @JsonCreator
    public TlsFiles {
        certificate = NodeConfig.present(certificate, "certificate").toAbsolutePath();
        key = NodeConfig.present(key, "key").toAbsolutePath();
        authority = authority == null ? null : authority.toAbsolutePath();
        revoked = revoked == null ? null : revoked.toAbsolutePath();
    }

    /** Without revoked certificates. */
    public TlsFiles(Path certificate, Path key, @Nullable Path authority) {
        this(certificate, key, authority, null);
    }
}
