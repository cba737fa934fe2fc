package io.patchbay.spi.traffic;

import io.patchbay.api.session.Session;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** An OSGi service of the core that exposes the realms of this node. All views are thread-safe. */
@ProviderType
public interface TrafficSource {
    /** Returns the realm, or empty if it is not open. */
    Optional<RealmView> realm(Uri uri);

    /** A realm on this node. */
    @ProviderType
    interface RealmView {
        /** Replaces the realm's only monitor. */
        void setMonitor(TrafficMonitor monitor);

        /** Returns the number of sessions, excluding internal ones. */
        int sessionCount();

        /** Returns a weakly consistent iterator. Do not exhaust it on an event loop. */
        Iterator<SessionView> sessions();

        Optional<SessionView> session(long id);

        /** Returns the nanoseconds that this node's event loops have spent on the realm. */
        long taskNanos();

        /** Returns the members {@code limits}, {@code usage} and {@code exceeded} of the quotas. */
        Map<String, Object> quotaUsage();
    }

    /** A session. Its numbers are read without synchronization, so they are approximate. */
    @ProviderType
    interface SessionView {
        Session session();

        /** Returns the client's name for its software, or an empty string. */
        String agent();

        /** Returns whether the session belongs to a component of the router. */
        boolean isInternal();

        /** Returns whether back-pressure from a receiver keeps the router from reading. */
        boolean isPaused();

        SessionCounters counters();

        /** Returns the number of bytes that wait to be written to the client. */
        long queuedBytes();

        /** Returns the number of unanswered calls that the session has made. */
        int pendingCalls();

        /** Returns the number of invocations that the session has not answered. */
        int pendingInvocations();

        /** Reads up to {@code limit} subscriptions on the session's event loop. */
        CompletionStage<Entries> subscriptions(int limit);

        /** Reads up to {@code limit} registrations on the session's event loop. */
        CompletionStage<Entries> registrations(int limit);
    }

    /** Some subscriptions or registrations of a session, and the number of all of them. */
    record Entries(List<Entry> listed, int total) {}

    /** A subscription or registration. */
    record Entry(long id, Uri uri, MatchPolicy match) {}
}
