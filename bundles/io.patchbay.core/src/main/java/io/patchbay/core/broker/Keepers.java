package io.patchbay.core.broker;

import io.patchbay.core.registry.Registry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Who keeps what is published on this node, by topic. Any thread. */
final class Keepers {
    private final Registry<Keeper[]> topics;
    private final AtomicInteger count = new AtomicInteger();

    Keepers(Uri realm) {
        this.topics = new Registry<>(realm);
    }

    boolean isEmpty() {
        return count.get() == 0;
    }

    /** Whether one more may be added. */
    boolean accepts(MatchPolicy match, Uri topic) {
        return topics.accepts(match, topic);
    }

    void add(Keeper keeper) {
        count.incrementAndGet();
        topics.change(keeper.match, keeper.topic, (members, ids) -> with(members, keeper));
    }

    private static Keeper[] with(Keeper @Nullable [] members, Keeper keeper) {
        if (members == null) {
            return new Keeper[] {keeper};
        }
        Keeper[] grown = Arrays.copyOf(members, members.length + 1);
        grown[members.length] = keeper;
        return grown;
    }

    void remove(Keeper keeper) {
        topics.change(keeper.match, keeper.topic, (members, ids) -> without(members, keeper));
        count.decrementAndGet();
    }

    private static Keeper @Nullable [] without(Keeper @Nullable [] members, Keeper keeper) {
        Keeper[] rest =
                members == null
                        ? new Keeper[0]
                        : Arrays.stream(members)
                                .filter(member -> member != keeper)
                                .toArray(Keeper[]::new);
        return rest.length == 0 ? null : rest;
    }

    /**
     * Hands an event to all who keep it. On the publisher's loop.
     *
     * @return complete once all of them have it
     */
    CompletableFuture<Void> keep(Publication publication, RouterSession publisher, Uri topic) {
        var all = new All(publication, publisher);
        topics.forEachMatch(topic, all::accept);
        return all.kept;
    }

    /** Complete once both are. */
    static CompletableFuture<Void> both(
            CompletableFuture<Void> one, CompletableFuture<Void> other) {
        return one == History.NOTHING ? other : CompletableFuture.allOf(one, other);
    }

    /** Goes through the keepers of one event, of whom there is seldom more than one. */
    private static final class All {
        private final Publication publication;
        private final RouterSession publisher;
        private CompletableFuture<Void> kept = History.NOTHING;

        All(Publication publication, RouterSession publisher) {
            this.publication = publication;
            this.publisher = publisher;
        }

        void accept(Keeper[] keepers) {
            for (Keeper keeper : keepers) {
                if (keeper.isEligible.test(publication)) {
                    kept = both(kept, keeper.keep(publication, publisher));
                }
            }
        }
    }
}
