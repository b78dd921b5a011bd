package io.metroon.node.config;

import io.metroon.gateway.http.GatewayConfig;

/** Makes the compiler give {@link HttpSettings} bridge methods with the return types that programs of 894748ab are linked to. */
interface ReleasedHttpSettings {
    GatewayConfig.Bounds bounds();

    GatewayConfig.Origins origins();
}
