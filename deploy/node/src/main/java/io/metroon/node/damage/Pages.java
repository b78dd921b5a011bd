package io.metroon.node.damage;

import io.vertx.core.buffer.Buffer;

/** A long answer that is made step by step. For one caller at a time. */
public interface Pages {
    /** A line of JSON, with its line end. Blocks. */
    Buffer next();

    boolean isDone();
}
