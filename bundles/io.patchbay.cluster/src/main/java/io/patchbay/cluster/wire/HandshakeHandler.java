package io.patchbay.cluster.wire;

import io.patchbay.api.transport.ConnectionHandler;

/**
 * The handler of a connection during its handshake. Framing errors are reported to it instead of
 * being logged, because the peer is not authenticated yet.
 */
public interface HandshakeHandler extends ConnectionHandler {}
