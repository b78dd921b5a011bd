package io.metroon.client;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Renders a single operation as a request. */
final class OperationHttp implements Operation.Handler<HttpCall> {
    private static final String JSON = "application/json";

    private final Map<String, String> headers;

    private OperationHttp(Map<String, String> common) {
        headers = new HashMap<>(common);
    }

    /**
     * Renders an operation, without an idempotency key.
     *
     * @param common headers of every request
     */
    static HttpCall render(Operation operation, Map<String, String> common) {
        return operation.dispatch(new OperationHttp(common));
    }

    static String fs(MetroonPath path) {
        return "/v1/fs" + path.encoded();
    }

    static String content(MetroonPath path) {
        return "/v1/content" + path.encoded() + anchor('?', path);
    }

    private static String content(MetroonPath path, String query) {
        return "/v1/content" + path.encoded() + '?' + query + anchor('&', path);
    }

    /** The anchor of a path as a parameter of a query, after a separator; empty if it has none. */
    static String anchor(char separator, MetroonPath path) {
        if (path.anchor() instanceof Anchor.Inode inode) {
            return separator + "anchor=inode:" + inode.depth() + ':' + inode.number()
                    + (inode.delegation() == 0 && inode.rights() == 0 ? "" : ":" + inode.delegation())
                    + (inode.rights() == 0 ? "" : ":" + inode.rights());
        }
        return path.anchor() instanceof Anchor.Opened opened
                ? separator + "anchor=handle:" + opened.handle().lease() + ':'
                        + opened.handle().id() + (opened.seen() == 0 ? "" : ":" + opened.seen())
                : "";
    }

    private HttpCall call(String method, String target, byte[] body, String contentType) {
        if (body.length > 0) {
            headers.put("Content-Type", contentType);
        }
        return new HttpCall(method, target, headers, body, "");
    }

    private void demand(Precondition precondition) {
        if (precondition.ifMatch() != null) {
            headers.put("If-Match", precondition.ifMatch());
        }
        if (precondition.ifNoneMatch() != null) {
            headers.put("If-None-Match", precondition.ifNoneMatch());
        }
    }

    @Override
    public HttpCall create(Operation.Create create) {
        demand(create.precondition());
        StringBuilder query = new StringBuilder("?type=").append(create.type().word());
        if (create.type() == EntryType.SYMLINK) {
            query.append("&target=").append(create.target().encoded());
        }
        query.append(create.parents() ? "&parents=true" : "").append(create.existsOk() ? "&exists=ok" : "");
        byte[] body = create.attributes().equals(Attributes.NONE)
                ? HttpCall.NO_BODY
                : OperationJson.attributes(create.attributes());
        return call("PUT", fs(create.path()) + query, body, JSON);
    }

    @Override
    public HttpCall putContent(Operation.PutContent put) {
        if (!put.attributes().equals(Attributes.NONE)) {
            throw new IllegalArgumentException("content with attributes goes in a batch");
        }
        demand(put.precondition());
        headers.put("Content-Type", "application/octet-stream");
        return call("PUT", content(put.path()), put.content().toBytes(), "application/octet-stream");
    }

    @Override
    public HttpCall setAttributes(Operation.SetAttributes set) {
        demand(set.precondition());
        String target = fs(set.path()) + (set.follow() ? "" : "?follow=false");
        return call("PATCH", target, OperationJson.attributes(set.attributes()), "application/merge-patch+json");
    }

    @Override
    public HttpCall delete(Operation.Delete delete) {
        demand(delete.precondition());
        return call(
                "DELETE", fs(delete.path()) + (delete.recursive() ? "?recursive=true" : ""), HttpCall.NO_BODY, JSON);
    }

    @Override
    public HttpCall rename(Operation.Rename rename) {
        return call("POST", "/v1/rename", OperationJson.renameBody(rename), JSON);
    }

    @Override
    public HttpCall getStat(Operation.GetStat get) {
        return call("GET", fs(get.path()) + (get.follow() ? "" : "?follow=false"), HttpCall.NO_BODY, JSON);
    }

    @Override
    public HttpCall write(Operation.Write write) {
        demand(write.precondition());
        String query = write.offset() == Operation.Write.APPEND ? "append" : "offset=" + write.offset();
        if (write.minSize() != 0) {
            query += HttpCall.MIN_SIZE + write.minSize();
        }
        if (!write.attributes().equals(Attributes.NONE)) {
            query += "&attributes=" + PercentCode.encode(OperationJson.attributes(write.attributes()));
        }
        headers.put("Content-Type", "application/octet-stream");
        return call("PATCH", content(write.path(), query), array(write.content()), "application/octet-stream");
    }

    private static byte[] array(ByteBuffer content) {
        if (content.hasArray() && content.arrayOffset() == 0 && content.array().length == content.remaining()) {
            return content.array();
        }
        byte[] copy = new byte[content.remaining()];
        content.get(content.position(), copy);
        return copy;
    }

    @Override
    public HttpCall read(Operation.Read read) {
        headers.remove("Accept");
        String query = "stat&offset=" + read.offset() + "&length=" + read.length();
        return call("GET", content(read.path(), query), HttpCall.NO_BODY, JSON);
    }
}
