package io.patchbay.core.runtime;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.wamp.Uri;

/** A local or remote message source to which back-pressure can be applied. */
public interface FlowControlled extends Sender {
    /** Returns the state of the source's event loop. Thread-safe. */
    LoopState loopState();

    /** Returns the source's event loop, which runs tasks in the realm's turn. Thread-safe. */
    default EventLoopExecutor loop() {
        return loopState().executorOf(realm());
    }

    /** Returns the realm whose time the source's messages use. Thread-safe. */
    Uri realm();

    /** Returns the memory that is charged for the source's queued messages. Thread-safe. */
    HandOffMemory handOffMemory();

    /**
     * Returns what must be paused to stop the source's messages at once, which other sources may
     * share. Must be called on the source's event loop.
     */
    default FlowControlled input() {
        return this;
    }

    /**
     * Pauses reading until a matching {@link #resume}. Pauses are reference-counted. Thread-safe.
     */
    void pause();

    /** Releases one pause. Must be called on the source's event loop. */
    void resume();

    /** Releases one pause in a later iteration of the source's event loop. Thread-safe. */
    default void resumeLater() {
        loopState().controlExecutor().execute(this::resume);
    }

    /** Reports that a subscriber did not get an event of this source. Thread-safe. */
    default void onEventLost() {}

    @Override
    default FlowControlled flowControlFor(long receiver) {
        return this;
    }
}
