package io.patchbay.core.realm;

import io.patchbay.wamp.Message;

import java.util.LinkedHashMap;

/**
 * Tracks the progressive calls of one session whose final part has not been received.
 *
 * <p>A call can end while its caller is still sending parts. Those parts look like new calls, so
 * the request ID stays in use for that procedure until the final part arrives. A caller need not
 * send the final part of a call that has ended, so the least recently used entry is evicted when
 * the tracker is full. Confined to the session's event loop.
 */
final class ProgressiveCallTracker {

    static final long ENTRY_BYTES = 96;

    /** Hash code of the procedure URI by request ID. The hash keeps the entry size constant. */
    private final LinkedHashMap<Long, Integer> unfinished = new LinkedHashMap<>();

    /**
     * Records a CALL message.
     *
     * @param capacity the maximum number of calls to track
     * @return whether the message continues an earlier progressive call
     */
    boolean record(Message.Call message, long capacity) {
        int procedure = message.procedure().hashCode();
        Integer previous = unfinished.remove(message.request());
        if (hasMoreParts(message)) {
            unfinished.put(message.request(), procedure);
            if (unfinished.size() > capacity) {
                unfinished.pollFirstEntry();
            }
        }
        return previous != null && previous == procedure;
    }

    /** Returns whether more parts may follow, which includes an invalid {@code progress} value. */
    static boolean hasMoreParts(Message.Call message) {
        Object progress = message.options().get("progress");
        return progress != null && !progress.equals(false);
    }

    int size() {
        return unfinished.size();
    }
}
