package io.metroon.client;

import io.metroon.testing.GlobContract;

class GlobTest extends GlobContract {
    @Override
    protected boolean matches(String pattern, byte[] name) {
        return Glob.of(pattern).matches(Octets.of(name));
    }
}
