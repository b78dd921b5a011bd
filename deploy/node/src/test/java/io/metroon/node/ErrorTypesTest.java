package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.testing.LiveFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages are for people, and systems translate them: code must distinguish errors by type or code. */
@Tag("full")
class ErrorTypesTest {
    private static final Path CHECKOUT = Path.of("../..");
    private static final Pattern DISTINGUISHED_BY_MESSAGE = Pattern.compile(
            "get(Localized)?Message\\(\\)\\)?\\s*\\.(contains|startsWith|endsWith|equals|matches|indexOf|to(Lower|Upper)Case)\\(");

    @Test
    void noProductionCode_distinguishesErrorsByMessage() throws IOException {
        List<String> found = new ArrayList<>();
        int read = 0;
        for (Path file : LiveFiles.below(CHECKOUT)) {
            if (isProductionCode(file)) {
                Matcher match = DISTINGUISHED_BY_MESSAGE.matcher(Files.readString(file));
                read++;
                if (match.find()) {
                    found.add(file + ": " + match.group());
                }
            }
        }
        assertThat(read).isGreaterThan(100);
        assertThat(found).isEmpty();
    }

    private static boolean isProductionCode(Path file) {
        String name = file.toString();
        // The upgrade tests unpack earlier releases below target.
        return name.endsWith(".java") && name.contains("/src/main/") && !name.contains("/target/");
    }
}
