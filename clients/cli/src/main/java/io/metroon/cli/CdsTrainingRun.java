package io.metroon.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.metroon.cli.console.Arguments;
import io.metroon.cli.console.Terminal;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Runs common commands against a built-in server that always sends the same reply. The launcher records which classes
 * they load, and puts them into a class data archive. With it, commands start in half the time.
 */
public final class CdsTrainingRun {
    /** An entry, a listing, a description of a cluster and the result of a change, all in one. */
    private static final byte[] ANSWER = """
            {"path":"/","inode":1,"type":"directory","size":0,"mode":"0755","owner":"a","group":"a",
             "atime":"2026-01-01T00:00:00.000000000Z","mtime":"2026-01-01T00:00:00.000000000Z",
             "ctime":"2026-01-01T00:00:00.000000000Z","version":1,"contentVersion":1,"nlink":1,
             "entries":[{"name":"a","inode":2,"type":"file","size":1,"mode":"0644","owner":"a","group":"a",
             "atime":"2026-01-01T00:00:00.000000000Z","mtime":"2026-01-01T00:00:00.000000000Z",
             "ctime":"2026-01-01T00:00:00.000000000Z","version":1,"contentVersion":1,"nlink":1}],
             "id":"a","epoch":1,"engine":"paxos","revision":1,"leader":"1","quorums":{"phase1":1,"phase2":1},
             "nodes":[{"id":"1","http":"http://a","peer":"a","role":"leader","member":"voter","priority":0,"store":"a",
             "ready":true,"applied":1,"lag":0,"diskFree":1,"contentRevision":1,"contentLacking":0,"digest":"a",
             "alarms":[]}],"changed":true,"detail":"a"}
            """.getBytes(StandardCharsets.UTF_8);

    private static final List<String> COMMANDS = List.of(
            "ls /",
            "ls -l /",
            "stat /a",
            "mkdir /b",
            "touch -c /a",
            "mv /a /b",
            "rm /a",
            "cat /a",
            "put /dev/null /a",
            "xattr list /a",
            "lock --list /a",
            "snapshot list /a",
            "trash list",
            "user list",
            "status",
            "status --json",
            "members list",
            "engine raft");

    private CdsTrainingRun() {}

    /** Takes an empty directory, which stands for that of a cluster. */
    public static void main(String[] args) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", CdsTrainingRun::answer);
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        Terminal process = Terminal.ofProcess();
        String address = "127.0.0.1:" + server.getAddress().getPort();
        Path data = Files.createDirectories(Path.of(args[0]));
        Files.writeString(data.resolve("cluster.json"), "{\"nodes\":[{\"http\":\"" + address + "\"}]}");
        // Always name the server: the default is a real cluster, and these commands would change it.
        Map<String, String> environment = Map.of("METROON_ENDPOINTS", "http://" + address);
        Terminal terminal = new Terminal(process.in(), nowhere, nowhere, false, false, environment, data);
        server.start();
        int unusedCode = Main.run(terminal, "ls", "/", "--data", data.toString());
        // Large content takes the other HTTP client, as imports and mounts do.
        Path large = Files.write(data.resolve("large"), new byte[1 << 20]);
        int unusedToo = Main.run(terminal, "put", large.toString(), "/a");
        for (String command : COMMANDS) {
            int unused = Main.run(terminal, Arguments.exact(command.split(" ", -1)));
        }
        server.stop(0);
        System.exit(0);
    }

    private static void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, ANSWER.length);
            exchange.getResponseBody().write(ANSWER);
        }
    }
}
