package io.patchbay.security.authentication;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Dict;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The client details passed to a dynamic authenticator.
 *
 * @param session the ID that the session will have
 * @param details {@code HELLO.Details}
 */
record DynamicAuthRequest(String method, long session, Dict details, ConnectionInfo connection) {
    Map<String, Object> toMap() {
        var request = new LinkedHashMap<String, Object>();
        request.put("authmethod", method);
        request.put("session", session);
        request.put("authextra", Objects.requireNonNullElse(details.get("authextra"), Map.of()));
        if (details.has("authrole")) {
            request.put("authrole", details.string("authrole", ""));
        }
        var transport = new LinkedHashMap<String, Object>();
        transport.put("type", connection.transport());
        transport.put("secure", connection.secure());
        connection.address().ifPresent(peer -> transport.put("peer", peer.getHostAddress()));
        request.put("transport", transport);
        return request;
    }
}
