package io.patchbay.http.server;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;

import java.time.Duration;

/** The limits and timeouts of an HTTP connection. */
record HttpLimits(
        @Setting(key = "url.limit", byDefault = "8KiB", min = "128B", max = "1MiB")
                @Description("Maximum length of the request line.")
                int urlBytes,
        @Setting(key = "header.limit", byDefault = "16KiB", min = "128B", max = "1MiB")
                @Description("Maximum total size of the request headers.")
                int headerBytes,
        @Setting(key = "headers.max", byDefault = "100", min = "1", max = "1000")
                @Description("Maximum number of headers per request.")
                int headersMax,
        @Setting(key = "body.limit", byDefault = "1MiB", max = "1GiB")
                @Description("Maximum size of a request body.")
                int bodyBytes,
        @Setting(key = "http2.streams.max", byDefault = "100", max = "10000")
                @Description(
                        "Maximum number of concurrent streams per HTTP/2 connection. 0 disables"
                                + " HTTP/2.")
                int streamsMax,
        @Setting(key = "compression.threshold", byDefault = "0B", max = "1GiB")
                @Description(
                        "Minimum size of a text response for gzip compression. 0 disables"
                                + " compression.")
                int compressionMinBytes,
        @Setting(key = "request.timeout", byDefault = "10s", min = "1ms")
                @Description(
                        "Timeout for receiving a complete request. It restarts with every 16 KiB"
                                + " of the body.")
                Duration requestTimeout,
        @Setting(key = "response.timeout", byDefault = "1m", min = "1ms")
                @Description(
                        "Timeout for a route to respond, and for the client to read the next 32"
                                + " KiB of the response.")
                Duration responseTimeout,
        @Setting(key = "idle.timeout", byDefault = "1m", min = "1ms")
                @Description("Time after which a connection without a request is closed.")
                Duration idleTimeout) {}
