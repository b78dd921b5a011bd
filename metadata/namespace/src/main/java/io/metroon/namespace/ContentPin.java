package io.metroon.namespace;

/** Keeps one version of a content readable on the node that gave it out, for as long as its reader has it. It needs no release. */
public interface ContentPin {}
