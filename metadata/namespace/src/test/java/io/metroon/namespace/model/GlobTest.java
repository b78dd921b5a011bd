package io.metroon.namespace.model;

import io.metroon.testing.GlobContract;

class GlobTest extends GlobContract {
    @Override
    protected boolean matches(String pattern, byte[] name) {
        return Glob.of(pattern).matches(name);
    }
}
