package io.patchbay.spi.trace;

import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

/** A timed operation in a trace. May be used by one thread at a time; no method blocks. */
public interface Span {
    /** The role of a span, as defined by OpenTelemetry. */
    enum Kind {
        SERVER,
        CLIENT,
        PRODUCER
    }

    /** Sets an attribute, whose value is a string or a {@link Long}. */
    void setAttribute(String name, Object value);

    /** Returns a copy of the WAMP options in which this span is the trace context. */
    Dict inject(Dict options);

    /**
     * Ends the span. Must be called at most once.
     *
     * @param error the type of the failure, such as an error URI, or {@code null} on success
     */
    void end(@Nullable String error);
}
