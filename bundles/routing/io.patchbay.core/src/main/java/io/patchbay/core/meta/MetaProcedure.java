package io.patchbay.core.meta;

/** A procedure implemented by the router. */
interface MetaProcedure {
    /**
     * Handles a call on the caller's event loop. The response may be sent asynchronously.
     *
     * @throws MetaCallException if the call is invalid
     */
    void handle(MetaCall call);
}
