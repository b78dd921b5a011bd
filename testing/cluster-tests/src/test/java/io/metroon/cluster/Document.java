package io.metroon.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a document: its blocks marked {@code sh}, in order. A block marked {@code text} shows the output of
 * the previous block. A comment in the line before a block, {@code <!-- not run: why -->}, excludes it.
 *
 * @param file the document
 * @param blocks its commands
 */
record Document(Path file, List<Block> blocks) {
    private static final Pattern FENCE = Pattern.compile("```(\\w*)");
    private static final Pattern MARK = Pattern.compile("<!-- not run: (.+) -->");

    /**
     * Commands for one shell.
     *
     * @param line of the document where they begin
     * @param commands its text
     * @param prints their output in the document; absent if the document shows none
     * @param when they are run
     * @param why not always
     */
    record Block(int line, String commands, @Nullable String prints, When when, String why) {
        Block printing(String text) {
            return new Block(line, commands, text, when, why);
        }
    }

    /** When a block is run. */
    enum When {
        ALWAYS,
        NEVER
    }

    static Document read(Path file) throws IOException {
        return new Document(file, blocks(Files.readAllLines(file)));
    }

    /** The blocks in a language between a heading of a page and the next heading, for tests that run them elsewhere. */
    static List<String> section(String page, String heading, String language) throws IOException {
        Matcher section = Pattern.compile("(?ms)^#+ " + Pattern.quote(heading) + "$(.*?)(^##|\\z)")
                .matcher(Files.readString(DocumentsTest.CHECKOUT.resolve(page)));
        if (!section.find()) {
            throw new IOException(page + " has no section " + heading);
        }
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(section.group(1))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private static List<Block> blocks(List<String> lines) {
        List<Block> blocks = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            Matcher fence = FENCE.matcher(lines.get(i));
            if (fence.matches()) {
                int end = i + 1 + lines.subList(i + 1, lines.size()).indexOf("```");
                String body = String.join("\n", lines.subList(i + 1, end)) + "\n";
                if (fence.group(1).equals("sh")) {
                    blocks.add(block(i + 1, body, i == 0 ? "" : lines.get(i - 1)));
                } else if (fence.group(1).equals("text") && !blocks.isEmpty()) {
                    blocks.add(blocks.remove(blocks.size() - 1).printing(body));
                }
                i = end;
            }
        }
        return blocks;
    }

    private static Block block(int line, String commands, String before) {
        Matcher mark = MARK.matcher(before);
        if (!mark.matches()) {
            return new Block(line, commands, null, When.ALWAYS, "");
        }
        return new Block(line, commands, null, When.NEVER, mark.group(1));
    }

    @Override
    public String toString() {
        return file.toString();
    }

    /** The position of a block. */
    String place(Block block) {
        return file + ":" + block.line();
    }
}
