package io.patchbay.http.server;

import io.patchbay.http.message.AllowedHosts;
import io.patchbay.http.message.ForwardedHeaders;

import java.util.Map;

/**
 * What the connections of a listener need of its {@link HttpSettings}, prepared once.
 *
 * @param headers the headers added to every response that does not set them
 */
record ConnectionSettings(
        String listenerName,
        HttpLimits limits,
        ForwardedHeaders forwardedHeaders,
        AllowedHosts allowedHosts,
        Map<String, String> headers) {}
