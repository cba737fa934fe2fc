package io.patchbay.api.session;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A client session inside the router. It is authorized, routed and counted like any other. All
 * methods may be called by any thread and return at once; stages complete on the session's own
 * thread, handlers run there one after another and must not block. A request that the router
 * refuses fails its stage with {@link WampFailure}.
 */
@ProviderType
public interface LocalSession extends Session, AutoCloseable {
    /** Calls; the stage yields the result, which is never asked for in parts. */
    CompletionStage<Payload> call(Uri procedure, Dict options, Payload payload);

    /**
     * Calls, and can give up.
     *
     * @param parts gets what comes before the result, with the option {@code receive_progress}
     */
    Call begin(Uri procedure, Dict options, Payload payload, PartHandler parts);

    /** Publishes; the stage yields the id of the publication once the broker has it. */
    CompletionStage<Long> publish(Uri topic, Dict options, Payload payload);

    /** Subscribes; the stage yields the way to unsubscribe. */
    CompletionStage<Handle> subscribe(Uri topic, Dict options, EventHandler handler);

    /**
     * Keeps what is published on this node from now on, as one who must not miss anything. Nobody
     * sees this as a subscription, and events from other nodes of a cluster do not come: their own
     * nodes have them kept.
     *
     * @param options as for {@link #subscribe}, of which {@code match} counts
     * @return the way to end it, whose id says nothing
     */
    CompletionStage<Handle> keep(Uri topic, Dict options, EventKeeper keeper);

    /** Registers; the stage yields the way to unregister. */
    CompletionStage<Handle> register(Uri procedure, Dict options, CallHandler handler);

    /** Whether it is still in its realm; false once it has left or was ended. */
    boolean isOpen();

    /** Leaves the realm; pending calls fail, subscriptions and registrations end. */
    @Override
    void close();

    /** A call that is under way. */
    @ProviderType
    interface Call {
        CompletionStage<Result> result();

        /** Gives up: the result fails with {@code wamp.error.canceled}, and the callee is told. */
        void cancel();
    }

    /** What a call has led to. */
    record Result(Dict details, Payload payload) {}

    /** Receives results in parts, in their order. The payload is kept: it may be stored. */
    @ConsumerType
    @FunctionalInterface
    interface PartHandler {
        void onPart(Dict details, Payload payload);

        /**
         * Called on the session's loop after each part. If a stage is returned, the router stops
         * reading from the callee until it completes. That delays the callee's other callers too,
         * so the stage must complete within a bounded time.
         */
        default Optional<CompletionStage<?>> backPressure() {
            return Optional.empty();
        }
    }

    /** Something held by the session that can be given back. */
    @ProviderType
    interface Handle {
        long id();

        CompletionStage<Void> release();
    }

    /** Receives events. The payload is kept: it may be stored and shared. */
    @ConsumerType
    interface EventHandler {
        void onEvent(long publication, Dict details, Payload payload);
    }

    /**
     * Keeps events. Called on the threads of the publishers, by several at a time but in order for
     * each of them; must not block. The payload is kept: it may be stored and shared.
     */
    @ConsumerType
    interface EventKeeper {
        /**
         * Takes an event. A publisher that asked for an acknowledgement gets it when the stage is
         * complete, and an ERROR if that fails. Publishers are not read from while a lot waits to
         * be kept.
         *
         * @param details those of the event, and {@code retain} if it was published so
         */
        CompletionStage<Void> keep(long publication, Dict details, Payload payload);
    }

    /**
     * Answers calls. A stage that fails with {@link WampFailure} sends that error to the caller;
     * any other failure is sent as {@code wamp.error.runtime_error} and logged. Once nobody waits
     * for the answer any more its future is canceled; a minimal stage is not.
     */
    @ConsumerType
    interface CallHandler {
        CompletionStage<Payload> onCall(Dict details, Payload payload);
    }
}
