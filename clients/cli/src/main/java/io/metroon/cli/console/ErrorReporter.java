package io.metroon.cli.console;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.client.MetroonException;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints a failure on standard error, as one sentence or with {@code --json} as one document, and chooses the exit code. */
public final class ErrorReporter implements IParameterExceptionHandler, IExecutionExceptionHandler {
    private final Terminal terminal;

    public ErrorReporter(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public int handleParseException(ParameterException wrong, String[] args) {
        boolean json = wantsJson(List.of(args));
        String sentence = wrong instanceof UnmatchedArgumentException unmatched
                ? Suggestion.about(unmatched)
                : String.valueOf(wrong.getMessage());
        if (json) {
            say(new Problem("EINVAL", sentence));
        } else {
            say(sentence);
            String command = wrong.getCommandLine().getCommandSpec().qualifiedName(" ");
            terminal.err().println("Try: " + command + " --help");
        }
        return ExitCode.USAGE;
    }

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) {
        terminal.out().flush();
        List<String> args = parsed.originalArgs();
        if (failure instanceof ParameterException wrong) {
            return handleParseException(wrong, args.toArray(new String[0]));
        }
        say(failure, wantsJson(args));
        if (!wantsJson(args)) {
            NextCommand.after(failure, parsed).ifPresent(terminal.err()::println);
        }
        return code(failure);
    }

    /** Prints a failure on standard error. */
    public void say(Exception failure, boolean json) {
        if (json) {
            say(Problem.of(failure));
        } else {
            say(sentence(failure));
        }
    }

    private static boolean wantsJson(List<String> args) {
        return args.contains("--json");
    }

    /** A failure as in the HTTP API. */
    private record Problem(String code, String detail) {
        static Problem of(Exception failure) {
            if (failure instanceof RefusedException refused) {
                return new Problem(refused.code(), String.valueOf(refused.getMessage()));
            }
            String code = failure instanceof UnavailableException
                    ? "EAGAIN"
                    : failure instanceof OutcomeUnknownException ? "ETIMEDOUT" : "EIO";
            return new Problem(code, sentence(failure));
        }
    }

    private void say(Problem problem) {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        terminal.err().println(document.put("code", problem.code()).put("detail", problem.detail()));
    }

    private void say(String sentence) {
        terminal.err().println("metroon: " + oneLine(sentence));
    }

    /** Replaces control characters, such as line feeds in names, by question marks. */
    public static String oneLine(String sentence) {
        return sentence.replaceAll("\\p{Cntrl}", "?");
    }

    /** The exit code for a failure. */
    public static int code(Exception failure) {
        if (failure instanceof UnavailableException) {
            return ExitCode.UNAVAILABLE;
        }
        return failure instanceof OutcomeUnknownException ? ExitCode.UNKNOWN : ExitCode.REFUSED;
    }

    /**
     * What to throw for a failure that ends a command after it has changed something. The failure's own exit code would say that
     * nothing has changed.
     *
     * @param done tells how far the command got
     */
    public static OutcomeUnknownException afterChanges(String done, MetroonException failure) {
        return new OutcomeUnknownException("", done + ": " + failure.getMessage());
    }

    /** One sentence for a failure. */
    public static String sentence(Exception failure) {
        if (failure instanceof RefusedException refused) {
            return refused.getMessage() + " (" + refused.code() + ")";
        }
        if (failure instanceof MetroonException) {
            return String.valueOf(failure.getMessage());
        }
        boolean wrapped = failure instanceof UncheckedIOException || failure instanceof DirectoryIteratorException;
        if (wrapped && failure.getCause() instanceof IOException local) {
            return local(local);
        }
        return failure instanceof IOException local ? local(local) : "internal error: " + failure;
    }

    /** Some exceptions of the JDK have no message, or no reason in it. */
    private static String local(IOException failure) {
        if (failure instanceof FileSystemException named && named.getReason() == null) {
            return named.getFile() + ": " + reason(named);
        }
        return failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
    }

    /** What went wrong with a local file, without its name. */
    public static String reason(FileSystemException failure) {
        if (failure.getReason() != null) {
            return failure.getReason();
        }
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return "already exists";
        }
        if (failure instanceof DirectoryNotEmptyException) {
            return "not empty";
        }
        return failure instanceof NotDirectoryException
                ? "not a directory"
                : failure.getClass().getSimpleName();
    }
}
