package io.patchbay.core.cluster;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.registry.LongMap;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/** The outstanding queries to a peer node. Confined to the channel's event loop. */
final class PendingNodeRequests {
    private final ChannelWriter writer;
    private final LongMap<Consumer<@Nullable Message>> callbacks = new LongMap<>();
    private long lastRequestId;

    PendingNodeRequests(ChannelWriter writer) {
        this.writer = writer;
    }

    /**
     * Sends a query on behalf of a session. The callback receives {@code null} if the query is too
     * large or the channel closes.
     */
    void send(Realm realm, long session, Message.Call query, Consumer<@Nullable Message> callback) {
        long id = ++lastRequestId;
        var request = new Message.Call(id, Dict.EMPTY, query.procedure(), query.payload());
        if (writer.send(FrameType.QUERY, realm.uri(), session, request)) {
            callbacks.put(id, callback);
        } else {
            callback.accept(null);
        }
    }

    void onResponse(Message response) {
        Consumer<@Nullable Message> callback =
                switch (response) {
                    case Message.Result m -> callbacks.remove(m.request());
                    case Message.Error m -> callbacks.remove(m.request());
                    default -> null;
                };
        if (callback != null) {
            callback.accept(response.detach());
        }
    }

    /** Completes all outstanding queries with {@code null}. */
    void close() {
        callbacks.drain(callback -> callback.accept(null));
    }
}
