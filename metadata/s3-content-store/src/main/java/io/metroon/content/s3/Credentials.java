package io.metroon.content.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFile;

/** Reads the credentials from a file or the environment. A file is read again when it changes. Never logs them or puts them into messages. */
final class Credentials {
    private Credentials() {}

    /**
     * A provider that has credentials.
     *
     * @param source what stands before the name of a setting in messages
     * @param file in the format of AWS's shared credentials file, with the profile {@code default}; null for the
     *     environment
     * @throws IllegalArgumentException if there are none, with what to do
     */
    static AwsCredentialsProvider from(String source, @Nullable String file) {
        return file == null ? environment(source) : new Renewed(source, Path.of(file));
    }

    /**
     * The credentials of a role, which the SDK fetches for the first request and renews. Its default chain is never used: that would ask a
     * metadata address on any machine.
     */
    static AwsCredentialsProvider ofRole(String role) {
        return switch (role) {
            case "web-identity" -> WebIdentityTokenFileCredentialsProvider.create();
            case "container" -> ContainerCredentialsProvider.builder().build();
            case "instance" -> InstanceProfileCredentialsProvider.create();
            default -> throw new IllegalArgumentException("unknown role " + role);
        };
    }

    /** The credentials in a file that may be replaced. While it can't be used, as when it is half written, the last ones count. */
    private static final class Renewed implements AwsCredentialsProvider {
        private final String source;
        private final Path file;
        private String text;
        private AwsCredentialsProvider current;

        Renewed(String source, Path file) {
            this.source = source;
            this.file = file;
            text = text(file);
            current = file(source, file);
        }

        /** Reads the file for each request, which costs far more. Its time of modification would miss some changes. */
        @Override
        public synchronized AwsCredentials resolveCredentials() {
            String now = text(file);
            if (!now.equals(text)) {
                text = now;
                try {
                    current = file(source, file);
                } catch (IllegalArgumentException | UncheckedIOException unusable) {
                    return current.resolveCredentials();
                }
            }
            return current.resolveCredentials();
        }

        private static String text(Path file) {
            try {
                return Files.readString(file, StandardCharsets.ISO_8859_1);
            } catch (IOException unreadable) {
                return "";
            }
        }
    }

    private static AwsCredentialsProvider environment(String source) {
        AwsCredentialsProvider environment = EnvironmentVariableCredentialsProvider.create();
        requireSome(
                environment,
                "no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment of the node, or "
                        + source + "credentialsFile or role");
        return environment;
    }

    private static AwsCredentialsProvider file(String source, Path file) {
        String wrong = source + "credentialsFile names " + file
                + ", which must be readable by the node and contain [default], aws_access_key_id = ... and"
                + " aws_secret_access_key = ..., each on its own line";
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException(wrong);
        }
        AwsCredentialsProvider read = provider(file, wrong);
        requireSome(read, wrong);
        return read;
    }

    private static AwsCredentialsProvider provider(Path file, String wrong) {
        try {
            return ProfileCredentialsProvider.builder()
                    .profileName("default")
                    .profileFile(ProfileFile.builder()
                            .content(file)
                            .type(ProfileFile.Type.CREDENTIALS)
                            .build())
                    .build();
        } catch (SdkException | IllegalArgumentException | IllegalStateException e) {
            throw withoutCause(wrong);
        }
    }

    private static void requireSome(AwsCredentialsProvider provider, String otherwise) {
        try {
            provider.resolveCredentials();
        } catch (SdkException | IllegalArgumentException | IllegalStateException e) {
            throw withoutCause(otherwise);
        }
    }

    // The cause may quote the line that it couldn't parse, which may be the secret.
    private static IllegalArgumentException withoutCause(String message) {
        return new IllegalArgumentException(message);
    }
}
