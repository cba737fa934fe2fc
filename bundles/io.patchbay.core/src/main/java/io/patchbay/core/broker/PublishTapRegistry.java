package io.patchbay.core.broker;

import io.patchbay.core.registry.UriRegistry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** The publish taps of a realm on this node, indexed by topic. Thread-safe. */
final class PublishTapRegistry {
    private final UriRegistry<PublishTap[]> topics;
    private final AtomicInteger count = new AtomicInteger();

    PublishTapRegistry(Uri realm) {
        this.topics = new UriRegistry<>(realm);
    }

    boolean isEmpty() {
        return count.get() == 0;
    }

    /** Returns whether the pattern is within the registry's limits. */
    boolean accepts(MatchPolicy match, Uri topic) {
        return topics.accepts(match, topic);
    }

    void add(PublishTap tap) {
        count.incrementAndGet();
        topics.compute(tap.match, tap.topic, (taps, ids) -> with(taps, tap));
    }

    private static PublishTap[] with(PublishTap @Nullable [] taps, PublishTap tap) {
        if (taps == null) {
            return new PublishTap[] {tap};
        }
        PublishTap[] grown = Arrays.copyOf(taps, taps.length + 1);
        grown[taps.length] = tap;
        return grown;
    }

    void remove(PublishTap tap) {
        topics.compute(tap.match, tap.topic, (taps, ids) -> without(taps, tap));
        count.decrementAndGet();
    }

    private static PublishTap @Nullable [] without(PublishTap @Nullable [] taps, PublishTap tap) {
        PublishTap[] remaining =
                taps == null
                        ? new PublishTap[0]
                        : Arrays.stream(taps)
                                .filter(existing -> existing != tap)
                                .toArray(PublishTap[]::new);
        return remaining.length == 0 ? null : remaining;
    }

    /**
     * Passes an event to all matching taps. Runs on the publisher's event loop.
     *
     * @return a future that completes when all taps have handled the event
     */
    CompletableFuture<Void> dispatch(Publication publication, RouterSession publisher, Uri topic) {
        var visitor = new TapVisitor(publication, publisher);
        topics.forEachMatch(topic, visitor::accept);
        return visitor.stored;
    }

    /** Returns a future that completes when both futures have completed. */
    static CompletableFuture<Void> both(
            CompletableFuture<Void> first, CompletableFuture<Void> second) {
        return first == History.COMPLETED ? second : CompletableFuture.allOf(first, second);
    }

    /** Dispatches one event to its taps and combines their futures. Optimized for a single tap. */
    private static final class TapVisitor {
        private final Publication publication;
        private final RouterSession publisher;
        private CompletableFuture<Void> stored = History.COMPLETED;

        TapVisitor(Publication publication, RouterSession publisher) {
            this.publication = publication;
            this.publisher = publisher;
        }

        void accept(PublishTap[] taps) {
            for (PublishTap tap : taps) {
                if (publication.isEligible(tap.owner)) {
                    stored = both(stored, tap.dispatch(publication, publisher));
                }
            }
        }
    }
}
