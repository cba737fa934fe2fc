package io.patchbay.spi.trace;

import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

/** Creates spans. Implemented by the tracing bundle. Must be thread-safe and must not block. */
public interface Tracer {
    /**
     * Starts a span.
     *
     * @param parent WAMP options or details with the {@linkplain TraceHeaders trace context}; if
     *     they have no valid one, the span starts a new trace
     * @return {@code null} if the span is not sampled. A {@link Span.Kind#SERVER} span is returned
     *     even then, so that it propagates the sampling decision
     */
    @Nullable Span start(Span.Kind kind, String name, Dict parent);
}
