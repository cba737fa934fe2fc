package io.patchbay.api.http;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The handler, body mode, limits and timeouts for a request. Empty values default to the listener's
 * settings.
 *
 * @param handler the request handler
 * @param isStreamed whether the handler is called as soon as the headers arrive and reads {@link
 *     HttpExchange#body}; otherwise it is called once {@link HttpRequest#body} is complete
 * @param bodyLimitBytes the maximum body size; larger bodies are rejected with 413. Aggregated
 *     bodies also count towards the listener's shared memory limit
 * @param bodyTimeout the time allowed to receive an aggregated body, or the next requested chunk of
 *     a streamed body
 * @param responseTimeout the time allowed for the handler to produce a response, excluding the
 *     streaming of its body
 */
public record RequestHandling(
        HttpHandler handler,
        boolean isStreamed,
        OptionalLong bodyLimitBytes,
        Optional<Duration> bodyTimeout,
        Optional<Duration> responseTimeout) {

    /** Selects a handler that is called once the complete body has arrived. */
    public static RequestHandling aggregated(HttpHandler handler) {
        return new RequestHandling(
                handler, false, OptionalLong.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * Selects a handler that is called before the body arrives, and may respond without reading it.
     */
    public static RequestHandling streamed(HttpHandler handler) {
        return new RequestHandling(
                handler, true, OptionalLong.empty(), Optional.empty(), Optional.empty());
    }

    public RequestHandling withBodyLimit(long bytes) {
        return new RequestHandling(
                handler, isStreamed, OptionalLong.of(bytes), bodyTimeout, responseTimeout);
    }

    public RequestHandling withBodyTimeout(Duration timeout) {
        return new RequestHandling(
                handler, isStreamed, bodyLimitBytes, Optional.of(timeout), responseTimeout);
    }

    public RequestHandling withResponseTimeout(Duration timeout) {
        return new RequestHandling(
                handler, isStreamed, bodyLimitBytes, bodyTimeout, Optional.of(timeout));
    }
}
