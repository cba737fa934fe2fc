package io.patchbay.core.session;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;

/** The router services that in-process sessions and routing channels depend on. Thread-safe. */
public interface RouterHost extends SessionContext {
    /** Returns the serializer with the given name, or {@code null}. */
    @Nullable Format serializer(String name);

    /** Acquires a reference to the event loop's shared state. */
    LoopState acquireLoop(EventLoopExecutor loop);

    /** Releases a reference to the event loop's shared state. Must be called on that event loop. */
    void releaseLoop(LoopState state);
}
