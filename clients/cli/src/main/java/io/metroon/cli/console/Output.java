package io.metroon.cli.console;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import java.io.PrintStream;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Standard output: text, or JSON with {@code --json}. */
public final class Output {
    private final Terminal terminal;

    @Option(names = "--json", description = "Print JSON, one document per line.")
    private boolean json;

    Output(Terminal terminal) {
        this.terminal = terminal;
    }

    /** Whether {@code --json} was given. */
    public boolean isJson() {
        return json;
    }

    /** Shows the progress of a task on standard error, unless {@code --json} was given. */
    public Progress progress(String task, Progress.Unit unit) {
        return Progress.of(terminal, task, unit, json);
    }

    /** Standard output. */
    public PrintStream out() {
        return terminal.out();
    }

    /** Whether standard output takes no more. */
    public boolean hasFailed() {
        return terminal.outFailure().isPresent();
    }

    /** Prints a failure after which the command goes on, on standard error. */
    public void failure(Exception failure) {
        new ErrorReporter(terminal).say(failure, json);
    }

    /** With {@code --json}, prints a document on one line. */
    public void json(Consumer<ObjectNode> fill) {
        if (json) {
            ObjectNode document = JsonNodeFactory.instance.objectNode();
            fill.accept(document);
            terminal.out().println(document);
        }
    }

    /** Without {@code --json}, prints a line. */
    public void line(String text) {
        if (!json) {
            terminal.out().println(text);
        }
    }

    /** Without {@code --json}, prints a line that contains a name or path, whose bytes are printed as they are. */
    public void line(String before, Octets name, String after) {
        if (!json) {
            terminal.out().print(before);
            bytes(name);
            terminal.out().println(after);
        }
    }

    /** On a terminal, control characters are replaced by question marks: in a name they could control the terminal. */
    private void bytes(Octets name) {
        byte[] bytes = name.toBytes();
        for (int i = 0; terminal.outIsScreen() && i < bytes.length; i++) {
            bytes[i] = (bytes[i] >= 0 && bytes[i] < ' ') || bytes[i] == 0x7F ? (byte) '?' : bytes[i];
        }
        terminal.out().write(bytes, 0, bytes.length);
    }

    /** Without {@code --json}, prints a path on a line, byte by byte. */
    public void line(MetroonPath path) {
        line("", Octets.ofEncoded(path.encoded()), "");
    }
}
