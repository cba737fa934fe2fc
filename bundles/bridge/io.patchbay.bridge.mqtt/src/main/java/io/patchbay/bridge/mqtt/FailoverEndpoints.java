package io.patchbay.bridge.mqtt;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The addresses of a link. Its connections share one preferred address, which changes only when it
 * fails, so that they use the same broker where possible. Thread-safe.
 */
final class FailoverEndpoints {
    private final List<MqttEndpoint> endpoints;
    private int preferred;

    FailoverEndpoints(List<MqttEndpoint> endpoints) {
        this.endpoints = List.copyOf(endpoints);
    }

    /** Returns all addresses, starting with the preferred one. */
    synchronized List<MqttEndpoint> inOrder() {
        var ordered = new ArrayList<>(endpoints);
        Collections.rotate(ordered, -preferred);
        return ordered;
    }

    synchronized void onConnectFailed(MqttEndpoint endpoint) {
        if (endpoints.get(preferred).equals(endpoint)) {
            preferred = (preferred + 1) % endpoints.size();
        }
    }

    @Override
    public String toString() {
        return endpoints.toString();
    }
}
