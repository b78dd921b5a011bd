package io.metroon.node.config;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The file {@code cluster.yaml}, from which machines that don't talk to each other yet format the nodes of one cluster. It has the
 * cluster's identity and secret, and the identities of its first members, which were drawn once for all.
 *
 * @param cluster with its first members
 * @param initUntil when the first members must be formatted. Later, a second cluster of this identity could delete the
 *     chunks that the first one has in a bucket
 */
public record Founding(ClusterBootstrap cluster, Instant initUntil) {
    /** Its name, next to {@code node.yaml}. */
    public static final String NAME = "cluster.yaml";

    /** The time from the founding to {@link #initUntil}. */
    public static final Duration INIT_WITHIN = Duration.ofDays(1);

    private record Content(
            @JsonProperty(required = true) String cluster,
            @JsonProperty(required = true) String secret,
            @JsonProperty(required = true) EpochConfig.Engine engine,
            @JsonProperty(required = true) String initUntil,
            @JsonProperty(required = true) List<Founder> members) {
        Content {
            cluster = NodeConfig.present(cluster, "cluster");
            secret = NodeConfig.present(secret, "secret");
            engine = NodeConfig.present(engine, "engine");
            initUntil = NodeConfig.present(initUntil, "initUntil");
            members = NodeConfig.present(members, "members");
        }
    }

    private record Founder(
            @JsonProperty(required = true) int node,
            @JsonProperty(required = true) String store,
            @JsonProperty(required = true) Address http,
            @JsonProperty(required = true) Address peer) {
        Founder {
            store = NodeConfig.present(store, "store");
        }

        static Founder of(Member member) {
            return new Founder(
                    member.node(),
                    member.store().toString(),
                    Address.parse(member.httpAddress()),
                    Address.parse(member.peerAddress()));
        }

        Member member() {
            StoreId identity = StoreId.parse(store);
            return ClusterBootstrap.founder(new NodeConfig.Addresses(node, http, peer), identity);
        }
    }

    /**
     * Reads the file.
     *
     * @throws ConfigException naming file and reason when it can't be used
     */
    public static Founding read(Path file) throws ConfigException, IOException {
        Content content = NodeConfigFile.read(file, Content.class);
        try {
            ClusterId cluster = ClusterId.parse(content.cluster());
            List<Member> members =
                    content.members().stream().map(Founder::member).toList();
            EpochConfig epoch = EpochConfig.ofMajorities(1, content.engine(), members);
            Instant initUntil = Instant.parse(content.initUntil());
            return new Founding(
                    new ClusterBootstrap(cluster, content.secret(), epoch, initUntil.minus(INIT_WITHIN)), initUntil);
        } catch (IllegalArgumentException | DateTimeException e) {
            throw ConfigException.at(file, 0, String.valueOf(e.getMessage()), e);
        }
    }

    /** The secret that the nodes share. */
    public String secret() {
        return cluster.secret();
    }

    /** Writes the file. */
    public void write(Path file) throws IOException {
        NodeConfigFile.writeTree(
                file,
                new Content(
                        cluster.cluster().toString(),
                        cluster.secret(),
                        cluster.epoch().engine(),
                        initUntil.toString(),
                        cluster.epoch().members().stream().map(Founder::of).toList()));
    }
}
