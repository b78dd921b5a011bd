package io.metroon.gateway.s3;

import io.metroon.gateway.auth.AccessKeys;
import io.metroon.namespace.model.FilePath;
import java.util.Set;

/**
 * How a gateway serves S3.
 *
 * @param port to bind, 0 for any free one
 * @param root the directory whose subdirectories are the buckets
 * @param domains the names of the endpoint, in lower case. Below each, a name is that of a bucket
 * @param hosts the names in the certificate, with their wildcards, in lower case. They change when it is renewed
 * @param privateBuckets whether a bucket that is created without an ACL is closed to other users
 * @param publicReads whether owners may let anybody read
 * @param publicWrites whether their policies may also let anybody write
 */
public record S3Config(
        int port,
        FilePath root,
        Set<String> domains,
        Set<String> hosts,
        AccessKeys keys,
        boolean privateBuckets,
        boolean publicReads,
        boolean publicWrites) {
    /** With the default rights. */
    public S3Config(int port, FilePath root, Set<String> domains, AccessKeys keys) {
        this(port, root, domains, Set.of(), keys, false, true, false);
    }
}
