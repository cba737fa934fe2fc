package io.patchbay.http.server;

import java.time.Duration;

/**
 * The per-connection HTTP limits and settings.
 *
 * @param headersMax the maximum number of headers per request
 * @param requestsMax the maximum number of requests per connection; 0 = unlimited
 * @param streamsMax the maximum number of concurrent HTTP/2 streams; 0 disables HTTP/2
 * @param compressionMinBytes the minimum response size for compression; 0 disables compression
 * @param requestTimeout the timeout from the first to the last byte of a request; restarts while
 *     the body makes progress
 * @param responseTimeout the timeout from the last byte of a request to the route's response
 * @param idleTimeout the idle timeout between requests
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
