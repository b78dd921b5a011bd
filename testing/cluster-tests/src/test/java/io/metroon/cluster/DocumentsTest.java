package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metroon.cluster.Document.Block;
import io.metroon.cluster.Document.When;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the commands of the documents as a reader would: each document from top to bottom in an empty home, each block
 * in its own shell, which must exit with 0 and print what the document shows ({@link Printed}). Only the ports and
 * {@code /tmp} differ, so that nothing outside is changed.
 */
@Tag("full")
@Order(1)
class DocumentsTest {
    static final Path CHECKOUT = Path.of(System.getProperty("metroon.checkout", "../.."))
            .toAbsolutePath()
            .normalize();

    @TempDir
    Path temporary;

    static List<Path> files() throws IOException {
        try (Stream<Path> docs = Files.walk(CHECKOUT.resolve("docs"))) {
            return Stream.concat(Stream.of("README.md", "CONTRIBUTING.md").map(CHECKOUT::resolve), docs.sorted())
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
        }
    }

    static List<Document> documents() throws IOException {
        List<Document> documents = new ArrayList<>();
        for (Path file : files()) {
            Document document = Document.read(file);
            documents.add(new Document(CHECKOUT.relativize(file), document.blocks()));
        }
        return documents;
    }

    static List<Document> pagesForUsers() throws IOException {
        return documentsWithCommands(false);
    }

    static List<Document> pagesForOperators() throws IOException {
        return documentsWithCommands(true);
    }

    private static List<Document> documentsWithCommands(boolean forOperators) throws IOException {
        return documents().stream()
                .filter(document -> document.file().startsWith("docs/operations") == forOperators)
                .filter(document -> document.blocks().stream().anyMatch(block -> block.when() == When.ALWAYS))
                .toList();
    }

    @AfterAll
    static void saysWhatItLeftOut() throws IOException {
        for (Document document : documents()) {
            document.blocks().stream()
                    .filter(block -> block.when() == When.NEVER)
                    .forEach(block -> Report.line("not run: %s: %s", document.place(block), block.why()));
        }
    }

    private static boolean hasCurl() {
        return Stream.of(System.getenv("PATH").split(":", -1))
                .anyMatch(bin -> Files.isExecutable(Path.of(bin, "curl")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("pagesForUsers")
    void commandsForUsers_printWhatTheirPageShows(Document document) throws Exception {
        run(document);
    }

    @Tag("operations")
    @ParameterizedTest(name = "{0}")
    @MethodSource("pagesForOperators")
    void commandsForOperators_printWhatTheirPageShows(Document document) throws Exception {
        run(document);
    }

    private void run(Document document) throws Exception {
        assumeTrue(hasCurl(), "needs curl");
        if (document.file().endsWith("s3.md")) {
            Program.require("aws");
        } else if (document.file().endsWith("encryption.md")) {
            Program.require("age");
        }
        try (ReadersHome home = new ReadersHome(
                temporary.resolve("home-of-" + document.file().toString().replace('/', '-')))) {
            for (Block block : document.blocks()) {
                if (block.when() == When.ALWAYS) {
                    require(document.place(block), block, home.run(block.commands()));
                }
            }
        }
    }

    static void require(String place, Block block, Launcher.Result result) {
        assertThat(result.exit())
                .as("exit code of the commands at %s; they printed%n%s%s", place, result.out(), result.err())
                .isZero();
        String shown = block.prints();
        if (shown != null && !new Printed(shown).matches(result.out())) {
            assertThat(result.out()).as("what the commands at %s print", place).isEqualTo(shown);
        }
    }

    @Test
    void threePoints_matchAnyText_andNothingElseDoes() {
        assertThat(new Printed("a ... c\n...\nend\n").matches("a b c\nx\ny\nend\n"))
                .isTrue();
        assertThat(new Printed("a ... c\n...\nend\n").matches("a b c\nend  \n")).isTrue();
        assertThat(new Printed("a ... c\n").matches("a b d\n")).isFalse();
        assertThat(new Printed("a\n").matches("a\nb\n")).isFalse();
        assertThat(new Printed("a\n...\n").matches("b\n")).isFalse();
    }
}
