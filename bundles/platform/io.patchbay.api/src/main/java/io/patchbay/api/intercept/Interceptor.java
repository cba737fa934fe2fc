package io.patchbay.api.intercept;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.Ambiguity;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Inspects, rejects or transforms the messages of selected URIs. Registered as an OSGi service.
 *
 * <p>A message is intercepted once, after its authorization, on the node of its publisher or
 * caller. This includes the messages of gateways, bridges, relays and other in-process sessions,
 * and testaments when they are published. Subscribers, retained events, the event history and
 * bridges get the outcome. Reserved URIs, such as {@code wamp.*} and {@code bondy.*}, and the
 * router's calls of dynamic authenticators and authorizers are never intercepted.
 *
 * <p>Interceptors fail closed. While a deployed bundle that imports this package lacks one of its
 * interceptors, the node rejects the messages that the interceptor selected last with {@code
 * wamp.error.unavailable}, or all messages that can be intercepted if it has not selected any since
 * the node started. A bundle that is added to a running node rejects nothing while it starts.
 */
@ConsumerType
public interface Interceptor {
    /**
     * Receives the handle with which this interceptor selects its messages. The interceptor counts
     * as missing until it has called {@link InterceptorScope#select}, now or later. Called before
     * any message, and again with a new handle if the core restarts; must not block.
     */
    void attach(InterceptorScope scope);

    /**
     * Decides what happens to a selected message. Called concurrently on event loops, in order per
     * publisher or caller; must not block. An exception rejects the message with {@link
     * io.patchbay.api.session.WampException#INTERCEPTOR_FAILED}.
     */
    Verdict intercept(InterceptedMessage message);

    /**
     * Decides in place of {@link #intercept}, under the same conditions, on a message whose
     * receiver may read other values than this interceptor. Rejects it by default. Accept it only
     * if no rule depends on its payload, for example in an interceptor that only logs.
     */
    default Verdict interceptAmbiguous(InterceptedMessage message, Ambiguity ambiguity) {
        // The field of a response could reveal keys that an interceptor hides from the caller.
        return switch (message.kind()) {
            case PUBLICATION, CALL ->
                    Verdict.reject(WampError.INVALID_ARGUMENT, ambiguity.describe());
            case RESULT, ERROR ->
                    Verdict.reject(
                            WampException.INVALID_RESULT,
                            "the callee's payload is ambiguous: it has " + ambiguity.cause());
        };
    }

    /**
     * Returns the constant position of this interceptor. Publications and calls pass the
     * interceptors in ascending order, then by bundle name and {@link #name}; results and errors
     * pass them in reverse. Each interceptor sees the payload that the previous one left, and the
     * first rejection is final.
     */
    default int order() {
        return 0;
    }

    /** Returns the constant name for traces and explanations. */
    default String name() {
        return getClass().getSimpleName();
    }
}
