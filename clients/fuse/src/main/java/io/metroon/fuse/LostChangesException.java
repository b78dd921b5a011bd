package io.metroon.fuse;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Changes that a mount has answered, under a delegation or as buffered writes, are not stored, or it is not known whether they are. */
public final class LostChangesException extends IOException {
    private static final long serialVersionUID = 1L;

    LostChangesException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
