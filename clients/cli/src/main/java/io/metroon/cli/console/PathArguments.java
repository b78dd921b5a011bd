package io.metroon.cli.console;

import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.RefusedException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.TypeConversionException;

/** Converts command-line arguments to paths without losing bytes. */
public final class PathArguments {
    private PathArguments() {}

    /** A path in the namespace. */
    public static MetroonPath remote(String argument) {
        if (!argument.startsWith("/")) {
            throw new TypeConversionException("a path in the namespace starts with \"/\": " + argument);
        }
        try {
            return MetroonPath.ofEncoded(escapedSegments(argument));
        } catch (RefusedException invalid) {
            throw new TypeConversionException(String.valueOf(invalid.getMessage()));
        }
    }

    private static String escapedSegments(String argument) {
        StringBuilder encoded = new StringBuilder();
        for (String segment : argument.substring(1).split("/", -1)) {
            encoded.append('/').append(bytes(segment).encoded());
        }
        return encoded.toString();
    }

    /** Whether the last argument of a command, apart from options, ends with a slash. Its path doesn't tell. */
    public static boolean lastEndsWithSlash(CommandSpec command) {
        List<PositionalParamSpec> parameters = command.positionalParameters();
        List<String> typed = parameters.get(parameters.size() - 1).originalStringValues();
        return typed.get(typed.size() - 1).endsWith("/");
    }

    /** The bytes of an argument. */
    public static Octets bytes(String argument) {
        return Octets.of(Arguments.bytes(argument));
    }

    /** A local path. */
    public static Path local(String argument) {
        return LocalPaths.of(bytes(argument));
    }
}
