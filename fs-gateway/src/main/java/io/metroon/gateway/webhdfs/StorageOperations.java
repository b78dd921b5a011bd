package io.metroon.gateway.webhdfs;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metroon.gateway.facade.NodeInfo;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** Queries about locations of data and free space. Every node serves all data, so every node is a location. */
final class StorageOperations {
    // An empty token, as HDFS sends it without security.
    private static final String NO_TOKEN = "AAAAAA";

    private static final int CHECKSUM_EVERY_BYTES = 1 << 9;

    /** Of all blocks of an answer, each about 500 bytes of JSON. A sparse file can have petabytes at no cost. */
    private static final int LOCATIONS_MAX = 1 << 10;

    private final NodeInfo node;

    StorageOperations(NodeInfo node) {
        this.node = node;
    }

    static Future<Response> serverDefaults(HdfsRequest request) {
        return Future.succeededFuture(HdfsResponses.object("FsServerDefaults", json -> {
            json.writeNumberField("blockSize", FileStatusJson.BLOCK_BYTES);
            json.writeNumberField("bytesPerChecksum", CHECKSUM_EVERY_BYTES);
            json.writeNumberField("writePacketSize", 64 << 10);
            json.writeNumberField("replication", FileStatusJson.REPLICATION);
            json.writeNumberField("fileBufferSize", 4_096);
            json.writeBooleanField("encryptDataTransfer", false);
            json.writeNumberField("trashInterval", 0);
            json.writeNumberField("checksumType", 2);
            json.writeStringField("keyProviderUri", "");
            json.writeNumberField("defaultStoragePolicyId", 0);
        }));
    }

    /** Changes nothing, since the cluster decides how many copies there are. MapReduce asks for it with each job. True for a file. */
    static Future<Response> setReplication(HdfsRequest request) {
        return request.call()
                .query(new Query.GetStat(request.path(), true, false))
                .map(answer -> {
                    boolean missing = answer.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.ENOENT;
                    return HdfsResponses.bool(
                                    !missing && HdfsResponses.stat(answer).type() == EntryType.FILE)
                            .at(answer.revision());
                });
    }

    /** Free space on this node's disk, and the size of all files. */
    Future<Response> status(HdfsRequest request) {
        return request.call().query(new Query.GetUsage()).compose(answer -> {
            long used = ((Reply.Counted) HdfsResponses.found(answer)).usage().bytes();
            return request.call()
                    .here(node.diskFree())
                    .map(remaining -> HdfsResponses.object("FsStatus", json -> {
                                json.writeNumberField("capacity", used + remaining);
                                json.writeNumberField("used", used);
                                json.writeNumberField("remaining", remaining);
                            })
                            .at(answer.revision()));
        });
    }

    Future<Response> blockLocations(HdfsRequest request) {
        return blocks(request)
                .map(blocks -> HdfsResponses.object("BlockLocations", json -> {
                            json.writeArrayFieldStart("BlockLocation");
                            for (Block block : blocks.list()) {
                                writeLocation(json, block);
                            }
                            json.writeEndArray();
                        })
                        .at(blocks.revision()));
    }

    /** The internal format, which clients before Hadoop 3.4 request. */
    Future<Response> locatedBlocks(HdfsRequest request) {
        return blocks(request)
                .map(blocks -> HdfsResponses.object("LocatedBlocks", json -> {
                            json.writeNumberField("fileLength", blocks.stat().size());
                            json.writeBooleanField("isUnderConstruction", false);
                            json.writeBooleanField("isLastBlockComplete", true);
                            json.writeNullField("lastLocatedBlock");
                            json.writeArrayFieldStart("locatedBlocks");
                            for (Block block : blocks.list()) {
                                writeLocated(json, block, blocks.stat());
                            }
                            json.writeEndArray();
                        })
                        .at(blocks.revision()));
    }

    private record Block(long offset, long length) {}

    private record Blocks(List<Block> list, Stat stat, long revision) {}

    private Future<Blocks> blocks(HdfsRequest request) {
        long offset = request.number("offset", 0);
        long length = request.number("length", Long.MAX_VALUE);
        if (offset < 0 || length < 0) {
            throw HttpErrors.invalid("offset and length must not be negative");
        }
        return request.call()
                .query(new Query.GetStat(request.path(), true, false))
                .map(answer -> {
                    Stat stat = HdfsResponses.stat(answer);
                    OpenOperation.requireFile(request, stat, answer.revision());
                    return new Blocks(blocks(stat.size(), offset, length), stat, answer.revision());
                });
    }

    /** A long range gets larger blocks. Clients lose nothing, since all blocks have the same locations. */
    private List<Block> blocks(long size, long offset, long length) {
        List<Block> blocks = new ArrayList<>();
        if (offset >= size) {
            return blocks;
        }
        long end = Math.min(length, size - offset) + offset;
        int nodes = Math.max(1, node.origins().size());
        long blockBytes = FileStatusJson.BLOCK_BYTES;
        while ((end - offset) / blockBytes * nodes > LOCATIONS_MAX) {
            blockBytes *= 2;
        }
        for (long start = offset / blockBytes * blockBytes; start < end; start += blockBytes) {
            blocks.add(new Block(start, Math.min(blockBytes, size - start)));
        }
        return blocks;
    }

    private List<URI> nodes() {
        return node.origins().stream().sorted().map(URI::create).toList();
    }

    private void writeLocation(JsonGenerator json, Block block) throws IOException {
        List<URI> nodes = nodes();
        json.writeStartObject();
        json.writeNumberField("offset", block.offset());
        json.writeNumberField("length", block.length());
        json.writeBooleanField("corrupt", false);
        write(json, "hosts", nodes.stream().map(URI::getHost).toList());
        write(json, "names", nodes.stream().map(StorageOperations::address).toList());
        write(
                json,
                "topologyPaths",
                nodes.stream().map(n -> "/default-rack/" + address(n)).toList());
        write(json, "cachedHosts", List.of());
        write(json, "storageTypes", nodes.stream().map(n -> "DISK").toList());
        json.writeEndObject();
    }

    private static String address(URI node) {
        return node.getHost() + ":" + node.getPort();
    }

    private static void write(JsonGenerator json, String member, List<String> texts) throws IOException {
        json.writeArrayFieldStart(member);
        for (String text : texts) {
            json.writeString(text);
        }
        json.writeEndArray();
    }

    private void writeLocated(JsonGenerator json, Block block, Stat stat) throws IOException {
        json.writeStartObject();
        json.writeObjectFieldStart("block");
        json.writeStringField("blockPoolId", "metroon");
        json.writeNumberField("blockId", stat.inode());
        json.writeNumberField("generationStamp", stat.contentVersion());
        json.writeNumberField("numBytes", block.length());
        json.writeEndObject();
        json.writeObjectFieldStart("blockToken");
        json.writeStringField("urlString", NO_TOKEN);
        json.writeEndObject();
        json.writeNumberField("startOffset", block.offset());
        json.writeBooleanField("isCorrupt", false);
        json.writeArrayFieldStart("locations");
        for (URI node : nodes()) {
            writeNode(json, node);
        }
        json.writeEndArray();
        write(json, "cachedLocations", List.of());
        write(json, "storageTypes", nodes().stream().map(n -> "DISK").toList());
        json.writeEndObject();
    }

    private static void writeNode(JsonGenerator json, URI node) throws IOException {
        json.writeStartObject();
        json.writeStringField("ipAddr", node.getHost());
        json.writeStringField("hostName", node.getHost());
        json.writeStringField("name", address(node));
        json.writeStringField("storageID", address(node));
        for (String port : List.of("xferPort", "infoPort", "ipcPort")) {
            json.writeNumberField(port, node.getPort());
        }
        json.writeNumberField("infoSecurePort", 0);
        json.writeStringField("networkLocation", "/default-rack");
        json.writeStringField("adminState", "NORMAL");
        json.writeEndObject();
    }
}
