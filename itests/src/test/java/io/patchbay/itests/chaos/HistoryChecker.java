package io.patchbay.itests.chaos;

import static io.patchbay.itests.chaos.History.NO_VALUE;

import static java.util.stream.Collectors.groupingBy;

import io.patchbay.itests.chaos.History.Answer;
import io.patchbay.itests.chaos.History.ClearAttempt;
import io.patchbay.itests.chaos.History.Delivery;
import io.patchbay.itests.chaos.History.Disconnect;
import io.patchbay.itests.chaos.History.Entry;
import io.patchbay.itests.chaos.History.FinalValue;
import io.patchbay.itests.chaos.History.Gap;
import io.patchbay.itests.chaos.History.Lookup;
import io.patchbay.itests.chaos.History.Publication;
import io.patchbay.itests.chaos.History.Rejoin;
import io.patchbay.itests.chaos.History.RetainedUpdate;
import io.patchbay.itests.chaos.History.Revocation;
import io.patchbay.itests.chaos.History.Stop;
import io.patchbay.itests.chaos.History.SubscribeThenCall;
import io.patchbay.itests.chaos.History.Use;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Verifies a {@link History} against the cluster's guarantees in {@code guarantees.md}. */
final class HistoryChecker {
    /** A session that ends this soon after a loss may not have received its gap event yet. */
    private static final Duration GAP_DELAY = Duration.ofSeconds(20);

    enum Guarantee {
        REVOCATION_TAKES_EFFECT,
        CREDENTIAL_WORKS_EVERYWHERE,
        NODE_SERVES_ONLY_WHEN_CURRENT,
        SUBSCRIBE_THEN_CALL,
        CAUSAL_ORDER,
        NODES_AGREE,
        EVENTS_ARRIVE_ONCE_IN_ORDER,
        LOSS_IS_REPORTED
    }

    record Violation(Guarantee guarantee, String evidence) {}

    private final List<Entry> entries;
    private final List<Stop> stops;
    private final List<Rejoin> rejoins;
    private final Map<Long, List<Gap>> gaps;
    private final Map<Long, List<Disconnect>> disconnects;
    private final Map<String, List<Publication>> publications;
    private final List<Violation> violations = new ArrayList<>();

    private HistoryChecker(List<Entry> entries) {
        this.entries = entries;
        this.stops = all(Stop.class);
        this.rejoins = all(Rejoin.class);
        this.gaps = index(Gap.class, Gap::session);
        this.disconnects = index(Disconnect.class, Disconnect::session);
        this.publications = index(Publication.class, Publication::stream);
    }

    /** Returns the violations, assuming that no event is still under way. */
    static List<Violation> check(List<Entry> entries) {
        var checker = new HistoryChecker(entries);
        checker.checkCredentials();
        checker.checkRoutes();
        checker.checkRetainedEvents();
        checker.checkStreams();
        return checker.violations;
    }

    private <T extends Entry> List<T> all(Class<T> type) {
        return entries.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private <K, T extends Entry> Map<K, List<T>> index(Class<T> type, Function<T, K> key) {
        return all(type).stream().collect(groupingBy(key));
    }

    private void report(Guarantee guarantee, Object... evidence) {
        violations.add(new Violation(guarantee, List.of(evidence).toString()));
    }

    private boolean hasStoppedSince(int node, long time) {
        return stops.stream().anyMatch(stop -> stop.node() == node && stop.time() > time);
    }

    private void checkCredentials() {
        Map<String, List<Revocation>> byUser = index(Revocation.class, Revocation::user);
        for (Use use : all(Use.class)) {
            List<Revocation> revocations = byUser.getOrDefault(use.user(), List.of());
            if (use.answer() == Answer.ACCEPTED) {
                revocations.forEach(revocation -> checkAcceptance(use, revocation));
            } else if (isDefinitive(use)
                    && revocations.stream().noneMatch(other -> other.start() < use.end())) {
                report(Guarantee.CREDENTIAL_WORKS_EVERYWHERE, use);
            }
        }
    }

    private static boolean isDefinitive(Use use) {
        return use.answer() == Answer.REFUSED || use.isFinal();
    }

    /** Any other node may accept the credential, because it may be cut off. */
    private void checkAcceptance(Use use, Revocation revocation) {
        if (!revocation.isAcknowledged() || use.start() < revocation.end()) {
            return;
        }
        if (use.isFinal() || use.node() == revocation.node()) {
            report(Guarantee.REVOCATION_TAKES_EFFECT, revocation, use);
        } else if (hasRejoined(use.node(), revocation.end(), use.start())) {
            report(Guarantee.NODE_SERVES_ONLY_WHEN_CURRENT, revocation, use);
        }
    }

    private boolean hasRejoined(int node, long from, long to) {
        return rejoins.stream()
                .filter(rejoin -> rejoin.node() == node)
                .anyMatch(rejoin -> from < rejoin.time() && rejoin.time() < to);
    }

    private void checkRoutes() {
        for (Lookup lookup : all(Lookup.class)) {
            if (!lookup.isFound()
                    && hasRejoined(lookup.node(), lookup.registered(), lookup.start())) {
                report(Guarantee.NODE_SERVES_ONLY_WHEN_CURRENT, lookup);
            }
        }
    }

    private void checkRetainedEvents() {
        Map<String, List<RetainedUpdate>> byTopic =
                index(RetainedUpdate.class, RetainedUpdate::topic);
        Set<String> cleared = index(ClearAttempt.class, ClearAttempt::topic).keySet();
        for (RetainedUpdate update : all(RetainedUpdate.class)) {
            if (isUndone(update, update.after(), byTopic.get(update.topic()), cleared)) {
                report(Guarantee.CAUSAL_ORDER, update);
            }
        }
        for (List<FinalValue> values : index(FinalValue.class, FinalValue::topic).values()) {
            FinalValue first = values.getFirst();
            if (values.stream().anyMatch(other -> other.value() != first.value())) {
                report(Guarantee.NODES_AGREE, values);
                continue;
            }
            // Retained events are kept in memory, so an update can end with its node.
            List<RetainedUpdate> updates = byTopic.getOrDefault(first.topic(), List.of());
            updates.stream()
                    .filter(update -> !hasStoppedSince(update.node(), update.start()))
                    .filter(update -> isUndone(update, first.value(), updates, cleared))
                    .forEach(update -> report(Guarantee.CAUSAL_ORDER, update, first));
        }
    }

    /** Returns whether a value is one that the update has replaced, directly or indirectly. */
    private static boolean isUndone(
            RetainedUpdate update, long value, List<RetainedUpdate> updates, Set<String> cleared) {
        if (value == NO_VALUE) {
            return !cleared.contains(update.topic());
        }
        var replaced = new HashSet<>(Set.of(update.before()));
        for (RetainedUpdate earlier : updates.reversed()) {
            if (earlier.written() != NO_VALUE && replaced.contains(earlier.written())) {
                replaced.add(earlier.before());
            }
        }
        return replaced.contains(value);
    }

    private record Subscription(long session, String stream) {}

    private void checkStreams() {
        Map<Subscription, List<Delivery>> deliveries =
                index(Delivery.class, each -> new Subscription(each.session(), each.stream()));
        for (List<Delivery> received : deliveries.values()) {
            checkOrder(received);
            checkLosses(received);
        }
        for (SubscribeThenCall call : all(SubscribeThenCall.class)) {
            boolean isMissed =
                    !deliveries.containsKey(new Subscription(call.session(), call.stream()))
                            && !disconnects.containsKey(call.session());
            for (Publication event : publications.getOrDefault(call.stream(), List.of())) {
                if (isMissed && !isReported(event, call.session(), call.start())) {
                    report(Guarantee.SUBSCRIBE_THEN_CALL, call, event);
                }
            }
        }
    }

    private void checkOrder(List<Delivery> received) {
        for (int i = 1; i < received.size(); i++) {
            if (received.get(i).number() <= received.get(i - 1).number()) {
                report(Guarantee.EVENTS_ARRIVE_ONCE_IN_ORDER, received.subList(i - 1, i + 1));
            }
        }
    }

    /** Events before the first delivery may have been published before the subscription. */
    private void checkLosses(List<Delivery> received) {
        Delivery first = received.getFirst();
        long lastDue = lastDueNumber(received);
        Map<Long, Delivery> byNumber =
                received.stream()
                        .collect(Collectors.toMap(Delivery::number, each -> each, (a, b) -> a));
        Delivery previous = first;
        for (Publication event : publications.getOrDefault(first.stream(), List.of())) {
            boolean isDue = first.number() < event.number() && event.number() <= lastDue;
            if (byNumber.containsKey(event.number())) {
                previous = byNumber.get(event.number());
            } else if (isDue && !isReported(event, first.session(), previous.time())) {
                report(Guarantee.LOSS_IS_REPORTED, previous, event);
                return;
            }
        }
    }

    /** Returns the number up to which a session must know of every loss. */
    private long lastDueNumber(List<Delivery> received) {
        List<Disconnect> ends = disconnects.get(received.getFirst().session());
        if (ends == null) {
            return Long.MAX_VALUE;
        }
        return received.stream()
                .filter(each -> ends.getFirst().time() - each.time() > GAP_DELAY.toNanos())
                .mapToLong(Delivery::number)
                .max()
                .orElse(0);
    }

    /**
     * Returns whether a gap event follows a lost event, so that state reloaded then includes it. A
     * node that has stopped cannot report, so a gap at the start of the outage then suffices.
     */
    private boolean isReported(Publication lost, long session, long outageStart) {
        long earliest =
                hasStoppedSince(lost.node(), lost.start())
                        ? Math.min(outageStart, lost.start())
                        : lost.start();
        return gaps.getOrDefault(session, List.of()).stream()
                .anyMatch(gap -> gap.node() == lost.node() && gap.time() > earliest);
    }
}
