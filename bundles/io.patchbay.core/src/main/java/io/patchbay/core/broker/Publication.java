package io.patchbay.core.broker;

import io.patchbay.api.session.Identity;
import io.patchbay.core.cluster.Outpost;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.Sender;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.Event;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * What was published, on its way to each subscription that it matches. Made and handed over on the
 * publisher's loop; {@link #isFor} may be asked anywhere.
 */
final class Publication implements Consumer<Subscription> {
    final long id;
    private final Sender publisher;
    private final Audience audience;
    private final Uri topic;
    private final Dict details;
    private Payload payload;
    private boolean isKept;
    private @Nullable Dict detailsWithTopic;

    /** Where else somebody has subscribed. */
    private Outpost[] elsewhere = Outpost.NONE;

    /** Whether it comes after all that was published before, by whomever. */
    boolean isQueued;

    /** Whether those who subscribe later get it, too. */
    boolean isRetained;

    /** What it is about, so that those who share a subscription know whose it is; or null. */
    @Nullable String resource;

    /**
     * @param publisher who is slowed down if a subscriber does not keep up
     * @param details what all subscribers are told
     */
    Publication(
            long id,
            Sender publisher,
            Audience audience,
            Uri topic,
            Dict details,
            Payload payload) {
        this.id = id;
        this.publisher = publisher;
        this.audience = audience;
        this.topic = topic;
        this.details = details;
        this.payload = payload;
    }

    /** Brings an event to all subscribers, in the order of publication. */
    @Override
    public void accept(Subscription subscription) {
        addElsewhere(subscription.elsewhere());
        LoopGroup[] targets = subscription.groups();
        if (targets.length == 0) {
            return;
        }
        boolean stays = !isQueued && targets.length == 1 && targets[0].home == publisher.state();
        Payload carried = stays ? payload : kept();
        var event =
                new Outgoing(
                        new Event(subscription.id(), id, details(subscription.match()), carried),
                        resource == null ? null : subscription.shardOf(resource));
        for (LoopGroup target : targets) {
            Runnable delivery = () -> target.deliver(event, this);
            if (isQueued) {
                target.home.enqueue(publisher, carried.length(), delivery);
            } else {
                target.home.run(publisher, carried.length(), delivery);
            }
        }
    }

    void addElsewhere(Outpost[] outposts) {
        if (outposts.length > 0) {
            elsewhere = Outpost.union(elsewhere, outposts);
        }
    }

    /** Whether {@link #forward} sends it to anybody. On the publisher's loop. */
    boolean isWantedElsewhere() {
        return elsewhere.length > 0;
    }

    /**
     * Sends it once to each other node where somebody may want it. On the publisher's loop.
     *
     * @param options what the other nodes must know
     */
    void forward(RouterSession session, Dict options) {
        if (isWantedElsewhere()) {
            var message = new Publish(id, options, topic, kept());
            for (Outpost outpost : elsewhere) {
                outpost.publish(session, message, isQueued);
            }
        }
    }

    /** The payload, free to be kept. On the publisher's loop. */
    Payload kept() {
        if (!isKept) {
            payload = payload.kept();
            isKept = true;
        }
        return payload;
    }

    /** What those are told who asked for it by that policy. On the publisher's loop. */
    Dict details(MatchPolicy match) {
        if (match == MatchPolicy.EXACT) {
            return details;
        }
        if (detailsWithTopic == null) {
            detailsWithTopic = details.with("topic", topic.toString());
        }
        return detailsWithTopic;
    }

    /** What those are told who keep it for others: also whether it is retained here. */
    Dict keptDetails(MatchPolicy match) {
        return isRetained ? details(match).with("retain", true) : details(match);
    }

    Sender publisher() {
        return publisher;
    }

    /**
     * What those get who subscribe later.
     *
     * @param published when, as {@link io.patchbay.core.cluster.Moment}
     * @param lifetime in nanoseconds; 0 for ever
     */
    RetainedEvent retained(long published, long lifetime, long bytes) {
        long deadline = publisher.state().loop().nanoTime() + lifetime;
        return new RetainedEvent(
                topic, id, published, details, kept(), audience, deadline, lifetime == 0, bytes);
    }

    /** What those get who ask for what has been, or null if it was for sessions of this time. */
    @Nullable PastEvent past(long published, long bytes) {
        return audience.isLasting()
                ? new PastEvent(
                        new Position(published, id), topic, details, kept(), audience, bytes)
                : null;
    }

    /** Whether the subscriber gets the event. */
    boolean isFor(RouterSession subscriber) {
        return audience.includes(subscriber);
    }

    /** Returns whether a receiver without a session passes the exclude and eligible lists. */
    boolean isFor(Identity receiver) {
        return audience.lists().isEmpty() || audience.includes(receiver);
    }
}
