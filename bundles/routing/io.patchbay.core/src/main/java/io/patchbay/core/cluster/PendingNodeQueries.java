package io.patchbay.core.cluster;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.registry.LongMap;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/** The outstanding queries to a peer node. Confined to the channel's event loop. */
final class PendingNodeQueries {
    /** Longer than any requester waits. A peer can stay connected and still never respond. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * The most unanswered queries of a realm. The peer answers each when it arrives, so this bounds
     * both the time that it takes from other realms and the answers that it has to buffer.
     */
    static final int MAX_IN_FLIGHT_PER_REALM = 128;

    private final ChannelWriter writer;
    private final EventLoopExecutor loop;

    private final LongMap<Query> queries = new LongMap<>();
    private final Map<Realm, Window> windows = new HashMap<>();
    private long lastRequestId;

    private static final class Window {
        final Queue<Runnable> waiting = new ArrayDeque<>();
        int inFlight;
        boolean isAdvancing;
    }

    private record Query(Consumer<@Nullable Message> callback, EventLoopExecutor.Timer timeout) {
        void complete(@Nullable Message response) {
            timeout.cancel();
            callback.accept(response == null ? null : response.detach());
        }
    }

    PendingNodeQueries(ChannelWriter writer, EventLoopExecutor loop) {
        this.writer = writer;
        this.loop = loop;
    }

    /**
     * Sends a query on behalf of a session. The callback receives {@code null} if the query is too
     * large or times out, or the channel closes.
     */
    void send(Realm realm, long session, Message.Call query, Consumer<@Nullable Message> callback) {
        long id = ++lastRequestId;
        var request = new Message.Call(id, Dict.EMPTY, query.procedure(), query.payload());
        if (writer.send(FrameType.QUERY, realm.clusterName(), session, request)) {
            queries.put(id, new Query(callback, loop.schedule(() -> complete(id, null), TIMEOUT)));
        } else {
            callback.accept(null);
        }
    }

    /** Like {@link #send}, but waits in order while the realm has too many unanswered queries. */
    void sendInOrder(
            Realm realm, long session, Message.Call query, Consumer<@Nullable Message> callback) {
        Window window = windows.computeIfAbsent(realm, key -> new Window());
        Consumer<@Nullable Message> onAnswered =
                response -> {
                    window.inFlight--;
                    callback.accept(response);
                    advance(realm, window, MAX_IN_FLIGHT_PER_REALM);
                };
        window.waiting.add(() -> send(realm, session, query, onAnswered));
        advance(realm, window, MAX_IN_FLIGHT_PER_REALM);
    }

    private void advance(Realm realm, Window window, int limit) {
        if (window.isAdvancing) {
            return; // a query that cannot be sent is answered at once
        }
        window.isAdvancing = true;
        try {
            while (window.inFlight < limit && !window.waiting.isEmpty()) {
                window.inFlight++;
                window.waiting.remove().run();
            }
        } finally {
            window.isAdvancing = false;
        }
        if (window.inFlight == 0) {
            windows.remove(realm, window);
        }
    }

    void onResponse(Message response) {
        if (response instanceof Message.Result result) {
            complete(result.request(), response);
        } else if (response instanceof Message.Error error) {
            complete(error.request(), response);
        }
    }

    private void complete(long id, @Nullable Message response) {
        Query query = queries.remove(id);
        if (query != null) {
            query.complete(response);
        }
    }

    /**
     * Completes all outstanding queries with {@code null}. The waiting ones are sent first, because
     * the peer still needs those about testaments if the channel resumes.
     */
    void failAll() {
        var copy = new HashMap<>(windows);
        copy.forEach((realm, window) -> advance(realm, window, Integer.MAX_VALUE));
        queries.drain(query -> query.complete(null));
    }
}
