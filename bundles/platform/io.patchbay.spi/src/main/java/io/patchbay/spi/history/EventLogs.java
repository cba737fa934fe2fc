package io.patchbay.spi.history;

import io.patchbay.api.session.WampException;
import io.patchbay.spi.realm.HistoryRule;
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
    /** The error for a position after which events are lost. */
    Uri GAP = Uri.of("wamp.error.history_gap");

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

    /** Makes the readers of a log get a gap, because events were dispatched but not appended. */
    void reportLoss(LogId log, long events);

    /**
     * Reads the events after a position. Canceling the future ends the wait.
     *
     * <p>The error {@link #GAP} has two keyword arguments: {@code position} is the end of the log,
     * and {@code oldest} the first position after the gap.
     */
    CompletableFuture<EventPage> read(ReadRequest request, EventReader reader);

    /** Searches the retained events, in their order in the log or in reverse. */
    CompletableFuture<EventPage> query(EventQuery query, EventReader reader);

    /** Deletes a durable subscription. The result tells whether it existed. */
    CompletableFuture<Boolean> unsubscribe(SubscriptionName name);
}
