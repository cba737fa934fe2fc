package io.patchbay.core.broker;

import io.patchbay.api.session.Identity;
import io.patchbay.core.registry.UriRegistry;
import io.patchbay.core.runtime.CopyOnWriteArrays;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.session.EventTaps.TapHandler;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The publish taps (in-process observers of published events) of a realm on this node, indexed by
 * topic. Thread-safe.
 */
public final class PublishTapRegistry {
    private final UriRegistry<PublishTap[]> topics;
    private final AtomicInteger count = new AtomicInteger();

    PublishTapRegistry(Uri realm) {
        this.topics = new UriRegistry<>(realm);
    }

    boolean isEmpty() {
        return count.get() == 0;
    }

    /**
     * Passes matching events to the handler until {@link #remove}.
     *
     * @return null if the limit on wildcard patterns is reached
     */
    public @Nullable PublishTap add(
            Identity owner, MatchPolicy match, Uri topic, TapHandler handler) {
        if (!topics.accepts(match, topic)) {
            return null;
        }
        var tap = new PublishTap(owner, match, topic, handler);
        count.incrementAndGet();
        topics.compute(match, topic, (taps, ids) -> with(taps, tap));
        return tap;
    }

    private static PublishTap[] with(PublishTap @Nullable [] taps, PublishTap tap) {
        return taps == null ? new PublishTap[] {tap} : CopyOnWriteArrays.with(taps, tap);
    }

    public void remove(PublishTap tap) {
        topics.compute(tap.match, tap.topic, (taps, ids) -> without(taps, tap));
        count.decrementAndGet();
    }

    private static PublishTap @Nullable [] without(PublishTap @Nullable [] taps, PublishTap tap) {
        PublishTap[] remaining = taps == null ? null : CopyOnWriteArrays.without(taps, tap);
        return remaining == null || remaining.length == 0 ? null : remaining;
    }

    /**
     * Passes an event to all matching taps. Runs on the publisher's event loop.
     *
     * @param earlier the pending write to the event history, or {@code null}
     * @return a future that completes when that write is done and all taps have handled the event,
     *     or {@code null} if there is nothing to wait for
     */
    @Nullable CompletableFuture<Void> dispatch(
            Publication publication,
            RouterSession publisher,
            @Nullable CompletableFuture<Void> earlier) {
        var visitor =
                new Consumer<PublishTap[]>() {
                    @Nullable CompletableFuture<Void> stored = earlier;

                    @Override
                    public void accept(PublishTap[] taps) {
                        for (PublishTap tap : taps) {
                            if (tap.isEligibleFor(publication)) {
                                stored = both(stored, tap.dispatch(publication, publisher));
                            } else {
                                tap.withhold(publication);
                            }
                        }
                    }
                };
        topics.forEachMatch(publication.topic, visitor);
        return visitor.stored;
    }

    /** Lets each tap that would receive the publication {@linkplain PublishTap#admit refuse} it. */
    void admit(Publication publication) {
        topics.forEachMatch(
                publication.topic,
                taps -> {
                    for (PublishTap tap : taps) {
                        if (tap.isEligibleFor(publication)) {
                            tap.admit(publication);
                        }
                    }
                });
    }

    /** Returns a future that completes when both futures have completed. */
    private static CompletableFuture<Void> both(
            @Nullable CompletableFuture<Void> first, CompletableFuture<Void> second) {
        return first == null ? second : CompletableFuture.allOf(first, second);
    }
}
