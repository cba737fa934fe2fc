package io.patchbay.api.session;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * An in-process client session, which is authorized, routed and counted like any other session.
 *
 * <p>No method blocks, and all are thread-safe unless noted otherwise. Stages complete on the
 * session's thread, which is an event loop. Handlers run sequentially on that thread and must not
 * block. If the router rejects a request, its stage fails with {@link WampException}.
 */
@ProviderType
public interface LocalSession extends Session, AutoCloseable {
    /** Calls a procedure and returns its result. Progressive results are never requested. */
    CompletionStage<Payload> call(Uri procedure, Dict options, Payload payload);

    /**
     * Starts a call that can be canceled.
     *
     * @param progressHandler receives progressive results if the {@code receive_progress} option is
     *     set
     */
    Call startCall(Uri procedure, Dict options, Payload payload, ProgressHandler progressHandler);

    /**
     * Publishes an event. The stage yields the publication ID once the broker has accepted the
     * event.
     */
    CompletionStage<Long> publish(Uri topic, Dict options, Payload payload);

    /**
     * Like {@link #publish}, but first evaluates a condition on the session's thread, after all
     * earlier conditional publications have been routed or refused. A publisher that does not wait
     * for each acknowledgement can thus keep an event from overtaking one that was refused.
     *
     * <p>These publications are subject to back-pressure like those of a network client: they wait,
     * in order among themselves, while a subscriber is congested. The caller must limit how many
     * are pending.
     *
     * @param condition must not block; if it is false, nothing is published and the stage fails
     *     with {@link CancellationException}
     */
    default CompletionStage<Long> publishIf(
            BooleanSupplier condition, Uri topic, Dict options, Payload payload) {
        return condition.getAsBoolean()
                ? publish(topic, options, payload)
                : CompletableFuture.failedStage(new CancellationException());
    }

    /**
     * Sets the counter of this session's events that subscribers on this node lose, because they
     * are too slow, the event is too large for them, or memory is exhausted. The publication
     * succeeds nevertheless, and may be counted after its stage has completed or the session has
     * ended.
     *
     * <p>An event counts once per subscriber. The count is a lower bound if memory is exhausted,
     * and excludes subscribers on other nodes.
     *
     * @param counter replaces the previous counter; several sessions may share it
     */
    void countLostEvents(LongAdder counter);

    /** Subscribes to a topic. The stage yields the handle for unsubscribing. */
    CompletionStage<Handle> subscribe(Uri topic, Dict options, EventHandler handler);

    /** Registers a procedure. The stage yields the handle for unregistering. */
    CompletionStage<Handle> register(Uri procedure, Dict options, CallHandler handler);

    /** Returns {@code false} once the session has left its realm or was terminated. */
    boolean isOpen();

    /** Returns a stage that completes once {@link #isOpen} returns {@code false}. */
    CompletionStage<Void> whenClosed();

    /**
     * Charges state that the client keeps for this session to the realm's memory budget, until it
     * is released or the session ends. Must be called on the session's thread.
     *
     * @return {@code false}, charging nothing, if the budget refuses it or the session has ended
     */
    boolean reserveMemory(long bytes);

    /** Releases bytes of {@link #reserveMemory}. Must be called on the session's thread. */
    void releaseMemory(long bytes);

    /**
     * Counts a request that the client answers itself toward the realm's rate quotas. Must be
     * called on the session's thread.
     *
     * @throws WampException if a rate is exceeded
     */
    void chargeRequest();

    /**
     * Runs a short task later on the session's thread, also if the session has ended. Its time
     * counts for the session's realm, and it waits while that realm has had more than its share.
     * Use this for work whose cost a client controls, so that it does not delay other realms.
     */
    void execute(Runnable task);

    /** Leaves the realm. Pending calls fail, and subscriptions and registrations are removed. */
    @Override
    void close();

    /** A call in progress. */
    @ProviderType
    interface Call {
        /** Returns the final result. The stage fails with {@link WampException} on ERROR. */
        CompletionStage<Result> result();

        /**
         * Cancels the call. The result fails with {@code wamp.error.canceled}, and the callee is
         * notified.
         */
        void cancel();
    }

    /** The final result of a call. */
    record Result(Dict details, Payload payload) {}

    /** Receives progressive results in order. The payload is detached and may be stored. */
    @ConsumerType
    @FunctionalInterface
    interface ProgressHandler {
        void onProgress(Dict details, Payload payload);

        /**
         * Called on the session's loop after each part. If a stage is returned, the router stops
         * reading from the callee until it completes. That delays the callee's other callers too,
         * so the stage must complete within a bounded time.
         */
        default Optional<CompletionStage<?>> backPressure() {
            return Optional.empty();
        }
    }

    /** A subscription or registration of the session. */
    @ProviderType
    interface Handle {
        /** Returns the subscription or registration ID. */
        long id();

        /** Unsubscribes or unregisters. */
        CompletionStage<Void> release();
    }

    /** Receives events. The payload is detached and may be stored and shared. */
    @ConsumerType
    interface EventHandler {
        void onEvent(long publication, Dict details, Payload payload);

        /**
         * Called when the router has ended the subscription, as it does when the session loses the
         * permission. No event follows, and the handle needs no release.
         */
        default void onRevoked() {}
    }

    /**
     * Handles invocations. If the stage fails with {@link WampException}, that error is sent to the
     * caller; any other failure is logged and sent as {@code wamp.error.runtime_error}. When the
     * result is no longer needed, the returned future is canceled, unless it is a minimal stage.
     *
     * <p>The payload is charged to the realm's memory budget until the stage completes, and the
     * router rejects further calls when that is exhausted. A handler that keeps decoded arguments
     * must limit them itself.
     */
    @ConsumerType
    interface CallHandler {
        CompletionStage<Payload> onCall(Dict details, Payload payload);
    }
}
