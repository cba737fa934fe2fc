package io.patchbay.core.broker;

import io.patchbay.api.session.LocalSession.EventKeeper;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * A tap or a session inside the router that keeps what is published here. Whoever publishes more
 * than is being kept is not read from meanwhile. Any thread.
 */
public final class Keeper {
    private static final Logger LOG = LoggerFactory.getLogger(Keeper.class);
    private static final long PENDING_BYTES = 1L << 20;
    private static final long EVENT_BYTES = 128;

    final Predicate<Publication> isEligible;
    final MatchPolicy match;
    final Uri topic;
    private final EventKeeper handler;
    private final AtomicLong pending = new AtomicLong();

    Keeper(Predicate<Publication> isEligible, MatchPolicy match, Uri topic, EventKeeper handler) {
        this.isEligible = isEligible;
        this.match = match;
        this.topic = topic;
        this.handler = handler;
    }

    /** On the publisher's loop. */
    CompletableFuture<Void> keep(Publication publication, RouterSession publisher) {
        CompletableFuture<Void> kept = handOver(publication);
        if (!kept.isDone()) {
            long bytes = EVENT_BYTES + publication.kept().length();
            boolean isMuch = pending.addAndGet(bytes) > PENDING_BYTES;
            Runnable resume = isMuch ? publisher.suspend() : () -> {};
            kept.whenComplete(
                    (done, failure) -> {
                        pending.addAndGet(-bytes);
                        if (isMuch) {
                            publisher.state().loop().execute(resume);
                        }
                    });
        }
        return kept;
    }

    private CompletableFuture<Void> handOver(Publication publication) {
        try {
            return handler.keep(publication.id, publication.keptDetails(match), publication.kept())
                    .toCompletableFuture();
        } catch (RuntimeException e) {
            LOG.error("An event of {} could not be kept", topic, e);
            return CompletableFuture.failedFuture(e);
        }
    }
}
