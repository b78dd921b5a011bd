package io.metroon.namespace.model.object;

import java.util.Set;

/** The hidden attributes in which S3 notes what it did to a directory. Both end when another protocol moves it or changes its names. */
public final class DirectoryMarks {
    /** S3 has made the directory. Holds a checksum of its rights and attributes at that time. */
    public static final String MADE = "metroon.s3.parent";

    /** S3 has deleted the directory or an object in it, so it is no object while it is empty. */
    public static final String DELETED = "metroon.s3.deleted";

    public static final Set<String> ALL = Set.of(MADE, DELETED);

    private DirectoryMarks() {}
}
