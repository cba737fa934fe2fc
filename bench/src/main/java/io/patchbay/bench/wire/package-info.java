/**
 * Minimal JSON, MessagePack, CBOR, RawSocket and WebSocket codecs for low-overhead load generation.
 * Outbound messages are pre-encoded, and only the type and leading IDs of inbound messages are
 * decoded. Uses no sockets or clocks.
 */
@NullMarked
package io.patchbay.bench.wire;

import org.jspecify.annotations.NullMarked;
