package io.patchbay.net;

import io.patchbay.wamp.Uri;

/**
 * The Netty user event that requests a graceful shutdown of a channel. Handlers end a session
 * through {@code ConnectionHandler.shutDown}, and close handshaking or idle connections
 * immediately.
 *
 * @param reason the URI of the reason for closing the session
 */
public record ShutdownEvent(Uri reason) {}
