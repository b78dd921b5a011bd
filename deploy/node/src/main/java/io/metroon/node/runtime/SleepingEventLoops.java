package io.metroon.node.runtime;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Event loops that sleep while they have no work. One of Netty's wakes every second unless it has a timer, so each gets a distant one. */
public final class SleepingEventLoops extends MultiThreadIoEventLoopGroup {
    /** As Netty's group of event loops. */
    public SleepingEventLoops(int threads, ThreadFactory threadFactory, IoHandlerFactory handlers) {
        super(threads, threadFactory, handlers);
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
