/**
 * Hadoop's file system {@code metroon://}. {@link io.metroon.hadoop.MetroonFileSystem} checks paths and hands each call to the class of its
 * subject. Content and the frequent operations use the Java client, which batches them. The rare ones with many rules of HDFS go to the
 * nodes' WebHDFS, so that these rules exist once.
 */
@NullMarked
package io.metroon.hadoop;

import org.jspecify.annotations.NullMarked;
