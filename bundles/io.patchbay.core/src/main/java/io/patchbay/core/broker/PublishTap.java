package io.patchbay.core.broker;

import io.patchbay.api.session.LocalSession.TapHandler;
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
public final class PublishTap {
    private static final Logger LOG = LoggerFactory.getLogger(PublishTap.class);
    private static final long MAX_PENDING_BYTES = 1L << 20;
    private static final long EVENT_OVERHEAD_BYTES = 128;

    final Predicate<Publication> isEligible;
    final MatchPolicy match;
    final Uri topic;
    private final TapHandler handler;
    private final AtomicLong pendingBytes = new AtomicLong();

    PublishTap(
            Predicate<Publication> isEligible, MatchPolicy match, Uri topic, TapHandler handler) {
        this.isEligible = isEligible;
        this.match = match;
        this.topic = topic;
        this.handler = handler;
    }

    /** Passes the publication to the handler. Runs on the publisher's event loop. */
    CompletableFuture<Void> dispatch(Publication publication, RouterSession publisher) {
        CompletableFuture<Void> stored = invokeHandler(publication);
        if (!stored.isDone()) {
            long bytes = EVENT_OVERHEAD_BYTES + publication.detachedPayload().length();
            boolean isOverLimit = pendingBytes.addAndGet(bytes) > MAX_PENDING_BYTES;
            Runnable resume = isOverLimit ? publisher.suspend() : () -> {};
            stored.whenComplete(
                    (done, failure) -> {
                        pendingBytes.addAndGet(-bytes);
                        if (isOverLimit) {
                            publisher.loopState().loop().execute(resume);
                        }
                    });
        }
        return stored;
    }

    private CompletableFuture<Void> invokeHandler(Publication publication) {
        try {
            return handler.onPublish(
                            publication.id,
                            publication.tapDetails(match),
                            publication.detachedPayload())
                    .toCompletableFuture();
        } catch (RuntimeException e) {
            LOG.error("Publish tap on {} failed to handle an event", topic, e);
            return CompletableFuture.failedFuture(e);
        }
    }
}
