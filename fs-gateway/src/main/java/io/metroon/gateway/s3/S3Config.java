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
 */
public record S3Config(int port, FilePath root, Set<String> domains, AccessKeys keys) {}
