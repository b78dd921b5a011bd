package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every test is in the gate or in one slice of {@code .ci/parts}, and every slice gets its turn. */
@Tag("full")
class PartsTest {
    private static final String PARTS =
            DocumentsTest.CHECKOUT.resolve(".ci/parts").toString();

    @AutoClose
    private final Program tree = new Program("parts");

    @BeforeEach
    void requirePrograms() {
        Program.require("python3", "git");
    }

    private void write(String name, String... lines) throws IOException {
        Path file = tree.work().resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, String.join("\n", lines) + "\n");
    }

    private void writeTest(String... tagsOfItsMethod) throws IOException {
        write(
                "module/src/test/java/NewTest.java",
                "class NewTest {",
                "@Test",
                String.join("\n", tagsOfItsMethod),
                "void works() {}",
                "}");
    }

    private String refusal(String words) throws Exception {
        return tree.run(1, "sh", "-c", "! \"$0\" " + words, PARTS);
    }

    private String commitAndPick() throws Exception {
        String commit = "git add . && git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m a";
        return tree.run(1, "sh", "-c", commit + " && \"$0\" pick", PARTS).strip();
    }

    @Test
    void everyTestOfTheCheckout_isInOnePart() throws Exception {
        assertThat(tree.run(1, "env", "-C", DocumentsTest.CHECKOUT.toString(), PARTS, "check"))
                .isEmpty();
    }

    @Test
    void aTestInNoPartOrInTwo_isRefused() throws Exception {
        writeTest("@Tag(\"full\")", "@Tag(\"nightly\")");
        assertThat(refusal("check")).contains("NewTest.java: \"nightly\" is no slice");

        writeTest("@Tag(\"full\")", "@Tag(\"helm\")", "@Tag(\"docker\")");
        assertThat(refusal("check")).contains("several slices: docker, helm");

        writeTest("@Tag(\"helm\")");
        assertThat(refusal("check")).contains("lacks the tag \"full\"");
    }

    @Test
    void aClassThatMavenLeftOut_failsItsPart() throws Exception {
        writeTest();
        assertThat(refusal("ran gate 0")).contains("NewTest.java is in the part gate, but has not run");

        String report = "module/target/surefire-reports/TEST-io.metroon.NewTest.xml";
        write(report, "<testsuite><testcase><skipped/></testcase></testsuite>");
        assertThat(refusal("ran gate 0")).contains("has tested nothing");

        write(report, "<testsuite><testcase/></testsuite>");
        tree.run(1, PARTS, "ran", "gate", "0");
        assertThat(refusal("ran gate 99999999999")).contains("has not run");
    }

    @Test
    void aChangeAsksForItsSlice_andOtherCommitsTakeTurns() throws Exception {
        tree.run(1, "git", "init", "-q");
        write("deploy/release");
        assertThat(commitAndPick()).isEqualTo("tools");
        assertThat(commitAndPick()).isEqualTo("tools");

        Set<String> slices = Set.copyOf(tree.run(1, PARTS, "possible").lines().toList());
        Set<String> picked = new HashSet<>();
        for (int commit = 0; commit < slices.size() + 5; commit++) {
            picked.add(commitAndPick());
        }
        assertThat(picked).isEqualTo(slices);
    }

    @Test
    void withoutTheReleasesInTheHistory_noSliceIsPickedThatNeedsThem() throws Exception {
        tree.run(1, "git", "init", "-q");
        assertThat(tree.run(1, PARTS, "possible").lines())
                .contains("tools")
                .doesNotContain("held-upgrade", "upgrades", "package-upgrades", "systemd");
    }
}
