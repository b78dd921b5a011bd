package io.metroon.gateway.server;

import io.netty.handler.ssl.SslHandler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;

/** Fits Netty's buffers to the JDK's TLS, for connections that carry large content. */
public final class TlsBuffers {
    /** What the JDK puts into one record of TLS 1.3. From Netty's 16 KiB a rest would be left, and copied together with each next record. */
    private static final int RECORD_BYTES = 16_367;

    private TlsBuffers() {}

    /** Does nothing to a connection without TLS. */
    public static void fit(HttpConnection connection) {
        SslHandler tls = connection instanceof ConnectionBase base
                ? base.channel().pipeline().get(SslHandler.class)
                : null;
        if (tls != null) {
            // Netty keeps records for 16 reads, and would grow a new buffer to a megabyte again and again.
            tls.setDiscardAfterReads(1);
            tls.setWrapDataSize(RECORD_BYTES);
        }
    }
}
