package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the links of the documentation, that it describes only the present, and that its figures agree. */
class PagesTest {
    private static final Path CHECKOUT = Path.of("../..");
    private static final Pattern LINK = Pattern.compile("]\\(([^):#]*)(?:#([^)]+))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

    /** Words of a work log: goals, untried ideas, and where a profiler found the time to go. */
    private static final Pattern DIARY =
            Pattern.compile("(?i)\\b(goals?|ideas?|profiler|could\\s+(help|save)|spends?\\s+\\d+\\s%)(?!\\w)");

    private static final Pattern COMMIT =
            Pattern.compile("(?<=`|commit )(?=\\d*[a-f])(?=[a-f]*\\d)[0-9a-f]{7,12}(?![\\w-])");

    /** Their subject is releases and upgrades, so they name commits. */
    private static final Pattern ABOUT_RELEASES =
            Pattern.compile("(CHANGELOG|releasing|upgrade|feature-levels|testing/processes)\\.md$");

    private static List<Path> pages() throws IOException {
        try (Stream<Path> top = Files.list(CHECKOUT);
                Stream<Path> docs = Files.walk(CHECKOUT.resolve("docs"))) {
            return Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
        }
    }

    private static List<String> occurrences(Pattern pattern, Predicate<Path> isExempt) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path page : pages().stream().filter(isExempt.negate()).toList()) {
            pattern.matcher(Files.readString(page))
                    .results()
                    .forEach(match -> found.add(CHECKOUT.relativize(page) + ": " + match.group()));
        }
        return found;
    }

    private static String withoutCodeBlocks(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?ms)^```.*?^```$", "");
    }

    /** The anchors that GitHub gives to the headings of a page. */
    private static List<String> anchors(Path page) throws IOException {
        return HEADING.matcher(withoutCodeBlocks(page))
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    /** The cells of each row of the tables in a text, without the headings. */
    private static List<List<String>> rows(String text) {
        return text.replaceAll("(?m)^\\|.*\n\\|---.*\n", "")
                .lines()
                .filter(line -> line.startsWith("|"))
                .map(line -> Stream.of(line.substring(1, line.length() - 1).split("\\|", -1))
                        .map(String::strip)
                        .toList())
                .toList();
    }

    @Test
    void everyLink_leadsToAFile_andToAHeadingInIt() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages()) {
            for (Matcher link = LINK.matcher(withoutCodeBlocks(page)); link.find(); ) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!Files.exists(target)
                        || (link.group(2) != null && !anchors(target).contains(link.group(2)))) {
                    broken.add(CHECKOUT.relativize(page) + ": " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void noPageButADecision_speaksOfGoalsProfilesOrIdeas() throws IOException {
        assertThat(occurrences(DIARY, page -> page.startsWith(CHECKOUT.resolve("docs/adr"))))
                .isEmpty();
    }

    @Test
    void onlyPagesAboutReleases_nameCommits() throws IOException {
        assertThat(occurrences(
                        COMMIT, page -> ABOUT_RELEASES.matcher(page.toString()).find()))
                .isEmpty();
    }

    @Test
    void onlyThePerformancePage_showsRunsOfTheBenchmarkScripts() throws IOException {
        Pattern run = Pattern.compile("\\b(peers|scale|mounts|content)\\.sh --");
        assertThat(occurrences(run, page -> page.endsWith("performance.md"))).isEmpty();
    }

    @Test
    void theRatiosOfTheReadme_areThoseOfThePerformancePage() throws IOException {
        String page = Files.readString(CHECKOUT.resolve("docs/performance.md"));
        // A row is the measure, Metroon's own figure if the table has it, and the ratios to three peers.
        // The README leaves out their ranges.
        Map<String, List<String>> measured = rows(page.replaceAll(" \\([0-9.]+ to [0-9.]+\\)", "")).stream()
                .filter(row -> row.size() == 5)
                .collect(Collectors.toMap(row -> row.get(0), row -> row.subList(2, 5)));
        assertThat(rows(Files.readString(CHECKOUT.resolve("README.md"))))
                .filteredOn(row -> row.size() == 4 && row.get(1).matches("[0-9.]+"))
                .isNotEmpty()
                .allSatisfy(row -> assertThat(measured).containsEntry(row.get(0), row.subList(1, 4)));
    }

    @Test
    void theFiguresOfTheReadmeForMountAndS3_areThoseOfThePerformancePage() throws IOException {
        List<List<String>> measured = rows(Files.readString(CHECKOUT.resolve("docs/performance.md")));
        Pattern number = Pattern.compile("\\d[\\d.,]*");
        assertThat(rows(Files.readString(CHECKOUT.resolve("README.md"))))
                .filteredOn(row -> row.size() == 3)
                .isNotEmpty()
                .allSatisfy(row -> {
                    List<String> cells = new ArrayList<>(List.of(row.get(0).replaceFirst("^\\w+: ", "")));
                    number.matcher(row.get(1) + " " + row.get(2)).results().forEach(match -> cells.add(match.group()));
                    assertThat(measured).as("a row with %s", cells).anyMatch(source -> source.containsAll(cells));
                });
    }
}
