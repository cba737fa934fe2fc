package io.patchbay.support.plugin;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.trace.Span;
import io.patchbay.spi.trace.Tracer;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Holds the node's {@link Tracer}. Without one, instrumented code costs one volatile read. A
 * failure of the tracer is logged and never affects the traced operation. Thread-safe.
 */
public final class Tracing {
    private static final Logger LOG = LoggerFactory.getLogger(Tracing.class);
    private static final AtomicReference<@Nullable Tracer> CURRENT = new AtomicReference<>();

    private Tracing() {}

    /** Replaces the tracer, until the returned registration is closed. */
    public static ListenerRegistration install(Tracer tracer) {
        CURRENT.set(tracer);
        return () -> CURRENT.compareAndSet(tracer, null);
    }

    /** Returns whether a tracer is installed. Check this before computing a span's name. */
    public static boolean isEnabled() {
        return CURRENT.get() != null;
    }

    /** Like {@link Tracer#start}, but also returns {@code null} if no tracer is installed. */
    public static @Nullable Span start(Span.Kind kind, String name, Dict parent) {
        Tracer tracer = CURRENT.get();
        try {
            Span span = tracer == null ? null : tracer.start(kind, name, parent);
            return span == null ? null : new GuardedSpan(span);
        } catch (RuntimeException | LinkageError e) {
            logFailure(e);
            return null;
        }
    }

    private static void logFailure(Throwable failure) {
        PluginGuard.logFailure(LOG, "Tracer failed; the trace is incomplete", null, failure);
    }

    /** A span can outlive its bundle, whose classes can then no longer be loaded. */
    private record GuardedSpan(Span span) implements Span {
        @Override
        public void setAttribute(String name, Object value) {
            try {
                span.setAttribute(name, value);
            } catch (RuntimeException | LinkageError e) {
                logFailure(e);
            }
        }

        @Override
        public Dict inject(Dict options) {
            try {
                return span.inject(options);
            } catch (RuntimeException | LinkageError e) {
                logFailure(e);
                return options;
            }
        }

        @Override
        public void end(@Nullable String error) {
            try {
                span.end(error);
            } catch (RuntimeException | LinkageError e) {
                logFailure(e);
            }
        }
    }
}
