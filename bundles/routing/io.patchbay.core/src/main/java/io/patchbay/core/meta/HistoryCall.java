package io.patchbay.core.meta;

import io.patchbay.api.session.WampException;
import io.patchbay.core.session.OutboundQueue;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.history.EventReader;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.realm.Quota;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A call that waits for the event logs. It is charged to the caller's memory, as is its result
 * until that is sent. Confined to the caller's event loop, except for {@link #tryReserve}.
 */
final class HistoryCall {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryCall.class);

    /** The size of a waiting call, without the text of its arguments. */
    private static final int CALL_BYTES = 2048;

    private final MetaCall call;
    private final RouterSession caller;
    private final long callBytes;
    private final Runnable onEnd;
    private @Nullable CompletableFuture<?> pending;

    /** The size of the results that the logs have charged. Guarded by this. */
    private long resultBytes;

    /** Written under the lock of this. */
    private boolean isEnded;

    /**
     * Charges the call, and releases its decoded arguments, which must have been parsed.
     *
     * @param argumentLength the number of characters of its arguments that are held
     * @param onEnd runs once, when the call has been answered or abandoned
     * @throws MetaCallException if the caller's memory is exhausted
     */
    HistoryCall(MetaCall call, int argumentLength, Runnable onEnd) {
        this.call = call;
        this.caller = call.caller();
        this.callBytes = CALL_BYTES + 16L * argumentLength;
        this.onEnd = onEnd;
        call.end();
        if (!caller.memory().tryCharge(callBytes, Use.TRAFFIC)) {
            throw new MetaCallException(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
        }
    }

    DecodeBudget openDecodeBudget() {
        return caller.openDecodeBudget();
    }

    /** Returns the caller as a reader of the events that pass a thread-safe filter. */
    EventReader reader(Predicate<LoggedEvent> filter) {
        return new EventReader() {
            @Override
            public boolean accepts(LoggedEvent event) {
                return filter.test(event);
            }

            @Override
            public boolean tryReserve(long bytes) {
                return HistoryCall.this.tryReserve(bytes);
            }

            @Override
            public void onQuotaExceeded(Quota quota) {
                caller.loop().execute(() -> caller.quota().countRefusal(quota));
            }
        };
    }

    private synchronized boolean tryReserve(long bytes) {
        boolean fits = !isEnded && caller.memory().account().tryReserve(bytes, Use.TRAFFIC);
        resultBytes += fits ? bytes : 0;
        return fits;
    }

    /**
     * Passes the result of a request to a handler, or sends its error. The handler must respond or
     * wait again, and may throw a {@link MetaCallException}.
     */
    <T> void await(CompletableFuture<T> request, Consumer<T> handler) {
        pending = request;
        request.whenCompleteAsync(
                (result, failure) -> onCompleted(request, handler, failure), caller.loop());
    }

    private <T> void onCompleted(
            CompletableFuture<T> request, Consumer<T> handler, @Nullable Throwable failure) {
        if (isEnded) {
            return;
        }
        releaseResults(); // the handler charges the decoded events
        try {
            if (failure == null) {
                handler.accept(request.join());
            } else {
                fail(WampException.unwrap(failure));
            }
        } catch (MetaCallException e) {
            reject(e.error, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private synchronized void releaseResults() {
        if (resultBytes > 0) {
            caller.memory().account().adjust(-resultBytes);
            resultBytes = 0;
        }
    }

    /**
     * Sends the result and ends the call.
     *
     * @return false if it exceeds the caller's message size; the call is then still open
     */
    boolean tryRespond(Dict details, Payload result) {
        var message = new Message.Result(call.validator().id(), details, result);
        if (caller.queue().offer(OutboundQueue.Kind.META_RESULT, message, caller).isRefused()) {
            throw new MetaCallException(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
        }
        boolean isSent = caller.send(message);
        if (isSent) {
            end();
        } else if (caller.output().lackedMemory()) {
            throw new MetaCallException(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
        }
        return isSent;
    }

    void fail(@Nullable Throwable cause) {
        if (!(cause instanceof WampException error)) {
            caller.counters().internalErrors.increment();
            LOG.error("Failed to read the event history for {}", caller, cause);
            reject(WampError.UNAVAILABLE, "the event history cannot be read");
            return;
        }
        caller.counters().rejected(error.error());
        call.validator().reportRejection(error.error(), error.text());
        long request = call.validator().id();
        if (!caller.send(
                new Message.Error(
                        Message.CALL, request, Dict.EMPTY, error.error(), error.payload()))) {
            caller.send(Message.Error.of(Message.CALL, request, error.error(), MetaCall.TOO_LARGE));
        }
        end();
    }

    void reject(Uri error, String text) {
        call.reject(error, text);
        end();
    }

    /** Ends the call without a response. Idempotent. */
    void end() {
        synchronized (this) {
            if (isEnded) {
                return;
            }
            isEnded = true;
        }
        releaseResults();
        caller.memory().release(callBytes);
        if (pending != null) {
            pending.cancel(false);
        }
        onEnd.run();
    }
}
