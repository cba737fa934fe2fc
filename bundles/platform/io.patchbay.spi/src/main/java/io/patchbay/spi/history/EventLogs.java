package io.patchbay.spi.history;

import io.patchbay.api.session.WampException;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The event logs of this node, one per history rule. Each holds the events of all nodes. This
 * singleton OSGi service is used by the core, which authorizes the readers.
 *
 * <p>Thread-safe and non-blocking. Operations take effect in call order. Futures complete on the
 * service's threads, which must not be blocked, and fail with a {@link WampException} for the
 * client.
 */
@ProviderType
public interface EventLogs {
    /** The maximum length of {@link LoggedEvent#body}. */
    int MAX_EVENT_BYTES = 24 << 20;

    /** Opens or creates a log, or changes its limits. */
    void open(LogId log, HistoryRule rule);

    /** Closes a log and keeps its events. If it is opened again, readers get a gap after them. */
    void detach(LogId log);

    /** Detaches all other logs of this node, including those that were never opened. */
    void retainOnly(Set<LogId> logs);

    /**
     * Appends an event to some logs.
     *
     * @param body must not be modified afterwards
     * @return a future that completes when this node and the connected nodes have written the
     *     event, or {@code null} if the service has stopped and does not record the event
     * @throws WampException if the disk has no room for the event or hangs; no log has changed
     */
    @Nullable CompletableFuture<Void> append(
            List<LogId> logs, long publication, Uri topic, byte[] body);

    /**
     * Hides the events of a topic that this node has from the readers on all nodes. Call it on each
     * node, because only the publisher's node is sure to have an event.
     *
     * @return a future that completes when this is stored and in effect on this node
     */
    CompletableFuture<Void> clear(LogId log, Uri topic);

    /** Makes the readers of a log get a gap, because events were dispatched but not appended. */
    void reportLoss(LogId log, long events);

    /** Answers {@code wamp.history.read} from the logs that cover the pattern, at least one. */
    void read(HistoryCall call, List<LogId> logs, MatchPolicy match, Uri pattern);

    /** Answers {@code wamp.subscription.get_events} from a log that covers the subscription. */
    void getEvents(HistoryCall call, LogId log, long subscription, MatchPolicy match);

    /** Answers {@code wamp.history.unsubscribe}. */
    void unsubscribe(HistoryCall call);
}
