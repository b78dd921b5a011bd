package io.metroon.namespace.model;

/**
 * The settings of a member that decide when history is deleted.
 *
 * @param lingerMillis how long deleted content stays readable
 * @param keepHours how long dead chunks stay; negative for the default of their store
 * @param archive the location of the archive, without parameters; empty for none, and then the other values are 0 and false
 * @param archiveKeepHours how far back the archive reaches
 * @param archiveBytesMax the size above which the archive deletes revisions early
 * @param copyBucket whether the archive copies chunks that are in a bucket
 */
public record RetentionSettings(
        long lingerMillis,
        long keepHours,
        String archive,
        int archiveKeepHours,
        long archiveBytesMax,
        boolean copyBucket) {}
