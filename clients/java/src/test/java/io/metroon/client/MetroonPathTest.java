package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Paths keep all bytes of their names. */
class MetroonPathTest {
    @Test
    void allBytesExceptSlashAndNul_surviveEncoding() {
        for (int b = 1; b < 256; b++) {
            if (b != '/' && b != '.') {
                Octets name = Octets.of(new byte[] {(byte) b});
                MetroonPath path = MetroonPath.ROOT.resolve(name);
                assertThat(MetroonPath.ofEncoded(path.encoded()).name()).isEqualTo(name);
                assertThat(MetroonPath.ofBytes(new byte[] {'/', (byte) b, '/', (byte) b}))
                        .isEqualTo(path.resolve(name))
                        .isEqualTo(MetroonPath.ROOT.resolveAll(List.of(name, name)));
            }
        }
    }

    @Test
    void bytesWithAnIllegalName_areNoPath() {
        for (String text : List.of("", "a", "//", "/a/", "/a//b", "/.", "/a/../b", "/a\0b")) {
            assertThatThrownBy(() -> MetroonPath.ofBytes(Octets.of(text).toBytes()), text)
                    .isInstanceOf(RefusedException.class);
        }
    }

    @Test
    void everyShortTextWithoutAnEscape_meansTheSameAsItsEncoding() {
        List<String> texts = new ArrayList<>(List.of(""));
        for (int at = 0; texts.get(at).length() < 6; at++) {
            for (String next : List.of("/", ".", "a", " ")) {
                texts.add(texts.get(at) + next);
            }
        }
        for (String text : texts) {
            assertThat(outcome(MetroonPath::of, text)).as(text).isEqualTo(outcome(MetroonPath::ofEncoded, text));
        }
    }

    private static String outcome(Function<String, MetroonPath> parser, String text) {
        try {
            return parser.apply(text).encoded();
        } catch (RefusedException refused) {
            return refused.toString();
        }
    }

    @Test
    void anAnchor_hasTheDepthOfItsPath() {
        for (String text : List.of("/", "/a", "/a/b%2F/c")) {
            MetroonPath path = MetroonPath.of(text);
            assertThat(path.ofInode(7).anchor())
                    .isEqualTo(new Anchor.Inode(path.names().size(), 7, 0, 0));
        }
    }

    @Test
    void aResolvedPath_isTheSameAsAParsedOne() {
        MetroonPath resolved = MetroonPath.ROOT.resolve("a").resolve("b%");

        assertThat(resolved).isEqualTo(MetroonPath.of("/a/b%")).hasToString("/a/b%");
        assertThat(resolved.encoded()).isEqualTo("/a/b%25");
        assertThat(resolved.hashCode()).isEqualTo(MetroonPath.of("/a/b%").hashCode());
    }

    @Test
    void severalNames_resolveAsOneAfterTheOther() {
        MetroonPath anchored = MetroonPath.of("/top").ofInode(7);

        for (MetroonPath start : List.of(MetroonPath.ROOT, anchored, anchored.through(new Handle(1, 2)))) {
            MetroonPath all = start.resolveAll(List.of(Octets.of("a"), Octets.of("b%")));
            assertThat(all).isEqualTo(start.resolve("a").resolve("b%"));
            assertThat(all.anchor()).isEqualTo(start.resolve("a").resolve("b%").anchor());
            assertThat(start.resolveAll(List.of())).isSameAs(start);
        }
        assertThatThrownBy(() -> anchored.resolveAll(List.of(Octets.of("..")))).isInstanceOf(RefusedException.class);
    }

    @Test
    void percentSignsInText_areLiteral() {
        assertThat(MetroonPath.of("/100%/é").encoded()).isEqualTo("/100%25/%C3%A9");
        assertThat(MetroonPath.of("/100%/é")).hasToString("/100%/é");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "//", "/a//b", "/.", "/a/..", "/a\0b"})
    void malformedText_isRefused(String text) {
        assertThatThrownBy(() -> MetroonPath.of(text))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.code()).isEqualTo("EINVAL"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/%2F", "/%00", "/%2e%2E", "/%", "/%4", "/%zz"})
    void malformedEncoding_isRefused(String text) {
        assertThatThrownBy(() -> MetroonPath.ofEncoded(text)).isInstanceOf(RefusedException.class);
    }

    @Test
    void parentsNamesAndAncestors_followTheSlashes() {
        MetroonPath path = MetroonPath.of("/a/b/");
        assertThat(path.parent()).isEqualTo(MetroonPath.of("/a"));
        assertThat(path.parent().parent()).isEqualTo(MetroonPath.ROOT);
        assertThat(MetroonPath.ROOT.parent()).isEqualTo(MetroonPath.ROOT);
        assertThat(path.names()).containsExactly(Octets.of("a"), Octets.of("b"));
        assertThat(path.startsWith(MetroonPath.of("/a"))).isTrue();
        assertThat(MetroonPath.of("/ab").startsWith(MetroonPath.of("/a"))).isFalse();
    }

    @Test
    void names_areSortedByUnsignedBytes() {
        assertThat(MetroonPath.of("/a/b")).isLessThan(MetroonPath.of("/a!"));
        assertThat(MetroonPath.ofEncoded("/%7F")).isLessThan(MetroonPath.ofEncoded("/%80"));
    }
}
