package io.patchbay.spi.presence;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The thread, memory and other nodes of one realm, for its {@link RealmPresence}. All tasks and
 * callbacks run on one event loop, never inline, and count as time of the realm. Confined to that
 * loop, except for {@link #execute}.
 */
@ProviderType
public interface PresenceContext {
    /** Queues a short task. Thread-safe. */
    void execute(Runnable task);

    EventLoopExecutor.Timer schedule(Runnable task, Duration delay);

    /** Applies an action to all items in batches, between which other tasks run. */
    <T> void forEach(Iterator<T> items, Consumer<T> action);

    /** Charges bytes to the realm, or returns {@code false} if it has no room for them. */
    boolean tryReserve(long bytes);

    void release(long bytes);

    /** Returns the names of the other nodes that are reachable. */
    List<String> reachableNodes();

    /** Calls {@link RealmPresence#readLocal} on another node, and then one method of a handler. */
    void query(String node, Uri topic, @Nullable String after, QueryHandler handler);

    /** Receives the outcome of a query. */
    @ConsumerType
    interface QueryHandler {
        /** Receives the page, which is charged until this method returns. */
        void onPage(Dict page);

        /** Called if the node is unreachable, does not respond, or lacks the realm or service. */
        void onAbsent();

        /** Called if the node may have members, but they cannot be read, as for lack of memory. */
        void onFailure();
    }
}
