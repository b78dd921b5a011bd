package io.metroon.node.config;

import static io.metroon.testing.GeneratedPage.row;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.metroon.testing.GeneratedPage;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates the tables of {@code docs/settings.md} from the Javadoc of the records that {@code node.yaml} is read into. The description of each
 * component ends with {@code Default: VALUE.} unless the setting is required. To regenerate the page, run this test with
 * {@code -Ddocs.rewrite}.
 */
class SettingsDocumentTest {
    private static final Path PAGE = Path.of("../../docs/settings.md");
    private static final Path SOURCES = Path.of("src/main/java/io/metroon/node/config");
    private static final Pattern LITERAL = Pattern.compile("`([^`]+)`");

    /** A setting, or a section of settings. {@code byDefault} is empty if the Javadoc has none. */
    private record Key(String name, RecordComponent component, String meaning, String byDefault) {
        boolean isSection() {
            return component.getType().isRecord();
        }

        boolean isRequired() {
            JsonProperty property = component.getAccessor().getAnnotation(JsonProperty.class);
            return property != null && property.required();
        }
    }

    /** The settings of a section, and then each section in it with its keys. */
    private static List<Key> keys(String prefix, Class<?> section) throws IOException {
        String javadoc = javadoc(section);
        List<Key> settings = new ArrayList<>();
        List<Key> below = new ArrayList<>();
        for (RecordComponent component : section.getRecordComponents()) {
            Matcher param = Pattern.compile(
                            "@param " + component.getName() + " (.+?)\\.(?: Default: (.+?)\\.)? ?(?=@param|$)")
                    .matcher(javadoc);
            assertThat(param.find()).as("@param of %s", component).isTrue();
            Key key = new Key(
                    prefix + component.getName(),
                    component,
                    param.group(1),
                    Objects.requireNonNullElse(param.group(2), ""));
            if (key.isSection()) {
                below.add(key);
                below.addAll(keys(key.name() + ".", component.getType()));
            } else {
                settings.add(key);
            }
        }
        settings.addAll(below);
        return settings;
    }

    /** The comment of a record as one line of Markdown. */
    private static String javadoc(Class<?> record) throws IOException {
        String source = Files.readString(SOURCES.resolve(record.getNestHost().getSimpleName() + ".java"));
        int declaration = source.indexOf("record " + record.getSimpleName() + "(");
        int start = source.lastIndexOf("/**", declaration);
        return source.substring(start, source.indexOf("*/", start))
                .replaceAll("\\s*\n\\s*\\*?\\s*", " ")
                .replaceAll("\\{@code ([^}]+)}", "`$1`");
    }

    @Test
    void thePage_describesEverySetting() throws IOException {
        String heading = "\n| Key | Default | Meaning |\n|---|---|---|\n";
        StringBuilder page = new StringBuilder(heading);
        List<String> described = new ArrayList<>();
        for (Key key : keys("", NodeConfig.class)) {
            if (key.isSection()) {
                page.append("\n### `%s`\n\n".formatted(key.name()))
                        .append(Character.toUpperCase(key.meaning().charAt(0)))
                        .append(key.meaning().substring(1))
                        .append(key.byDefault().isEmpty() ? ".\n" : ". Default: " + key.byDefault() + ".\n")
                        .append(heading);
            } else {
                assertThat(key.byDefault().isEmpty())
                        .as("%s has no default if and only if it is required", key.name())
                        .isEqualTo(key.isRequired());
                page.append(
                        row("`" + key.name() + "`", key.isRequired() ? "required" : key.byDefault(), key.meaning()));
                described.add(key.name());
            }
        }
        assertThat(described)
                .containsExactlyInAnyOrderElementsOf(
                        Setting.ALL.stream().map(Setting::name).toList());
        GeneratedPage.requireCurrent(PAGE, page.toString(), "deploy/node", getClass());
    }

    @Test
    void settingADocumentedDefault_changesNothing(@TempDir Path temporary) throws Exception {
        Path file = Files.writeString(temporary.resolve("node.yaml"), """
                node: 1
                data: data
                members: [{node: 1, http: 127.0.0.1:8420, peer: 127.0.0.1:8520}]
                archive: {location: /archive}
                http: {identityProvider: {issuer: "https://id.example.org", audience: metroon}}
                """);
        List<Object> defaults = inEffect(NodeConfigFile.read(file));
        List<Key> literals = keys("", NodeConfig.class).stream()
                .filter(key -> LITERAL.matcher(key.byDefault()).matches())
                .toList();
        assertThat(literals).isNotEmpty();
        for (Key key : literals) {
            Map<String, String> option = Map.of(key.name(), key.byDefault().replace("`", ""));
            assertThat(inEffect(NodeSettings.read(file, option, Map.of()).config()))
                    .as("with %s", option)
                    .isEqualTo(defaults);
        }
    }

    /** The values that a node uses, whether they were given or not. */
    private static List<Object> inEffect(NodeConfig config) {
        IdentitySettings identity = Objects.requireNonNull(config.http().identityProvider());
        return Arrays.asList(
                config.diskHeadroomBytes(),
                config.insecureAllowAnyone(),
                config.content(),
                config.archive(),
                config.http().bounds(),
                config.http().connectionBound(),
                identity.userClaim(),
                identity.skewSeconds(),
                Objects.equals(identity.addUsers(), true),
                Objects.equals(identity.clearAbsentGroups(), true));
    }
}
