package io.patchbay.core.meta;

import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.WampError;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The calls that wait for the event logs, by session. Each method runs on the caller's loop. */
final class HistoryCalls {
    private final Map<RouterSession, Map<Long, HistoryCall>> bySession = new ConcurrentHashMap<>();

    /**
     * Registers a call, which ends at the latest with its session.
     *
     * @param argumentLength see {@link HistoryCall#HistoryCall}
     * @throws MetaCallException if the session has no room for it
     */
    HistoryCall open(MetaCall call, int argumentLength) {
        RouterSession caller = call.caller();
        Map<Long, HistoryCall> calls = callsOf(caller);
        long request = call.validator().id();
        if (calls.size() >= caller.limits().maxPendingCalls()) {
            throw new MetaCallException(
                    WampError.UNAVAILABLE,
                    "pending call limit reached: this session has %s pending reads"
                            .formatted(calls.size()));
        }
        if (calls.containsKey(request)) {
            throw new MetaCallException(
                    WampError.INVALID_ARGUMENT,
                    "request id " + request + " is in use by a pending call");
        }
        var opened = new HistoryCall(call, argumentLength, () -> calls.remove(request));
        calls.put(request, opened);
        return opened;
    }

    private Map<Long, HistoryCall> callsOf(RouterSession caller) {
        Map<Long, HistoryCall> existing = bySession.get(caller);
        if (existing != null) {
            return existing;
        }
        // Unlike a hash table, a tree does not keep the size that it once had.
        var calls = new TreeMap<Long, HistoryCall>();
        bySession.put(caller, calls);
        caller.addCloseListener(
                () -> {
                    bySession.remove(caller);
                    List.copyOf(calls.values()).forEach(HistoryCall::end);
                });
        return calls;
    }

    /** Ends a call with {@code wamp.error.canceled}, if it is still waiting. */
    void cancel(RouterSession caller, long request) {
        HistoryCall call = bySession.getOrDefault(caller, Map.of()).get(request);
        if (call != null) {
            call.reject(WampError.CANCELED, "the call was canceled");
        }
    }
}
