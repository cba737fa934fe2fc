package io.patchbay.core.cluster;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.registry.LongMap;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.function.Consumer;

/** The outstanding queries to a peer node. Confined to the channel's event loop. */
final class PendingNodeQueries {
    /** Longer than any requester waits. A peer can stay connected and still never respond. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ChannelWriter writer;
    private final EventLoopExecutor loop;
    private final LongMap<Query> queries = new LongMap<>();
    private long lastRequestId;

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

    /** Completes all outstanding queries with {@code null}. */
    void failAll() {
        queries.drain(query -> query.complete(null));
    }
}
