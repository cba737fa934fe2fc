package io.patchbay.core.meta;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.core.broker.Subscription;
import io.patchbay.core.dealer.Callee;
import io.patchbay.core.dealer.Registration;
import io.patchbay.core.dealer.RemoteDealer;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.registry.UriPattern;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Queries for a realm's callees and subscribers on this node. Management procedures merge the
 * results of all nodes. Thread-safe, but scans can be slow and must not run on an event loop.
 */
record LocalRegistryQueries(Realm realm) {
    /** The node query with which a meta procedure finds a subscription of another node. */
    static final Uri GET_SUBSCRIPTIONS = Uri.of("bondy.subscription.get");

    static final Long ANY = 0L;

    void getSubscriptions(MetaCall call) {
        call.respondWith(encode(get(RegistryKind.SUBSCRIPTION, call.list(0, "ids"))));
    }

    static List<?> encode(List<EntryReport> reports) {
        return reports.stream().map(EntryReport::encode).toList();
    }

    /**
     * Returns the session IDs of local callees, excluding trusted sessions.
     *
     * @param procedure a procedure URI, a registration ID or {@link #ANY}
     */
    List<Long> callees(Object procedure, long limit) {
        var registry = realm.dealer().registry();
        var sessions = new LinkedHashSet<Long>();
        if (procedure.equals(ANY)) {
            Iterator<Registration> entries = registry.entries();
            while (sessions.size() < limit && entries.hasNext()) {
                addSessions(entries.next(), sessions, limit);
            }
        } else if (procedure instanceof Long id) {
            Registration registration = registry.get(id);
            if (registration != null) {
                addSessions(registration, sessions, limit);
            }
        } else {
            registry.forEachMatch(
                    Uri.of(procedure.toString()),
                    registration -> addSessions(registration, sessions, limit));
        }
        return List.copyOf(sessions);
    }

    private static void addSessions(Registration registration, Set<Long> target, long limit) {
        sessions(registration).takeWhile(id -> target.size() < limit).forEach(target::add);
    }

    /**
     * Returns the session IDs of a registration's local callees, excluding trusted sessions. A
     * session can occur more than once.
     */
    private static Stream<Long> sessions(Registration registration) {
        return registration.callees().stream()
                .map(Callee::session)
                .filter(session -> !session.isTrusted())
                .map(RouterSession::id);
    }

    /** Returns the IDs of a session's registrations. */
    List<Long> registrations(long session, long limit) {
        Stream<Registration> all = realm.dealer().registry().stream();
        return all.filter(entry -> sessions(entry).anyMatch(id -> id == session))
                .limit(limit)
                .map(Registration::id)
                .toList();
    }

    /** Returns one page in ascending ID order. Concurrent changes may or may not be reflected. */
    List<EntryReport> list(RegistryKind kind, PageRequest page, String search) {
        Predicate<String> filter = ManagementCall.searchFilter(search);
        return kind.registry(realm)
                .streamFrom(page.firstId())
                .filter(entry -> filter.test(entry.uri().toString()) && isVisible(entry))
                .limit(page.limit())
                .map(this::report)
                .toList();
    }

    /** Returns those of the entries that exist on this node. */
    List<EntryReport> get(RegistryKind kind, List<?> ids) {
        var reports = new ArrayList<EntryReport>();
        for (Object id : ids) {
            RegistryEntry entry = kind.registry(realm).get(((Number) id).longValue());
            if (entry != null && isVisible(entry)) {
                reports.add(report(entry));
            }
        }
        return reports;
    }

    /**
     * Counts the local sessions of all entries, but only those entries that no other node counts.
     *
     * @param isRequester whether this node adds up the summaries
     * @param isOnlyNode whether no other node is asked
     */
    RegistrySummary summary(RegistryKind kind, boolean isRequester, boolean isOnlyNode) {
        var summary = new RegistrySummary();
        kind.registry(realm).stream()
                .filter(LocalRegistryQueries::isVisible)
                .forEach(
                        entry ->
                                summary.add(
                                        report(entry),
                                        isOnlyNode || isCountedHere(kind, entry, isRequester)));
        return summary;
    }

    /**
     * An entry is counted by the first node, in name order, that has sessions for it. One without
     * sessions exists on all nodes, and is counted by the requester.
     */
    private boolean isCountedHere(RegistryKind kind, RegistryEntry entry, boolean isRequester) {
        UriPattern pattern = entry.pattern();
        Stream<RemoteDealer> holders =
                Arrays.stream(realm.advertisingRealms())
                        .filter(peer -> !peer.isDisconnected())
                        .filter(peer -> kind.summary(peer.routes()).contains(pattern));
        return entry.hasLocalSessions()
                ? holders.noneMatch(peer -> peer.node().compareTo(peer.localNodeName()) < 0)
                : isRequester && holders.findAny().isEmpty();
    }

    /** Returns {@code false} for registrations without local callees other than trusted ones. */
    private static boolean isVisible(RegistryEntry entry) {
        return !(entry instanceof Registration registration)
                || sessions(registration).findAny().isPresent();
    }

    private EntryReport report(RegistryEntry entry) {
        String invoke =
                entry instanceof Registration registration ? registration.policy().wireName() : "";
        long sessions =
                entry instanceof Registration registration
                        ? sessions(registration).distinct().count()
                        : ((Subscription) entry).subscriberCount();
        List<String> nodes = sessions == 0 ? List.of() : List.of(realm.peers().localNodeName());
        return new EntryReport(
                entry.id(),
                entry.match(),
                entry.uri(),
                entry.created(),
                invoke,
                sessions,
                nodes,
                firstCallees(entry));
    }

    private static List<EntryReport.NamedSession> firstCallees(RegistryEntry entry) {
        if (!(entry instanceof Registration registration)) {
            return List.of();
        }
        return registration.callees().stream()
                .map(Callee::session)
                .filter(session -> !session.isTrusted())
                .map(
                        session ->
                                new EntryReport.NamedSession(
                                        session.id(), session.identity().authid()))
                .distinct()
                .limit(EntryReport.MAX_CALLEES)
                .toList();
    }
}
