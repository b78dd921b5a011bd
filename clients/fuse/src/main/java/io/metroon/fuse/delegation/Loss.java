package io.metroon.fuse.delegation;

/** Changes that the mount has answered are not stored, or it is not known whether they are. The message says which. */
public record Loss(String message, RuntimeException cause) {}
