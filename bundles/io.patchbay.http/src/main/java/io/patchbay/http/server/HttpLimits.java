package io.patchbay.http.server;

import java.time.Duration;

/**
 * What one connection may take, and what it gets.
 *
 * @param headersMax headers that a request may have
 * @param requestsMax requests until it is closed; 0 = any number
 * @param streamsMax requests at the same time over HTTP/2; 0 = there is no HTTP/2
 * @param compressionMinBytes from which length on answers are compressed; 0 = none are
 * @param requestTimeout from the first byte of a request to its last; restarts while the body makes
 *     progress
 * @param responseTimeout from the last byte of a request to the route's answer
 * @param idleTimeout between requests
 */
record HttpLimits(
        int urlBytes,
        int headerBytes,
        int headersMax,
        int bodyBytes,
        int requestsMax,
        int streamsMax,
        int compressionMinBytes,
        Duration requestTimeout,
        Duration responseTimeout,
        Duration idleTimeout) {}
