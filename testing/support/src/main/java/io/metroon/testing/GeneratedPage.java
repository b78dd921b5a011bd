package io.metroon.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assertions;

/**
 * A page of the documentation whose end is generated from the code. People write everything up to the comment that says so. With
 * {@code -Ddocs.rewrite} a test writes the rest instead of comparing it.
 */
public final class GeneratedPage {
    private static final Pattern MARK = Pattern.compile("(?m)^<!-- The rest of this page is generated .*-->\n");

    private GeneratedPage() {}

    /**
     * Fails unless a page ends with a text. The message has the command that regenerates the page.
     *
     * @param module the directory of the test's module, from the root of the checkout
     */
    public static void requireCurrent(Path page, String generated, String module, Class<?> test) throws IOException {
        String written = Files.readString(page);
        Matcher mark = MARK.matcher(written);
        Assertions.assertTrue(mark.find(), page + " lacks the comment after which it is generated");
        String expected = written.substring(0, mark.end()) + generated;
        if (System.getProperty("docs.rewrite") != null) {
            Files.writeString(page, expected);
        } else {
            Assertions.assertIterableEquals(
                    expected.lines().toList(),
                    written.lines().toList(),
                    page.getFileName() + " differs from the code. To regenerate it, run: mvn -pl " + module
                            + " -am test -Dtest=" + test.getSimpleName()
                            + " -Dsurefire.failIfNoSpecifiedTests=false -Ddocs.rewrite");
        }
    }

    /** One line of a Markdown table. */
    public static String row(String... cells) {
        List<String> escaped =
                List.of(cells).stream().map(cell -> cell.replace("|", "\\|")).toList();
        return "| " + String.join(" | ", escaped) + " |\n";
    }
}
