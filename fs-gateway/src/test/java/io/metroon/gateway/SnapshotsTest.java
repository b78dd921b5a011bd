package io.metroon.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Snapshots of directories, through all façades. */
@ExtendWith(VertxExtension.class)
final class SnapshotsTest {
    private static RunningGateway metroon;

    @BeforeAll
    static void start(Vertx vertx) {
        metroon = new RunningGateway(vertx);
        metroon.service.raiseLevel();
    }

    @AfterAll
    static void stop() {
        metroon.close();
    }

    private static void write(String path, String content) {
        byte[] bytes = content.getBytes(StandardCharsets.UTF_8);
        assertThat(metroon.sendBytes("PUT", "/v1/content" + path, bytes).status())
                .isIn(200, 201);
    }

    private static void make(String directory) {
        metroon.send("PUT", "/v1/fs" + directory + "?type=directory");
        write(directory + "/f", "before");
    }

    @Test
    void aSnapshot_isReadThroughEveryFacade() {
        make("/read");
        Answer taken = metroon.send("POST", "/v1/snapshots/read?name=a%20b");
        write("/read/f", "after");

        assertThat(taken.status()).isEqualTo(201);
        assertThat(taken.header("location")).isEqualTo("/v1/fs/read/.snapshot/a%20b");
        assertThat(metroon.send("GET", "/v1/content/read/.snapshot/a%20b/f").text())
                .isEqualTo("before");
        assertThat(metroon.send("GET", "/dav/read/.snapshot/a%20b/f").text()).isEqualTo("before");
        assertThat(metroon.send("PROPFIND", "/dav/read/.snapshot/a%20b/", "Depth", "1")
                        .text())
                .contains("/dav/read/.snapshot/a%20b/f");
        assertThat(metroon.send("PROPFIND", "/dav/read/.snapshot/", "Depth", "1")
                        .status())
                .isEqualTo(207);
        assertThat(metroon.send("GET", "/webhdfs/v1/read/.snapshot/a%20b/f?op=OPEN&data=true")
                        .text())
                .isEqualTo("before");
        assertThat(metroon.send("GET", "/v1/fs/read?list").text()).doesNotContain(".snapshot");
    }

    @Test
    void nothingCanBeChangedInASnapshot() {
        make("/fixed");
        metroon.send("POST", "/v1/snapshots/fixed?name=s");
        String file = "/fixed/.snapshot/s/f";

        assertThat(metroon.send("DELETE", "/v1/fs" + file).problem()).isEqualTo("403 EPERM");
        assertThat(metroon.sendBytes("PUT", "/v1/content" + file, new byte[1]).problem())
                .isEqualTo("403 EPERM");
        assertThat(metroon.sendBytes("PUT", "/dav" + file, new byte[1]).status())
                .isEqualTo(403);
        assertThat(metroon.send("DELETE", "/v1/fs/fixed?recursive=true").problem())
                .isEqualTo("409 EBUSY");
    }

    @Test
    void snapshots_areListed_changed_andDeleted() {
        make("/kept");
        JsonNode unnamed = metroon.send("POST", "/v1/snapshots/kept").json();
        assertThat(unnamed.path("name").asText()).matches("s\\d{8}-\\d{6}\\.\\d{3}");
        metroon.sendJson("POST", "/v1/snapshots/kept?name=held", "{\"held\":true}");

        assertThat(metroon.send("POST", "/v1/snapshots/kept?name=held").problem())
                .isEqualTo("409 EEXIST");
        assertThat(metroon.send("DELETE", "/v1/snapshots/kept?name=held").problem())
                .isEqualTo("409 EBUSY");
        Answer changed =
                metroon.sendJson("PATCH", "/v1/snapshots/kept?name=held", "{\"name\":\"free\",\"held\":false}");
        assertThat(changed.json().path("held").asBoolean()).isFalse();
        assertThat(metroon.send("DELETE", "/v1/snapshots/kept?name=free").status())
                .isEqualTo(204);
        JsonNode left = metroon.send("GET", "/v1/snapshots/kept").json().path("snapshots");
        assertThat(left).hasSize(1);
        assertThat(metroon.send("DELETE", "/v1/snapshots/kept").problem()).isEqualTo("400 EINVAL");
    }

    @Test
    void aConditionThatWouldNotBeChecked_stopsARollbackAndADeletion() {
        make("/if");
        metroon.send("POST", "/v1/snapshots/if?name=s");
        String[] stale = {"If-Match", "\"1-1\""};

        assertThat(metroon.sendJson("POST", "/v1/rollback", "{\"path\":\"/if\",\"snapshot\":\"s\"}", stale)
                        .problem())
                .isEqualTo("400 EINVAL");
        assertThat(metroon.send("DELETE", "/v1/snapshots/if?name=s", stale).problem())
                .isEqualTo("400 EINVAL");
    }

    @Test
    void aRollback_isUndoneByAnother() {
        make("/back");
        metroon.send("POST", "/v1/snapshots/back?name=s");
        write("/back/f", "after");

        Answer undone = metroon.sendJson("POST", "/v1/rollback", "{\"path\":\"/back\",\"snapshot\":\"s\"}");
        assertThat(undone.status()).as(undone.text()).isEqualTo(200);
        assertThat(metroon.send("GET", "/v1/content/back/f").text()).isEqualTo("before");
        String kept = undone.json().path("name").asText();
        metroon.sendJson("POST", "/v1/rollback", "{\"path\":\"/back\",\"snapshot\":\"" + kept + "\"}");
        assertThat(metroon.send("GET", "/v1/content/back/f").text()).isEqualTo("after");
    }

    @Test
    void schedules_areListedUntilTheyEnd() {
        make("/regular");
        String target = "/v1/snapshots/regular?schedule=hourly";
        assertThat(metroon.sendJson("PUT", target, "{\"everySeconds\":3600,\"keep\":24}")
                        .status())
                .isEqualTo(204);
        JsonNode schedule = metroon.send("GET", "/v1/snapshots/regular").json().at("/schedules/0");
        assertThat(schedule.path("name").asText() + schedule.path("everySeconds") + schedule.path("keep"))
                .isEqualTo("hourly360024");

        assertThat(metroon.sendJson("PUT", target, "{\"everySeconds\":59,\"keep\":24}")
                        .problem())
                .isEqualTo("400 EINVAL");
        assertThat(metroon.send("DELETE", target).status()).isEqualTo(204);
        assertThat(metroon.send("GET", "/v1/snapshots/regular").json().has("schedules"))
                .isFalse();
        assertThat(metroon.send("DELETE", target).problem()).isEqualTo("404 ENOENT");
    }

    @Test
    void differences_comeInPages() {
        make("/moving");
        metroon.send("POST", "/v1/snapshots/moving?name=s");
        write("/moving/f", "after");
        write("/moving/g", "new");

        List<String> found = new ArrayList<>();
        String target = "/v1/snapshots/moving?from=s&limit=1";
        for (String cursor = ""; cursor != null; ) {
            JsonNode page = metroon.send("GET", target + cursor).json();
            page.path("differences")
                    .forEach(one -> found.add(
                            one.path("kind").asText() + " " + one.path("to").asText()));
            cursor = page.has("cursor") ? "&cursor=" + page.path("cursor").asText() : null;
        }
        assertThat(found).containsExactly("updated /moving/f", "created /moving/g");
    }

    private static Answer hdfs(String method, String directory, String query) {
        return metroon.send(method, "/webhdfs/v1" + directory + "?op=" + query);
    }

    @Test
    void hadoopsClients_findTheirSnapshotOperations() {
        make("/hadoop");
        assertThat(hdfs("PUT", "/hadoop", "ALLOWSNAPSHOT").status()).isEqualTo(200);
        assertThat(hdfs("PUT", "/hadoop", "CREATESNAPSHOT&snapshotname=s1").text())
                .isEqualTo("{\"Path\":\"/hadoop/.snapshot/s1\"}");
        write("/hadoop/f", "after");
        metroon.sendJson("POST", "/v1/rename", "{\"from\":\"/hadoop/f\",\"to\":\"/hadoop/g\"}");
        write("/hadoop/h", "new");

        String diff = hdfs("GET", "/hadoop", "GETSNAPSHOTDIFF&oldsnapshotname=s1&snapshotname=")
                .text();
        assertThat(diff)
                .startsWith("{\"SnapshotDiffReport\":{\"snapshotRoot\":\"/hadoop\",\"fromSnapshot\":\"s1\"")
                .contains("{\"type\":\"RENAME\",\"sourcePath\":\"f\",\"targetPath\":\"g\"}")
                .contains("{\"type\":\"CREATE\",\"sourcePath\":\"h\"}");
        assertThat(hdfs("GET", "/hadoop", "GETSNAPSHOTDIFF&oldsnapshotname=&snapshotname=s1")
                        .text())
                .contains("{\"type\":\"DELETE\",\"sourcePath\":\"h\"}");
        assertThat(hdfs("PUT", "/hadoop", "RENAMESNAPSHOT&oldsnapshotname=s1&snapshotname=s2")
                        .status())
                .isEqualTo(200);
        assertThat(hdfs("GET", "/hadoop", "GETSNAPSHOTLIST").text()).contains("\"fullPath\":\"/hadoop/.snapshot/s2\"");
        assertThat(hdfs("PUT", "/hadoop", "DISALLOWSNAPSHOT").status()).isEqualTo(403);
        assertThat(hdfs("DELETE", "/hadoop", "DELETESNAPSHOT&snapshotname=s2").status())
                .isEqualTo(200);
        assertThat(hdfs("PUT", "/hadoop", "DISALLOWSNAPSHOT").status()).isEqualTo(200);
    }

    @Test
    void aRevision_isReadThroughEveryFacade() {
        make("/then");
        metroon.send("PUT", "/v1/fs/then/sub/deep?type=directory&parents=true");
        String ofSnapshot = metroon.send("POST", "/v1/snapshots/?name=all")
                .json()
                .path("revision")
                .asText();
        String pinned = metroon.send("GET", "/v1/fs/", "Metroon-At", "now").header("metroon-revision");
        metroon.send("DELETE", "/v1/fs/then?recursive=true");
        Map<String, String> reads = Map.of(
                "/v1/fs/then/f",
                "\"size\":6",
                "/v1/fs/then?list",
                "\"sub\"",
                "/v1/content/then/f",
                "before",
                "/v1/locks/then/f",
                "[]",
                "/dav/then/f",
                "before",
                "/webhdfs/v1/then/f?op=OPEN&data=true",
                "before",
                "/webhdfs/v1/then?op=GETCONTENTSUMMARY",
                "\"directoryCount\":3");
        String batch = "{\"operations\":[{\"op\":\"stat\",\"path\":\"/then/f\"}]}";

        for (String revision : List.of(pinned, ofSnapshot)) {
            reads.forEach((target, part) -> {
                Answer answer = metroon.send("GET", target, "Metroon-At", revision);
                assertThat(answer.text()).as(target).contains(part);
                assertThat(answer.header("metroon-revision")).as(target).isEqualTo(revision);
            });
            assertThat(metroon.send("PROPFIND", "/dav/then/", "Depth", "1", "Metroon-At", revision)
                            .text())
                    .contains("/dav/then/f");
            assertThat(metroon.sendJson("POST", "/v1/batch", batch, "Metroon-At", revision)
                            .text())
                    .contains("\"revision\":" + revision, "\"size\":6");
            String cursor = metroon.send("GET", "/v1/fs/then?list&limit=1", "Metroon-At", revision)
                    .json()
                    .path("cursor")
                    .asText();
            assertThat(metroon.send("GET", "/v1/fs/then?list&cursor=" + cursor, "Metroon-At", revision)
                            .text())
                    .contains("\"sub\"");
        }
        assertThat(metroon.send("GET", "/v1/trash", "Metroon-At", pinned).text())
                .contains("items")
                .doesNotContain("/then");
    }

    @Test
    void aRevisionThatCannotBeRead_isRefused_andNeverIgnored() {
        String change = "{\"operations\":[{\"op\":\"create\",\"path\":\"/never\"}]}";

        assertThat(metroon.send("GET", "/v1/fs/", "Metroon-At", "0").problem()).isEqualTo("410 ESTALE");
        assertThat(metroon.send("GET", "/webhdfs/v1/?op=GETFILESTATUS", "Metroon-At", "0")
                        .text())
                .contains("hold revision 0");
        assertThat(metroon.send("PROPFIND", "/dav/", "Depth", "0", "Metroon-At", "0")
                        .status())
                .isEqualTo(410);
        assertThat(List.of(
                        metroon.send("GET", "/v1/fs/", "Metroon-At", "999999"),
                        metroon.send("GET", "/v1/users", "Metroon-At", "now"),
                        metroon.send("PUT", "/v1/fs/never", "Metroon-At", "now"),
                        metroon.sendJson("POST", "/v1/batch", change, "Metroon-At", "now")))
                .extracting(Answer::problem)
                .containsOnly("400 EINVAL");
    }

    @Test
    void aLockedSnapshot_isRemovedThroughNoFacade() {
        make("/locked");
        String target = "/v1/snapshots/locked?name=s";
        String hdfs = "/webhdfs/v1/locked?op=";
        assertThat(metroon.sendJson("POST", target, "{\"lockSeconds\":3600}").text())
                .contains("lockedUntil");

        assertThat(List.of(
                        metroon.send("DELETE", target),
                        metroon.sendJson("PATCH", target, "{\"name\":\"t\"}"),
                        metroon.send("DELETE", hdfs + "DELETESNAPSHOT&snapshotname=s"),
                        metroon.send("PUT", hdfs + "RENAMESNAPSHOT&oldsnapshotname=s&snapshotname=t")))
                .allMatch(answer -> answer.status() == 403 && answer.text().contains("is locked until"));
        assertThat(List.of(
                        "/dav/locked/.snapshot/s/",
                        "/v1/fs/locked/.snapshot/s?recursive=true",
                        "/v1/fs/locked?recursive=true",
                        hdfs + "DELETE&recursive=true"))
                .allMatch(other -> metroon.send("DELETE", other).status() / 100 == 4);
        assertThat(List.of("0", "null", "-1", "1.5", "\"14d\"", "9007199254740991"))
                .allMatch(time -> metroon.sendJson("PATCH", target, "{\"lockSeconds\":" + time + "}")
                                .status()
                        == 400);
        assertThat(metroon.send("GET", "/v1/content/locked/.snapshot/s/f").text())
                .isEqualTo("before");
    }
}
