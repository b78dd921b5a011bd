package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.metroon.testing.Effort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Many clients send the largest legal form of each route at once, to a node with the heap that {@code up} sets. The node may answer 503,
 * but it lives, and serves each form when it is sent alone.
 */
@Tag("full")
@Isolated
class LargestRequestsTest {
    private static final int CLIENTS = 24;
    /** Each of these answers has many megabytes, and takes the node up to a second. */
    private static final Set<String> LONGEST = Set.of("/v1/backup?content=false", "/dav/many", "/dav/written");

    private static final int ENTRIES = 150;
    private static final String JSON = "application/json";
    private static final String BYTES = "application/octet-stream";
    private static final String XML = "application/xml";
    private static final String CONTENT = base64(65_536);
    private static final String LARGE = "{'xattrs':{'user.a':'" + base64(65_000) + "'},'layout':'" + CONTENT + "'}";
    private static final String MANY = "{'xattrs':{" + joined(6_000, i -> "'user." + i + "':''") + "}}";
    private static final String DEEP = "/d".repeat(1_000);

    /** Fills a body up to its limit. */
    private static final String PADDING = " ".repeat((8 << 20) - 70_000);

    private static final String GROUPS = "'groups':[" + joined(256, i -> "'" + (100 + i) + "g".repeat(252) + "'") + "]";
    private static final String TOKEN = "{'path':'" + DEEP + "','label':'" + "l".repeat(255) + "'}";
    private static final String PASSWORD = "p".repeat(1_024);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private String url = "";
    private boolean hasUsers;
    private Instant beforeOverwrites = Instant.EPOCH;

    /** A request, which may be refused with a status of its own. In its body ' stands for a quote. */
    private record Form(String method, String path, String type, String body, int refusal, String... headers) {
        Form(String method, String path) {
            this(method, path, "", "", 0);
        }

        Form(String method, String path, String json) {
            this(method, path, JSON, json, 0);
        }

        @Override
        public String toString() {
            return method + " " + path.substring(0, Math.min(60, path.length())) + " "
                    + body.substring(0, Math.min(60, body.length()));
        }
    }

    private List<Form> forms() {
        String write = "{'op':'write','path':'/written/%','content':'" + CONTENT + "'}";
        String names = joined(200, i -> "<x:p" + i + "n".repeat(900) + "/>").replace(",", "");
        return List.of(
                batch(100, "{'op':'read','path':'/large/%'}"),
                batch(1_000, "{'op':'stat','path':'/large/1'}"),
                new Form(
                        "POST",
                        "/v1/batch",
                        JSON,
                        operations(1_000, "{'op':'stat','path':'/large/1'}"),
                        0,
                        "Accept",
                        "application/x-protobuf"),
                batch(25, "{'op':'list','path':'/large','limit':400}"),
                batch(1_000, "{'op':'stat','path':'/many/1'}"),
                batch(90, write),
                batch(1_000, "{'op':'patch','path':'/large/1','attributes':{'mode':'0644'}}"),
                batch(1_000, "{'op':'stat','path':'" + DEEP + "'}"),
                batch(90, "{'op':'patch','path':'/many/1','attributes':" + MANY + "}"),
                new Form(
                        "POST",
                        "/v1/transactions",
                        JSON,
                        operations(1_000, "{'op':'rename','from':'" + DEEP + "/%','to':'" + DEEP + "/to%'}")
                                .replace("operations", "do"),
                        404),
                new Form("POST", "/v1/batch", JSON, operations(2_500_000, "{}"), 413),
                new Form("POST", "/v1/transactions", operations(90, write).replace("operations", "do")),
                new Form("GET", "/v1/fs/large?list&limit=10000"),
                new Form("GET", "/v1/fs/many?list&limit=10000"),
                new Form("GET", "/v1/fs" + DEEP),
                new Form("PUT", "/v1/fs/large/2?exists=ok", LARGE),
                new Form("PATCH", "/v1/fs/many/2", MANY),
                new Form("DELETE", "/v1/fs" + DEEP + "/none", "", "", 404),
                new Form("GET", "/v1/content/large/1"),
                new Form("PUT", "/v1/content/chunks", BYTES, "x".repeat(9 << 20), 0),
                new Form("GET", "/v1/content/chunks"),
                new Form("PATCH", "/v1/content/chunks?offset=1", BYTES, "y".repeat(9 << 20), 0),
                batch(90, "{'op':'writeAt','path':'/chunks','offset':1%00000,'content':'" + CONTENT + "'}"),
                new Form("GET", "/v1/content/chunks?stat&length=16777216"),
                new Form("GET", "/v1/content/chunks?ranges"),
                batch(100, "{'op':'read','path':'/chunks','offset':1%000,'length':65536}"),
                batch(6, "{'op':'ranges','path':'/chunks','offset':1000000}"),
                new Form("POST", "/v1/link", JSON, "{'from':'/large/5','to':'" + DEEP + "/link'}", 409),
                padded("POST", "/v1/leases", "{'label':'" + "l".repeat(255) + "'}", 0),
                new Form("GET", "/v1/leases"),
                new Form("POST", "/v1/leases/" + "9".repeat(15), "", "", 410),
                new Form("GET", "/v1/usage"),
                new Form("GET", "/v1/usage/?list"),
                new Form("GET", "/v1/usage" + DEEP),
                new Form("GET", "/v1/find/?limit=10000"),
                new Form("GET", "/v1/find/large?limit=10000"),
                new Form("GET", "/v1/quota" + DEEP),
                new Form("GET", "/v1/quotas"),
                new Form("GET", "/v1/owners/users"),
                new Form("GET", "/v1/owners/groups"),
                new Form("GET", "/v1/owners/users/" + "u".repeat(255)),
                new Form("GET", "/v1/owners/groups/" + "g".repeat(255)),
                new Form("POST", "/v1/rename", "{'from':'/large/3','to':'/large/4','mode':'exchange'}"),
                new Form(
                        "POST",
                        "/v1/locks/locked",
                        JSON,
                        "{'exclusive':false,'owner':'" + "o".repeat(1_000) + "'}",
                        423),
                new Form("GET", "/v1/locks/"),
                new Form("POST", "/v1/snapshots/large?name=again", "", "", 409),
                new Form("GET", "/v1/snapshots/large?from=empty"),
                new Form("POST", "/v1/restore", JSON, "{'from':'/large/.snapshot/again','to':'/restored'}", 409),
                new Form("POST", "/v1/rollback", JSON, "{'path':'/large','snapshot':'again'}", 409),
                new Form("POST", "/v1/undelete", JSON, "{'path':'" + DEEP + "/none'}", 404),
                new Form("GET", "/v1/trash"),
                new Form("GET", "/v1/versioning/kept" + DEEP),
                padded("PATCH", "/v1/versioning/kept", "{'keepCount':1000}", 0),
                new Form("GET", "/v1/versions/kept"),
                new Form("POST", "/v1/versions/kept?at=" + beforeOverwrites),
                new Form("DELETE", "/v1/versions/kept?before=2200-01-01T00:00:00Z"),
                new Form("GET", "/v1/watch/?live=false&after=0"),
                new Form("GET", "/v1/backup?content=false"),
                new Form("PROPFIND", "/dav/large", "", "", 0, "Depth", "1"),
                new Form("PROPFIND", "/dav/many", "", "", 0, "Depth", "infinity"),
                new Form(
                        "PROPFIND",
                        "/dav/written",
                        XML,
                        "<propfind xmlns='DAV:' xmlns:x='x'><prop>" + names + "</prop></propfind>",
                        0,
                        "Depth",
                        "1"),
                new Form("GET", "/dav/large/"),
                new Form("GET", "/webhdfs/v1/large?op=LISTSTATUS"),
                new Form("GET", "/webhdfs/v1/many?op=LISTSTATUS_BATCH"),
                new Form("GET", "/webhdfs/v1/large?op=GETCONTENTSUMMARY"),
                new Form("GET", "/v1", "", "", 0, "Cookie", "c".repeat(32_000)),
                new Form("GET", "/health/live"),
                new Form("GET", "/health/ready"),
                new Form("GET", "/metrics"),
                new Form("GET", "/openapi.yaml"),
                new Form("GET", "/metroon.proto"),
                new Form("GET", "/v1/space"),
                padded("POST", "/v1/space/move", "{'to':'" + "x".repeat(1_000) + "'}", 400),
                padded("POST", "/v1/space/sweep", "{'part':255}", 0),
                new Form("POST", "/v1/space/take-over"),
                new Form("POST", "/v1/space/rotate-key", "", "", 400),
                new Form("GET", "/v1/space/check"),
                new Form("GET", "/v1/cluster/loss?node=1"),
                new Form("GET", "/v1/cluster"),
                padded(
                        "POST",
                        "/v1/cluster/members",
                        "{'node':1,'store':'" + "1".repeat(32) + "','peer':'127.0.0.1:1','http':'127.0.0.1:2'}",
                        409),
                padded("PATCH", "/v1/cluster/members/1", "{'priority':1}", 0),
                padded("POST", "/v1/cluster/quorums", "{'phase1':1,'phase2':1}", 0),
                padded("POST", "/v1/cluster/leader", "{'node':1}", 0),
                padded("POST", "/v1/cluster/engine", "{'engine':'paxos'}", 0),
                padded("POST", "/v1/cluster/cut", "{'seconds':1}", 0));
    }

    /** Those that need a cluster with users. */
    private static List<Form> formsWithUsers() {
        return List.of(
                new Form("GET", "/v1/users"),
                padded("POST", "/v1/users", "{'name':'u0','password':null," + GROUPS + "}", 409),
                padded("PATCH", "/v1/users/u1", "{'password':'" + PASSWORD + "'," + GROUPS + "}", 0),
                new Form(
                        "PATCH",
                        "/v1/users/u1",
                        JSON,
                        "{'password':'" + PASSWORD + "','groups':[" + joined(250_000, i -> "'g'") + "]}",
                        400),
                new Form("GET", "/v1/me"),
                new Form("GET", "/v1/tokens"),
                new Form("GET", "/v1/s3/public", "", "", 400),
                new Form("POST", "/v1/s3/keys", "application/json", "{}", 400),
                new Form("DELETE", "/v1/s3/keys/" + "9".repeat(18), "", "", 404),
                padded("POST", "/v1/tokens", TOKEN, 0),
                new Form("DELETE", "/v1/tokens/" + "9".repeat(18), "", "", 404),
                new Form("GET", "/v1/audit" + DEEP));
    }

    private static Form padded(String method, String path, String json, int refusal) {
        return new Form(method, path, JSON, json + PADDING, refusal);
    }

    /** In the gate, so that the commit that adds a route fails. */
    @Test
    void everyRoute_hasAForm() throws IOException {
        Set<String> missing = new TreeSet<>();
        Matcher routes = Pattern.compile("(?m)^  (/\\S*):$")
                .matcher(Files.readString(DocumentsTest.CHECKOUT.resolve("docs/openapi.yaml")));
        List<Form> forms = new ArrayList<>(forms());
        forms.addAll(formsWithUsers());
        while (routes.find()) {
            String route = routes.group(1);
            String paths = route.replace("/{path}", "(/.*)?").replaceAll("\\{\\w+}", "[^/]+") + "(\\?.*)?";
            if (forms.stream().noneMatch(form -> form.path().matches(paths))) {
                missing.add(route);
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    @Tag("limits")
    void aNodeWith256MiB_answersOrRefuses_andLives() throws Exception {
        try (TestCluster cluster = TestCluster.startOptimized(1, 256)) {
            url = cluster.url(1);
            fill();
            addVersions();
            forms().forEach(form -> sendFromAllClients(cluster, form));
            withClientsThatReadNothing(cluster);
            withHeadsThatWait(cluster, "");
            withHeadsThatWait(cluster, "GET /v1/watch/small HTTP/1.1\r\nHost: localhost\r\n\r\n");
            requireServed(forms().get(1));
            addUsers();
            formsWithUsers().forEach(form -> sendFromAllClients(cluster, form));
        }
    }

    private void sendFromAllClients(TestCluster cluster, Form form) {
        Map<Integer, Long> statuses = new TreeMap<>();
        HttpRequest request = request(form, 4);
        IntStream.range(0, LONGEST.contains(form.path()) ? Effort.of(8, CLIENTS) : CLIENTS)
                .mapToObj(client -> send(request))
                .toList()
                .forEach(sent -> statuses.merge(sent.join(), 1L, Long::sum));
        assertThat(cluster.isRunning(1))
                .as("the node after %s: %s", form, statuses)
                .isTrue();
        // A timeout and a stream that ends early are the node's right too. WebHDFS says "try again" with 403.
        int busy = form.path().startsWith("/webhdfs/") ? 403 : 503;
        assertThat(statuses.keySet())
                .as("%s", form)
                .allMatch(status ->
                        isServed(form, status) || List.of(0, busy, 503, 504).contains(status));
        if (statuses.keySet().stream().noneMatch(status -> isServed(form, status))) {
            requireServed(form);
        }
    }

    /** Each head has as many fields as fit, and is incomplete, or complete and behind a request that doesn't end. */
    private void withHeadsThatWait(TestCluster cluster, String before) throws IOException {
        String head = before + "GET /v1 HTTP/1.1\r\n" + "a:\r\n".repeat(16_000) + (before.isEmpty() ? "" : "\r\n");
        List<Socket> waiting = new ArrayList<>();
        try {
            for (int client = 0; client < 400; client++) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.port());
                waiting.add(socket);
                untilReset(() -> socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII)));
            }
            // Sooner than an idle connection ends. Which few stay open depends on the order in which the node reads.
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .pollInSameThread()
                    .until(() -> waiting.stream()
                                    .filter(LargestRequestsTest::hasEnded)
                                    .count()
                            > waiting.size() / 2);
            requireServed(new Form("GET", "/v1"));
            assertThat(cluster.isRunning(1)).isTrue();
        } finally {
            for (Socket socket : waiting) {
                socket.close();
            }
        }
    }

    private static boolean hasEnded(Socket socket) {
        try {
            socket.setSoTimeout(1);
            socket.getInputStream().readAllBytes();
            return true;
        } catch (IOException silentOrReset) {
            return !(silentOrReset instanceof SocketTimeoutException);
        }
    }

    private static void untilReset(ThrowingCallable transfer) {
        assertThat(catchThrowable(transfer))
                .satisfiesAnyOf(
                        none -> assertThat(none).isNull(),
                        reset -> assertThat(reset).isInstanceOf(SocketException.class));
    }

    /** Enough for full pages of users and tokens, and for the longest answer from the audit log. */
    private void addUsers() {
        requireServed(new Form("POST", "/v1/users", "{'name':'root','password':'" + PASSWORD + "'}"));
        hasUsers = true;
        for (int i = 0; i < 70; i++) {
            requireServed(
                    new Form("POST", "/v1/users", JSON, "{'name':'u" + i + "','password':null," + GROUPS + "}", 409));
        }
        for (int i = 0; i < 200; i++) {
            requireServed(new Form("POST", "/v1/tokens", TOKEN));
        }
        for (int i = 0; i < 20; i++) {
            requireServed(new Form("PATCH", "/v1/fs" + DEEP, MANY));
        }
    }

    private void withClientsThatReadNothing(TestCluster cluster) throws IOException {
        List<Socket> deaf = new ArrayList<>();
        try {
            for (int client = 0; client < 200; client++) {
                Socket socket = new Socket();
                deaf.add(socket);
                socket.setReceiveBufferSize(4_096);
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.port()));
                socket.getOutputStream()
                        .write("GET /v1/fs/large?list HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
            }
            Set<String> statuses = new TreeSet<>();
            for (Socket socket : deaf) {
                socket.setSoTimeout(120_000);
                statuses.add(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII));
            }
            assertThat(statuses).containsExactly("HTTP/1.1 200", "HTTP/1.1 503");
            requireServed(new Form("PUT", "/v1/fs/small?exists=ok"));
        } finally {
            for (Socket socket : deaf) {
                socket.close();
            }
        }
    }

    private void fill() {
        for (String directory : List.of("/large", "/many", "/written", "/locked", DEEP)) {
            requireServed(new Form("PUT", "/v1/fs" + directory + "?type=directory&parents=true&exists=ok"));
        }
        requireServed(new Form("POST", "/v1/snapshots/large?name=empty", "", "", 409));
        for (int i = 0; i < ENTRIES; i++) {
            requireServed(new Form("PUT", "/v1/fs/large/" + i + "?exists=ok", LARGE));
            if (i < 100) {
                requireServed(new Form("PUT", "/v1/content/large/" + i, BYTES, "x".repeat(65_536), 0));
            }
            if (i < 40) {
                requireServed(new Form("PUT", "/v1/fs/many/" + i + "?exists=ok", MANY));
            }
        }
    }

    /** Old versions with long paths, and the most content that an entry holds. */
    private void addVersions() {
        requireServed(new Form("PUT", "/v1/fs/kept" + DEEP + "?type=directory&parents=true&exists=ok"));
        requireServed(new Form("PATCH", "/v1/versioning/kept", "{'state':'enabled'}"));
        writeKept("x");
        beforeOverwrites = Instant.now();
        writeKept("y");
    }

    private void writeKept(String letter) {
        for (int i = 0; i < ENTRIES; i++) {
            requireServed(new Form("PUT", "/v1/content/kept" + DEEP + "/" + i, BYTES, letter.repeat(65_536), 0));
        }
    }

    private void requireServed(Form form) {
        HttpRequest request = request(form, 60);
        Awaitility.await(form.toString())
                .atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(() -> send(request).join(), status -> isServed(form, status));
    }

    private static boolean isServed(Form form, int status) {
        return status / 100 == 2 || (status == form.refusal() && status != 0);
    }

    private HttpRequest request(Form form, int waitSeconds) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + form.path()))
                .timeout(Duration.ofMinutes(2))
                .header("Prefer", "wait=" + waitSeconds)
                .method(
                        form.method(),
                        HttpRequest.BodyPublishers.ofString(form.body().replace('\'', '"')));
        if (hasUsers) {
            byte[] login = ("root:" + PASSWORD).getBytes(StandardCharsets.US_ASCII);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
        }
        if (!form.type().isEmpty()) {
            request.header("Content-Type", form.type());
        }
        return (form.headers().length == 0 ? request : request.headers(form.headers())).build();
    }

    /** The status; 0 if the connection ends first. */
    private CompletableFuture<Integer> send(HttpRequest request) {
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .handle((response, lost) -> lost == null ? response.statusCode() : 0);
    }

    private static Form batch(int count, String operation) {
        return new Form("POST", "/v1/batch", operations(count, operation));
    }

    /** In the operation, % stands for its number. */
    private static String operations(int count, String operation) {
        return "{'operations':[" + joined(count, i -> operation.replace("%", Integer.toString(i))) + "]}";
    }

    private static String joined(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    private static String base64(int bytes) {
        return Base64.getEncoder().encodeToString(new byte[bytes]);
    }
}
