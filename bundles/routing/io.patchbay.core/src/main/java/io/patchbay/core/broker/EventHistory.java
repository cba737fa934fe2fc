package io.patchbay.core.broker;

import io.patchbay.api.session.WampException;
import io.patchbay.core.session.RealmPolicy;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.support.memory.StorageAccount;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.EncodeLimitException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The history rules of a realm. It appends each publication to the log of every rule that matches,
 * so that a log is complete for its pattern whatever the other rules are. Thread-safe.
 *
 * <p>Specification: Advanced Profile, "Event History".
 */
public final class EventHistory {
    static final CompletableFuture<Void> COMPLETED = CompletableFuture.completedFuture(null);

    /** The heap size of a queued event in addition to its body. */
    private static final int QUEUED_EVENT_BYTES = 256;

    private static final NoRule NO_RULE = new NoRule();
    private static final Refused NOT_RECORDED =
            new Refused(
                    WampError.UNAVAILABLE,
                    "its history cannot record it, because the event log is not running, its queue is full, or the event is too large");

    /** The outcome of {@link #append}. */
    sealed interface AppendResult {}

    /** No history rule matches the topic. */
    record NoRule() implements AppendResult {}

    /**
     * The logs have queued the event.
     *
     * @param stored completes when it is stored
     */
    record Accepted(CompletableFuture<Void> stored) implements AppendResult {}

    /**
     * No log has the event. It must not be dispatched, because readers would miss it without a gap.
     *
     * @param text the reason, which the publisher may see
     */
    record Refused(Uri error, String text) implements AppendResult {}

    private final Uri realm;
    private final long generation;
    private final EventLogBinding binding;
    private final StorageAccount queuedEvents;
    private final PendingWrites pendingWrites = new PendingWrites();
    private volatile List<LogId> logs = List.of();

    EventHistory(RealmPolicy policy, EventLogBinding binding) {
        this.realm = policy.uri();
        this.generation = policy.security().generation();
        this.binding = binding;
        this.queuedEvents = policy.memory().openStorage("the write queue of the event history");
    }

    void releaseMemory() {
        queuedEvents.close();
    }

    boolean isEmpty() {
        return logs.isEmpty();
    }

    public EventLogBinding binding() {
        return binding;
    }

    /** Returns the logs in the order of their rules. */
    List<LogId> logs() {
        return logs;
    }

    /** Replaces the rules. A log keeps its events if a rule with the same pattern remains. */
    synchronized void setRules(List<HistoryRule> rules) {
        var byLog = new LinkedHashMap<LogId, HistoryRule>();
        rules.forEach(
                rule ->
                        byLog.putIfAbsent(
                                new LogId(realm, generation, rule.match(), rule.uri()), rule));
        List<LogId> previous = logs;
        logs = List.copyOf(byLog.keySet());
        // Only now, because readers expect an open log to have all later events.
        byLog.forEach(binding::open);
        previous.stream().filter(log -> !byLog.containsKey(log)).forEach(binding::detach);
    }

    /** Returns the logs that record every topic that the pattern matches. */
    public List<LogId> logsCovering(MatchPolicy match, Uri pattern) {
        return logs.stream()
                .filter(log -> UriPatterns.covers(log.match(), log.uri(), match, pattern))
                .toList();
    }

    /** Returns a future for which a publication must wait, because the logs are restarting. */
    public CompletableFuture<Void> whenWritable(Uri topic) {
        boolean mustWait =
                !isEmpty()
                        && binding.service() == null
                        && !logsCovering(MatchPolicy.EXACT, topic).isEmpty();
        return mustWait ? binding.whenBound() : COMPLETED;
    }

    /** Appends an event to the logs that match its topic. Runs on the publisher's event loop. */
    AppendResult append(Publication publication, RouterSession publisher) {
        List<LogId> matching = isEmpty() ? List.of() : logsMatching(publication.topic);
        if (matching.isEmpty()) {
            return NO_RULE;
        }
        byte[] body = encode(publication);
        if (body == null) {
            return NOT_RECORDED;
        }
        long eventBytes =
                (long) QUEUED_EVENT_BYTES + publication.topic.toString().length() + body.length;
        // Each log copies the event into its write buffer.
        long bytes = eventBytes * matching.size();
        if (!queuedEvents.tryReserve(bytes)) {
            return NOT_RECORDED;
        }
        CompletableFuture<Void> stored;
        try {
            stored = binding.append(matching, publication.id, publication.topic, body);
        } catch (WampException refused) {
            queuedEvents.release(bytes);
            return new Refused(refused.error(), refused.text());
        }
        if (stored == null) {
            queuedEvents.release(bytes);
            return NOT_RECORDED;
        }
        stored.whenComplete((done, failure) -> queuedEvents.release(bytes));
        pendingWrites.add(stored, (long) body.length * matching.size(), publisher);
        return new Accepted(stored);
    }

    /** Appends an event that is dispatched in any case. If it is refused, readers get a gap. */
    void appendOrReportLoss(Publication publication, RouterSession publisher) {
        if (append(publication, publisher) instanceof Refused) {
            logsMatching(publication.topic).forEach(binding::reportLoss);
        }
    }

    private List<LogId> logsMatching(Uri topic) {
        List<LogId> matching = new ArrayList<>(1);
        for (LogId log : logs) {
            if (log.match().matches(log.uri(), topic)) {
                matching.add(log);
            }
        }
        return matching;
    }

    /** Returns the body of an event, or {@code null} if it is too large. */
    private static byte @Nullable [] encode(Publication publication) {
        try {
            byte[] body = publication.toHistoryBody();
            return body.length <= EventLogs.MAX_EVENT_BYTES ? body : null;
        } catch (EncodeLimitException e) {
            return null;
        }
    }
}
