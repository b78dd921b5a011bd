package io.metroon.gateway.webhdfs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.Answer;
import io.metroon.gateway.RunningGateway;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Extended attributes over WebHDFS. */
@ExtendWith(VertxExtension.class)
final class WebHdfsXattrTest {
    private static RunningGateway metroon;

    @BeforeAll
    static void start(Vertx vertx) {
        metroon = new RunningGateway(vertx);
    }

    @AfterAll
    static void stop() {
        metroon.close();
    }

    private static Answer get(String path, String query) {
        return metroon.send("GET", "/webhdfs/v1" + path + "?" + query);
    }

    private static Answer set(String path, String name, String value, String flag) {
        return metroon.send(
                "PUT",
                "/webhdfs/v1" + path + "?op=SETXATTR&xattr.name=" + name + "&xattr.value=" + value + "&flag=" + flag);
    }

    private static String value(String path, String query) {
        JsonNode xattrs = get(path, "op=GETXATTRS&" + query).json().path("XAttrs");
        assertThat(xattrs).hasSize(1);
        return xattrs.get(0).path("value").asText();
    }

    private static String thrown(Answer answer) {
        return answer.status() + " "
                + answer.json().at("/RemoteException/exception").asText();
    }

    @Test
    void values_areReadAndWrittenInThreeFormats() {
        metroon.send("PUT", "/v1/fs/codings");

        for (String value : new String[] {"%22hi%22", "0x6869", "0saGk=", "hi"}) {
            assertThat(set("/codings", "user.a", value, "CREATE,REPLACE").status())
                    .isEqualTo(200);
            assertThat(value("/codings", "xattr.name=user.a")).isEqualTo("\"hi\"");
            assertThat(value("/codings", "xattr.name=user.a&encoding=hex")).isEqualTo("0x6869");
            assertThat(value("/codings", "encoding=BASE64")).isEqualTo("0saGk=");
        }
        assertThat(thrown(set("/codings", "user.a", "0xzz", "REPLACE"))).isEqualTo("400 IllegalArgumentException");
    }

    @Test
    void aRetryWithItsKey_isNotRefusedForItsOwnEffect() {
        metroon.send("PUT", "/v1/fs/retried");
        for (String query : new String[] {"SETXATTR&xattr.value=1&flag=CREATE", "REMOVEXATTR"}) {
            String target = "/webhdfs/v1/retried?xattr.name=user.a&op=" + query;
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(metroon.send("PUT", target, "Idempotency-Key", query).status())
                        .isEqualTo(200);
                assertThat(thrown(metroon.send("PUT", target, "Idempotency-Key", "other" + query)))
                        .isEqualTo("403 IOException");
            }
        }
    }

    @Test
    void aRetryOfARefusal_getsTheSameException_afterItsCauseIsGone() {
        metroon.send("PUT", "/v1/fs/refused");
        String removal = "/webhdfs/v1/refused?op=REMOVEXATTR&xattr.name=user.a";
        assertThat(thrown(metroon.send("PUT", removal, "Idempotency-Key", "early")))
                .isEqualTo("403 IOException");

        set("/refused", "user.a", "1", "CREATE");

        assertThat(thrown(metroon.send("PUT", removal, "Idempotency-Key", "early")))
                .isEqualTo("403 IOException");
        assertThat(value("/refused", "xattr.name=user.a")).isEqualTo("\"1\"");
    }

    /** Another client sets an attribute of {@code /busy} right before the next command. */
    private static void interfere(RunningGateway own, String name) {
        Attributes theirs = new Attributes(
                null, null, null, null, null, null, Map.of(name, new Attributes.Setting(new byte[] {'x'})), null);
        own.service.precede(new Command.SetAttributes(FilePath.parse("/busy"), true, false, theirs, Condition.NONE));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SETXATTR&xattr.name=user.a&flag=CREATE,REPLACE | Idempotency-Key | 200",
                "SETXATTR&xattr.name=user.a&flag=REPLACE | X-None | 200",
                "SETXATTR&xattr.name=user.b&flag=CREATE | X-None | 200",
                "SETXATTR&xattr.name=user.theirs&flag=CREATE | X-None | 403",
                "REMOVEXATTR&xattr.name=user.a | X-None | 200",
                "MODIFYACLENTRIES&aclspec=user:ada:r-- | X-None | 200",
                "REMOVEACL | Idempotency-Key | 200"
            })
    void aChangeOfTheEntryAtTheSameMoment_isInTheWayOnlyIfItContradictsTheFlag(
            String operation, String field, int status, Vertx vertx) {
        try (RunningGateway own = new RunningGateway(vertx)) {
            own.service.raiseLevel();
            own.send("PUT", "/v1/fs/busy");
            own.send("PUT", "/webhdfs/v1/busy?op=SETXATTR&xattr.name=user.a&xattr.value=1&flag=CREATE");
            interfere(own, "user.theirs");

            Answer answer = own.send("PUT", "/webhdfs/v1/busy?op=" + operation, field, "k");

            assertThat(answer.status()).as(answer.text()).isEqualTo(status);
            assertThat(own.send("GET", "/webhdfs/v1/busy?op=GETXATTRS&xattr.name=user.theirs")
                            .json()
                            .at("/XAttrs/0/value")
                            .asText())
                    .isEqualTo("\"x\"");
        }
    }

    @Test
    void flags_createAndReplace_areChecked() {
        metroon.send("PUT", "/v1/fs/flags");

        assertThat(thrown(set("/flags", "user.a", "1", "REPLACE"))).isEqualTo("403 IOException");
        assertThat(set("/flags", "user.a", "1", "CREATE").status()).isEqualTo(200);
        assertThat(thrown(set("/flags", "user.a", "2", "CREATE"))).isEqualTo("403 IOException");
        assertThat(set("/flags", "user.a", "2", "replace").status()).isEqualTo(200);
        assertThat(thrown(set("/flags", "user.a", "2", ""))).isEqualTo("400 IllegalArgumentException");
        assertThat(thrown(set("/flags", "a", "2", "CREATE"))).isEqualTo("400 IllegalArgumentException");
        assertThat(thrown(set("/nothing", "user.a", "2", "CREATE"))).isEqualTo("404 FileNotFoundException");
    }

    @Test
    void severalAttributes_areReadByName_listed_andRemoved() {
        metroon.send("PUT", "/v1/fs/several");
        set("/several", "user.a", "1", "CREATE");
        set("/several", "trusted.b", "2", "CREATE");

        assertThat(get("/several", "op=GETXATTRS").json().path("XAttrs")).hasSize(2);
        assertThat(get("/several", "op=GETXATTRS&xattr.name=user.a&xattr.name=trusted.b")
                        .json()
                        .path("XAttrs"))
                .hasSize(2);
        assertThat(thrown(get("/several", "op=GETXATTRS&xattr.name=user.a&xattr.name=user.c")))
                .isEqualTo("403 IOException");
        assertThat(get("/several", "op=LISTXATTRS").text())
                .isEqualTo("{\"XAttrNames\":\"[\\\"trusted.b\\\",\\\"user.a\\\"]\"}");
        String remove = "/webhdfs/v1/several?op=REMOVEXATTR&xattr.name=user.a";
        assertThat(metroon.send("PUT", remove).status()).isEqualTo(200);
        assertThat(thrown(metroon.send("PUT", remove))).isEqualTo("403 IOException");
        assertThat(get("/several", "op=LISTXATTRS").text()).doesNotContain("user.a");
    }

    @Test
    void hiddenAttributes_areNotShown() {
        metroon.send("PUT", "/dav/dead");
        String patch = "<propertyupdate xmlns='DAV:'><set><prop><n xmlns='urn:a'>1</n></prop></set></propertyupdate>";
        metroon.sendBytes("PUT", "/v1/content/dead", new byte[0], "Content-Type", "application/octet-stream");
        metroon.sendBytes("PROPPATCH", "/dav/dead", patch.getBytes(java.nio.charset.StandardCharsets.UTF_8));

        assertThat(get("/dead", "op=LISTXATTRS").text()).isEqualTo("{\"XAttrNames\":\"[]\"}");
        assertThat(get("/dead", "op=GETXATTRS").text()).isEqualTo("{\"XAttrs\":[]}");
    }
}
