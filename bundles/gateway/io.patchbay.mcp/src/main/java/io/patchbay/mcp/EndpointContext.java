package io.patchbay.mcp;

import io.modelcontextprotocol.spec.McpSchema.Implementation;
import io.patchbay.api.session.LocalSessions;

/** What the sessions of an endpoint share. */
record EndpointContext(
        McpSettings settings,
        LocalSessions wamp,
        Offers offers,
        SessionRegistry sessions,
        McpMetrics metrics,
        Implementation server) {}
