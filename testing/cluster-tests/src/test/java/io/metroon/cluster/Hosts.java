package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metroon.testing.StackTraces;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Debian hosts in namespaces, each with its own network interface, processes, users and packages ({@code hosts/boot.sh}). They reach each
 * other by name through a switch. As on Debian, each host resolves its own name to 127.0.1.1. They end with this process at the latest.
 */
final class Hosts implements AutoCloseable {
    private static final int MINUTES_MAX = 3;

    private final Program shells;
    private final String network;
    private final Map<String, Host> hosts = new LinkedHashMap<>();
    private int addresses;

    /** A running host. */
    final class Host {
        private final String name;
        private final Process process;
        private final long pid;
        private String address = "";

        private Host(String name) throws IOException {
            this.name = name;
            Files.setPosixFilePermissions(Files.createDirectory(home()), PosixFilePermissions.fromString("rwx------"));
            process = new ProcessBuilder(
                            "unshare",
                            "-mnpuf",
                            "--kill-child",
                            "--mount-proc",
                            Program.script("hosts/boot.sh"),
                            shells.work().toString(),
                            name,
                            System.getProperty("java.home"))
                    .redirectErrorStream(true)
                    .start();
            assertThat(process.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("booted");
            pid = process.children().findFirst().orElseThrow().pid();
        }

        String name() {
            return name;
        }

        String address() {
            return address;
        }

        /** Its {@code /root}, where commands start. */
        Path home() {
            return shells.work().resolve(name);
        }

        /** Starts commands in a shell of root, which ends at the first failure. */
        Program.Started begin(String commands) throws IOException {
            return shells.start(
                    Map.of(),
                    "nsenter",
                    "-t",
                    "" + pid,
                    "-m",
                    "-n",
                    "-p",
                    "-u",
                    "env",
                    "-i",
                    "HOME=/root",
                    "PATH=/usr/local/sbin:/usr/sbin:/usr/bin",
                    "bash",
                    "-euc",
                    "cd; [ ! -e .profile ] || . ./.profile\n" + commands);
        }

        /** Runs commands, which must succeed; returns their output. */
        String run(String commands) throws IOException, InterruptedException {
            return ended(begin(commands));
        }

        /** Waits for commands, which must succeed; returns their output. */
        String ended(Program.Started commands) throws IOException, InterruptedException {
            return shells.ended(commands, MINUTES_MAX);
        }

        /** Pulls its cable, or plugs it in again. */
        void plug(boolean in) throws IOException, InterruptedException {
            first().run("ip link set port" + pid + (in ? " up" : " down"));
        }

        /** Gives it a new address, and tells all hosts. */
        void readdress() throws IOException, InterruptedException {
            address = network + ++addresses;
            // Without nodad, the address can't be used for a second.
            run("ip address flush eth0 scope global; ip address add " + address
                    + (network.contains(":") ? "/64 nodad" : "/24") + " dev eth0");
            for (Host host : hosts.values()) {
                StringBuilder known = new StringBuilder("127.0.0.1 localhost\n");
                hosts.forEach((other, its) -> known.append(its == host ? "127.0.1.1" : its.address)
                        .append(' ')
                        .append(other)
                        .append('\n'));
                host.run("echo '" + known + "' >/etc/hosts.new; mv /etc/hosts.new /etc/hosts");
            }
        }
    }

    /**
     * A network without hosts. Skips the test where there can't be any.
     *
     * @param network the start of each address, IPv4 or IPv6
     */
    Hosts(String network) {
        Program.require("ip", "unshare", "nsenter", "apt", "curl", "python3");
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, for namespaces");
        assumeTrue(Files.exists(Path.of("/usr/bin/java")), "needs the package openjdk-17-jre-headless");
        this.network = network;
        shells = new Program("hosts");
    }

    /** Starts a host. The first one is the switch as well. */
    Host add(String name) throws IOException, InterruptedException {
        Host host = new Host(name);
        hosts.put(name, host);
        if (host == first()) {
            // Otherwise it would take the hardware address of a port, and change it with each new host.
            host.run("ip link add eth0 address 02:00:00:00:00:01 type bridge mcast_snooping 0");
        } else {
            shells.run(
                    1,
                    "sh",
                    "-c",
                    "ip link add eth0 netns " + host.pid + " type veth peer name port" + host.pid + " netns "
                            + first().pid);
            first().run("ip link set port" + host.pid + " master eth0 up");
        }
        host.run("ip link set eth0 up");
        host.readdress();
        return host;
    }

    private Host first() {
        return hosts.values().iterator().next();
    }

    @Override
    public void close() throws IOException {
        for (Host host : hosts.values()) {
            host.process.getOutputStream().close();
            host.process.onExit().join();
        }
        List<String> traces = StackTraces.inLogsBelow(shells.work());
        shells.close();
        StackTraces.requireNone(traces);
    }
}
