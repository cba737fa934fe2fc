package io.patchbay.core.runtime;

/** A local or remote message source to which back-pressure can be applied. */
public interface FlowControlled {
    /** Returns the state of the source's event loop. Thread-safe. */
    LoopState loopState();

    /**
     * Pauses reading until a matching {@link #resume}. Pauses are reference-counted. Thread-safe.
     */
    void pause();

    /** Releases one pause. Must be called on the source's event loop. */
    void resume();
}
