package io.patchbay.spi.session;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Passes the events published on this node to sinks that must not miss any. A tap needs no session,
 * so it can precede its realm and outlive its bundle. A service of the core. Thread-safe.
 */
@ProviderType
public interface EventTaps {
    /**
     * Opens a tap, which is in effect when this method returns. If the realm is created later, the
     * tap is attached before any session can join. Taps are not subject to authorization.
     *
     * @param owner matched against the exclude and eligible lists of publishers
     */
    Tap openTap(Identity owner, Uri realm, MatchPolicy match, Uri topic, TapHandler sink);

    /**
     * Declares that the owner has opened all of its taps, and closes its suspended ones. If the
     * bridge bundle is present when the core starts, no realm opens before the first call. Blocks
     * while the realms open.
     */
    void markAttached(Identity owner);

    /**
     * An open tap. A concurrent publication may still reach the sink after it is closed or
     * suspended.
     */
    @ProviderType
    interface Tap extends AutoCloseable {
        /** Returns why the tap receives nothing: the realm is missing or rejects the topic. */
        Optional<String> error();

        /**
         * Releases the sink but keeps the tap until {@link #markAttached} is called or the bridge
         * bundle is removed. Matching events are counted as rejected, and publishers that request
         * an acknowledgement get {@code wamp.error.unavailable}.
         */
        void suspend();

        /** Removes the tap, unless it is suspended. Idempotent. */
        @Override
        void close();
    }

    /**
     * Receives the events of a publish tap. Called concurrently on the publishers' threads, in
     * order per publisher; must not block. The payload is detached and may be stored and shared.
     */
    @ConsumerType
    interface TapHandler {
        /**
         * Handles a published event. A publisher that requested an acknowledgement receives
         * PUBLISHED when the stage completes, or ERROR if it fails. The router applies
         * back-pressure to publishers while too much is pending.
         *
         * @param details the event details, plus {@code retain} if the publisher set it
         */
        CompletionStage<Void> onPublish(long publication, Dict details, Payload payload);

        /**
         * Checks an event whose publisher has requested an acknowledgement, before anyone receives
         * it. {@link #onPublish} does not follow if another sink refuses the event.
         *
         * @throws WampException to refuse the publication with that error
         */
        default void admit(Dict details, Payload payload) {}

        /** Returns whether the sink also receives events whose eligible lists omit its owner. */
        default boolean includesPrivateEvents() {
            return false;
        }

        /** Reports a matching event that the publisher's eligible or exclude lists withhold. */
        default void onWithheld() {}

        /** Returns the name of the sink in traces, such as {@code mapping orders}. */
        default String name() {
            return "a sink";
        }
    }
}
