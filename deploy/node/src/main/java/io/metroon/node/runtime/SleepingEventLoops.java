package io.metroon.node.runtime;

import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.vertx.core.Context;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Event loops that sleep while they have no work. One of Netty's wakes every second unless it has a timer, so each gets a distant one. */
public final class SleepingEventLoops extends MultiThreadIoEventLoopGroup {
    private volatile @Nullable EventLoop reserved;

    /** As Netty's group of event loops. */
    public SleepingEventLoops(int threads, ThreadFactory threadFactory, IoHandlerFactory handlers) {
        super(threads, threadFactory, handlers);
    }

    /** Gives the event loop of a context to no later one. Its Vert.x must use this class, with at least two loops. */
    public static void reserve(Context context) {
        EventLoop loop = ((ContextInternal) context).nettyEventLoop();
        ((SleepingEventLoops) loop.parent()).reserved = loop;
    }

    @Override
    public IoEventLoop next() {
        IoEventLoop loop = super.next();
        while (loop.equals(reserved)) {
            loop = super.next();
        }
        return loop;
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... arguments) {
        return new SingleThreadIoEventLoop(this, executor, handlers) {
            // Not in the constructor, where a timer would start the threads of loops that are never used.
            @Override
            protected void run() {
                Future<?> unused = scheduleWithFixedDelay(() -> {}, 1, 1, TimeUnit.MINUTES);
                super.run();
            }
        };
    }
}
