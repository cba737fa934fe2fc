package io.patchbay.core.session;

import io.patchbay.spi.trace.Span;
import io.patchbay.spi.trace.TraceHeaders;
import io.patchbay.support.plugin.Tracing;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

/** Starts the spans of calls and publications. */
public final class RequestSpans {
    private RequestSpans() {}

    /**
     * Starts a span, or returns {@code null} if the request is not traced. Only network clients
     * start new traces; in-process sessions and other nodes continue existing ones.
     *
     * @param operation the name of the operation, such as {@code call}
     * @param options the request's custom options
     */
    public static @Nullable Span start(
            RouterSession session, Span.Kind kind, String operation, Uri uri, Dict options) {
        if (!Tracing.isEnabled()
                || ((session.isInProcess() || session.isRemote())
                        && !options.has(TraceHeaders.PARENT_OPTION))) {
            return null;
        }
        Span span = Tracing.start(kind, operation + " " + uri, options);
        if (span != null) {
            span.setAttribute("wamp.realm", session.realm().toString());
            span.setAttribute("wamp.uri", uri.toString());
            span.setAttribute("wamp.session", session.id());
        }
        return span;
    }
}
