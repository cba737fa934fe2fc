package io.patchbay.core.meta;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.core.broker.EventLogBinding;
import io.patchbay.core.broker.HistoryEvent;
import io.patchbay.core.session.OutboundQueue;
import io.patchbay.core.session.ResultEncoder;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.history.HistoryCall;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.realm.Quota;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A call that waits for the event logs. It is charged to the caller's memory, as is its result
 * until that is sent.
 */
final class PendingHistoryCall implements HistoryCall {
    private static final Logger LOG = LoggerFactory.getLogger(PendingHistoryCall.class);

    /** The size of a waiting call, without the text of its arguments. */
    private static final int CALL_BYTES = 2048;

    private final MetaCall call;
    private final RouterSession caller;
    private final EventLogBinding binding;
    private final Predicate<LoggedEvent> filter;
    private final Runnable checkAccess;
    private final Runnable onEnd;
    private long callBytes;
    private @Nullable CompletableFuture<?> pending;

    /** The size of the results that the logs have charged. Guarded by this. */
    private long resultBytes;

    /** Written under the lock of this. */
    private boolean isEnded;

    /**
     * @param checkAccess throws if the caller may no longer see the events that pass the filter
     * @param onEnd runs once, when the call has been answered or abandoned
     */
    PendingHistoryCall(
            MetaCall call,
            EventLogBinding binding,
            Predicate<LoggedEvent> filter,
            Runnable checkAccess,
            Runnable onEnd) {
        this.call = call;
        this.caller = call.caller();
        this.binding = binding;
        this.filter = filter;
        this.checkAccess = checkAccess;
        this.onEnd = onEnd;
    }

    @Override
    public @Nullable Object argument(int index) {
        return call.get(index);
    }

    @Override
    public @Nullable Object argument(String keyword) {
        return call.get(keyword);
    }

    @Override
    public Set<String> keywords() {
        return call.keywords();
    }

    @Override
    public Identity identity() {
        return caller.identity();
    }

    @Override
    public RealmSecurity realm() {
        return caller.policy().security();
    }

    @Override
    public DecodeBudget openDecodeBudget() {
        return caller.openDecodeBudget();
    }

    @Override
    public Function<LoggedEvent, Content> decoder(DecodeBudget budget) {
        var installed = new HashMap<String, Format>();
        Function<String, Format> formats = it -> installed.computeIfAbsent(it, this::requireFormat);
        return logged -> {
            HistoryEvent event = HistoryEvent.decode(logged, formats, budget);
            return new Content(event.details(), event.payload());
        };
    }

    private Format requireFormat(String name) {
        Format format = binding.format(name);
        if (format == null) {
            throw new MetaCallException(
                    WampError.UNAVAILABLE,
                    "an event needs serializer " + name + ", which this node does not have");
        }
        return format;
    }

    @Override
    public boolean accepts(LoggedEvent event) {
        return filter.test(event);
    }

    @Override
    public void onQuotaExceeded(Quota quota) {
        caller.loop().execute(() -> caller.quota().countRefusal(quota));
    }

    @Override
    public synchronized boolean tryReserve(long bytes) {
        boolean fits = !isEnded && caller.memory().account().tryReserve(bytes, Use.TRAFFIC);
        resultBytes += fits ? bytes : 0;
        return fits;
    }

    @Override
    public <T> void await(
            int argumentLength, Supplier<CompletableFuture<T>> request, Consumer<T> handler) {
        if (callBytes == 0) {
            call.end();
            long bytes = CALL_BYTES + 16L * argumentLength;
            if (!caller.memory().tryCharge(bytes, Use.TRAFFIC)) {
                throw new MetaCallException(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
            }
            callBytes = bytes;
        }
        CompletableFuture<T> started = request.get();
        pending = started;
        started.whenCompleteAsync(
                (result, failure) -> run(() -> onCompleted(started, handler)), caller.loop());
    }

    private <T> void onCompleted(CompletableFuture<T> request, Consumer<T> handler) {
        if (!isEnded) {
            releaseResults(); // the handler charges the decoded events
            T result = request.join();
            checkAccess.run();
            handler.accept(result);
        }
    }

    /** Runs a step of the procedure, and ends the call with an error if it throws. */
    void run(Runnable step) {
        try {
            step.run();
        } catch (MetaCallException e) {
            reject(e.error, String.valueOf(e.getMessage()));
        } catch (RuntimeException | LinkageError e) { // a replaced bundle cannot load classes
            fail(WampException.unwrap(e));
        }
    }

    private synchronized void releaseResults() {
        if (resultBytes > 0) {
            caller.memory().account().adjust(-resultBytes);
            resultBytes = 0;
        }
    }

    @Override
    public boolean tryRespond(Dict details, Payload result) {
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

    @Override
    public boolean isSerialized() {
        return caller.output().format() != null;
    }

    @Override
    public boolean tryRespond(Consumer<ValueWriter> result) {
        Consumer<ValueWriter> arguments =
                writer -> {
                    writer.beginList(1);
                    result.accept(writer);
                    writer.endList();
                };
        return Boolean.TRUE.equals(
                ResultEncoder.encode(
                        caller, 1, arguments, payload -> tryRespond(Dict.EMPTY, payload)));
    }

    private void fail(@Nullable Throwable cause) {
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
        call.end();
        releaseResults();
        caller.memory().release(callBytes);
        if (pending != null) {
            pending.cancel(false);
        }
        onEnd.run();
    }
}
