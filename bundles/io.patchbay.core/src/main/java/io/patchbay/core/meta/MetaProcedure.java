package io.patchbay.core.meta;

/** A procedure implemented by the router. */
interface MetaProcedure {
    /**
     * Handles a call on the caller's event loop. The response may be sent asynchronously.
     *
     * @throws InvalidArgumentException if an argument is invalid
     */
    void handle(MetaCall call);
}
