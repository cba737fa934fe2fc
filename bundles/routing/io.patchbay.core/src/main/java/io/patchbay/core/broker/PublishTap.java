package io.patchbay.core.broker;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.session.EventTaps.TapHandler;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Passes matching events published on this node to a handler, and applies back-pressure to
 * publishers while the handler falls behind. Thread-safe.
 */
public final class PublishTap {
    private static final Logger LOG = LoggerFactory.getLogger(PublishTap.class);

    final Identity owner;
    final MatchPolicy match;
    final Uri topic;
    private final TapHandler handler;
    private final PendingWrites pendingWrites = new PendingWrites();

    PublishTap(Identity owner, MatchPolicy match, Uri topic, TapHandler handler) {
        this.owner = owner;
        this.match = match;
        this.topic = topic;
        this.handler = handler;
    }

    /** Returns whether the eligible and exclude lists of the publication admit the handler. */
    boolean isEligibleFor(Publication publication) {
        return publication.isEligible(owner)
                || (handler.includesPrivateEvents()
                        && publication.filter.withoutEligibleLists().includes(owner));
    }

    /** Throws a {@link WampException} if the handler refuses the publication. */
    void admit(Publication publication) {
        try {
            handler.admit(publication.tapDetails(match), publication.detachedPayload());
        } catch (WampException refused) {
            throw refused;
        } catch (RuntimeException e) {
            PluginGuard.logFailure(
                    LOG,
                    "Event sink '%s' failed to check an event".formatted(owner.authid()),
                    null,
                    e);
        }
    }

    /** Passes the publication to the handler. Runs on the publisher's event loop. */
    CompletableFuture<Void> dispatch(Publication publication, RouterSession publisher) {
        CompletableFuture<Void> stored = invokeHandler(publication);
        publication.hasLocalReceivers = true;
        if (publication.trace.isActive()) {
            traceOutcome(publication.trace, stored);
        }
        if (!stored.isDone()) {
            pendingWrites.add(stored, publication.detachedPayload().length(), publisher);
        }
        return stored;
    }

    /** Reports that the options of the publication withhold it from the handler. */
    void withhold(Publication publication) {
        handler.onWithheld();
        if (publication.trace.isActive()) {
            publication.hasLocalReceivers = true;
            String cause = publication.filter.explainExclusion(0, owner);
            publication.trace.step(TraceStep.Kind.FILTERED, handler.name() + ": " + cause);
        }
    }

    private void traceOutcome(RequestTrace trace, CompletionStage<Void> stored) {
        String sink = handler.name();
        stored.whenComplete(
                (done, failure) -> {
                    if (failure == null) {
                        trace.step(TraceStep.Kind.BRIDGED, sink + " has accepted the event");
                    } else {
                        trace.step(TraceStep.Kind.DROPPED, sink + " could not store the event");
                    }
                });
    }

    private CompletableFuture<Void> invokeHandler(Publication publication) {
        try {
            Dict details = publication.tapDetails(match);
            return handler.onPublish(publication.id, details, publication.detachedPayload())
                    .toCompletableFuture();
        } catch (RuntimeException e) {
            PluginGuard.logFailure(
                    LOG,
                    "Event sink '%s' failed to accept an event for topic %s; the event is not stored"
                            .formatted(owner.authid(), topic),
                    null,
                    e);
            return CompletableFuture.failedFuture(e);
        }
    }
}
