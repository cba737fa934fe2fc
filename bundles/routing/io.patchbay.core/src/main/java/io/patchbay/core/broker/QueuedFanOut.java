package io.patchbay.core.broker;

import io.patchbay.core.runtime.FanOutQueue;
import io.patchbay.core.session.EncodedEvent;
import io.patchbay.core.session.RouterSession;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An event that waits in a {@link FanOutQueue}. Confined to the subscribers' event loop. */
final class QueuedFanOut implements FanOutQueue.FanOut {
    private static final Logger LOG = LoggerFactory.getLogger(QueuedFanOut.class);

    private final Subscription subscription;
    private final PerLoopSubscribers receivers;
    private final EncodedEvent event;
    private final Publication publication;
    private boolean hasFailed;

    QueuedFanOut(
            Subscription subscription,
            PerLoopSubscribers receivers,
            EncodedEvent event,
            Publication publication) {
        this.subscription = subscription;
        this.receivers = receivers;
        this.event = event;
        this.publication = publication;
    }

    @Override
    public PerLoopSubscribers receivers() {
        return receivers;
    }

    @Override
    public long heapSize() {
        return publication.heapSize();
    }

    @Override
    public void deliverTo(FanOutQueue.Receiver receiver) {
        Subscriber subscriber = ((BrokerSession) receiver).subscriptions().get(subscription.id());
        if (subscriber == null || subscriber.subscription != subscription) {
            return;
        }
        try {
            PerLoopSubscribers.deliver(event, publication, subscriber);
        } catch (RuntimeException e) {
            // The caller may be handling a message of a session that has no part in the failure.
            onFailure(subscriber.session, e);
        }
    }

    private void onFailure(RouterSession session, RuntimeException cause) {
        session.counters().eventsDropped.increment();
        session.countDrops(1);
        publication.publisher().onEventLost();
        if (!hasFailed) {
            hasFailed = true;
            session.counters().internalErrors.increment();
            LOG.error("Failed to deliver an event of topic {}", publication.topic, cause);
        }
    }
}
