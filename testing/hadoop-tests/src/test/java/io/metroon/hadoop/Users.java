package io.metroon.hadoop;

import java.io.IOException;
import java.net.URI;
import java.security.PrivilegedExceptionAction;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.security.UserGroupInformation;

/** Hadoop's users. */
final class Users {
    private Users() {}

    static UserGroupInformation proxied(String user, String service) {
        return UserGroupInformation.createProxyUser(user, UserGroupInformation.createRemoteUser(service));
    }

    static FileSystem open(UserGroupInformation user, URI uri, Configuration settings) throws IOException {
        try {
            return user.doAs((PrivilegedExceptionAction<FileSystem>) () -> FileSystem.newInstance(uri, settings));
        } catch (InterruptedException stopped) {
            throw new IOException(stopped);
        }
    }
}
