package io.patchbay.core.runtime;

/** The origin of a message, which a congested receiver may pause. */
public interface Sender {
    /**
     * Returns what the session with this ID must pause to stop the sender's messages. Called only
     * when that session is congested, so it may allocate. Thread-safe.
     */
    FlowControlled flowControlFor(long receiver);
}
