package io.metroon.cli.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/** The version of this build. */
public final class ProductVersion implements IVersionProvider {

    /** The version, such as {@code 0.1.0}. A build between releases has the number of the next release. */
    public static String current() {
        return property("version").replace("-SNAPSHOT", "");
    }

    /** The commit of the sources, with {@code -dirty} if they differed from it. Empty if the build had no Git history. */
    public static String commit() {
        return property("commit");
    }

    private static String property(String name) {
        try (InputStream in = ProductVersion.class.getResourceAsStream("version.properties")) {
            if (in == null) {
                throw new IllegalStateException("version.properties is missing from the build");
            }
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty(name, "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A version with its commit as one word, such as {@code 0.2.0+1c6f8e1d}. */
    public static String withCommit(String version, String commit) {
        return commit.isEmpty() ? version : version + "+" + commit;
    }

    /** Vendor and version of the Java runtime. */
    public static String java() {
        return System.getProperty("java.vendor") + " " + Runtime.version();
    }

    /** The versions of Metroon and Java on one line. */
    public static String line() {
        return "Metroon " + current() + ", Java " + java() + (commit().isEmpty() ? "" : ", commit " + commit());
    }

    @Override
    public String[] getVersion() {
        return new String[] {line()};
    }
}
