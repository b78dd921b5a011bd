package io.metroon.node.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of a YAML file as editors save it. What has only one meaning is taken: UTF-16, tabs between words, and
 * anything in a comment. What would be misread is refused by its line.
 */
final class YamlText {
    /** Quoted text, a comment, or a character outside both. Quotes and comments begin only where a word does. */
    private static final Pattern PART = Pattern.compile(
            "(?<![^\\s\\[{,])(?:(?<quoted>\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^']|'')*+')|(?<comment>#.*))|.",
            Pattern.DOTALL);

    private static final Pattern BLANK = Pattern.compile("\\h");
    private static final String TYPOGRAPHIC_QUOTES = "\u201C\u201D\u201E\u2018";

    private YamlText() {}

    static String read(Path file) throws IOException, ConfigException {
        if (Files.isDirectory(file)) {
            throw refused(file, 0, "it is a directory");
        }
        byte[] bytes = Files.readAllBytes(file);
        boolean wide = bytes.length > 1 && ((bytes[0] == -1 && bytes[1] == -2) || (bytes[0] == -2 && bytes[1] == -1));
        String text = new String(bytes, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
        StringBuilder plain = new StringBuilder();
        int number = 0;
        for (String line : text.replaceFirst("^\uFEFF", "")
                .replaceFirst("\u001A\\s*$", "")
                .lines()
                .toList()) {
            plain.append(line(file, ++number, line)).append('\n');
        }
        return plain.toString();
    }

    private static String line(Path file, int number, String line) throws ConfigException {
        StringBuilder kept = new StringBuilder();
        Matcher blank = BLANK.matcher("");
        for (Matcher part = PART.matcher(line); part.find() && part.group("comment") == null; ) {
            boolean quoted = part.group("quoted") != null;
            if (!quoted && TYPOGRAPHIC_QUOTES.contains(part.group())) {
                throw refused(file, number, part.group() + " is a typographic quotation mark: write \"");
            }
            kept.append(blank.reset(part.group()).matches() ? " " : part.group());
        }
        String words = kept.toString().stripTrailing();
        if (!words.isEmpty() && line.matches(" *\t.*")) {
            throw refused(file, number, "it is indented with a tab, which has no defined width: use spaces");
        }
        if (words.contains("\uFFFD") || words.chars().anyMatch(c -> c != '\t' && Character.isISOControl(c))) {
            throw refused(file, number, "it has bytes that are not text in UTF-8: save the file in that encoding");
        }
        return words;
    }

    private static ConfigException refused(Path file, int line, String reason) {
        return ConfigException.at(file, line, reason, new IllegalArgumentException(reason));
    }
}
