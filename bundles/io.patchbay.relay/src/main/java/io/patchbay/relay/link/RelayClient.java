package io.patchbay.relay.link;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The WAMP client state of a relay in the local or remote realm. Tracks pending requests and
 * dispatches incoming messages. Reused across sessions. Confined to the link's event loop.
 */
final class RelayClient {
    /** Sends messages to the client's router. */
    @FunctionalInterface
    interface MessageSender {
        /** Sends a message, or returns {@code false} if it exceeds the router's size limit. */
        boolean send(Message.ToRouter message);
    }

    /** Handles the messages for a subscription or registration. */
    interface EntryHandler {
        void onEvent(Message.Event event);

        default void onInvocation(Message.Invocation invocation) {}

        /** Signals that the router has revoked the subscription or registration. */
        default void onRevoked() {}
    }

    private final Map<Long, Consumer<Message>> pendingRequests = new HashMap<>();
    private final Map<Long, EntryHandler> subscriptions = new HashMap<>();
    private final Map<Long, EntryHandler> registrations = new HashMap<>();

    /** Calls forwarded to this router, by CALL.Request. */
    private final Map<Long, ForwardedCall> calls = new HashMap<>();

    /** Invocations received from this router, by INVOCATION.Request. */
    private final Map<Long, ForwardedCall> invocations = new HashMap<>();

    private @Nullable MessageSender sender;
    private long sessionId;
    private boolean supportsCancel;
    private long lastRequestId;
    private boolean isPublishAckPending;

    boolean isOpen() {
        return sender != null;
    }

    long sessionId() {
        return sessionId;
    }

    /**
     * Attaches a new session.
     *
     * @param supportsCancel whether the router supports call canceling
     */
    void open(long id, boolean supportsCancel, MessageSender newSender) {
        sessionId = id;
        this.supportsCancel = supportsCancel;
        sender = newSender;
        lastRequestId = 0;
    }

    /** Detaches the session and discards all pending requests without invoking their callbacks. */
    void close() {
        sender = null;
        isPublishAckPending = false;
        pendingRequests.clear();
        subscriptions.clear();
        registrations.clear();
        calls.clear();
        invocations.clear();
    }

    /** Returns the calls forwarded to this router that have not completed. */
    List<ForwardedCall> pendingCalls() {
        return List.copyOf(calls.values());
    }

    boolean supportsCancel() {
        return supportsCancel;
    }

    boolean send(Message.ToRouter message) {
        MessageSender current = sender;
        return current == null || current.send(message);
    }

    /**
     * Sends a request.
     *
     * @param onResponse receives the response, which may be an ERROR
     */
    void request(LongFunction<Message.ToRouter> messageFactory, Consumer<Message> onResponse) {
        long id = nextRequestId();
        pendingRequests.put(id, onResponse);
        send(messageFactory.apply(id));
    }

    /** Calls a procedure, such as a meta procedure, on the relay's own behalf. */
    void callProcedure(String procedure, Payload payload, Consumer<Message> onResponse) {
        Uri uri = Uri.of(procedure);
        request(id -> new Message.Call(id, Dict.EMPTY, uri, payload), onResponse);
    }

    /** Subscribes to a topic on the relay's own behalf. */
    void subscribe(Uri topic, EntryHandler handler, Consumer<Message> onResponse) {
        request(id -> new Message.Subscribe(id, Dict.EMPTY, topic), handler, onResponse);
    }

    /** Sends a SUBSCRIBE or REGISTER and installs the handler if the router accepts it. */
    void request(
            LongFunction<Message.ToRouter> factory,
            EntryHandler handler,
            Consumer<Message> onResponse) {
        Consumer<Message> install =
                response -> {
                    if (response instanceof Message.Subscribed subscribed) {
                        subscriptions.put(subscribed.subscription(), handler);
                    } else if (response instanceof Message.Registered registered) {
                        registrations.put(registered.registration(), handler);
                    }
                };
        request(factory, install.andThen(onResponse));
    }

    private long nextRequestId() {
        lastRequestId = Ids.next(lastRequestId);
        return lastRequestId;
    }

    /** Returns whether one publication could arrive through several subscriptions. */
    boolean hasMultipleSubscriptions() {
        return subscriptions.size() > 1;
    }

    void unsubscribe(long subscription) {
        subscriptions.remove(subscription);
        request(id -> new Message.Unsubscribe(id, subscription), response -> {});
    }

    void unregister(long registration) {
        registrations.remove(registration);
        request(id -> new Message.Unregister(id, registration), response -> {});
    }

    /**
     * Publishes an event. Requests an acknowledgement for one event at a time, which detects
     * rejections without a response for every event.
     *
     * @param onRejected receives the ERROR if this event is sampled and rejected
     * @return {@code false} if the message exceeds the router's size limit
     */
    boolean publish(Dict options, Uri topic, Payload payload, Consumer<Message.Error> onRejected) {
        long id = nextRequestId();
        if (isPublishAckPending) {
            return send(new Message.Publish(id, options, topic, payload));
        }
        isPublishAckPending = true;
        pendingRequests.put(
                id,
                response -> {
                    isPublishAckPending = false;
                    if (response instanceof Message.Error error) {
                        onRejected.accept(error);
                    }
                });
        boolean isSent =
                send(new Message.Publish(id, options.with("acknowledge", true), topic, payload));
        if (!isSent) {
            pendingRequests.remove(id);
            isPublishAckPending = false;
        }
        return isSent;
    }

    /** Returns the pending call with the given invocation ID, or {@code null}. */
    @Nullable ForwardedCall findInvocation(long id) {
        return invocations.get(id);
    }

    void addInvocation(long id, ForwardedCall call) {
        invocations.put(id, call);
    }

    void removeInvocation(long invocation) {
        invocations.remove(invocation);
    }

    /** Sends a forwarded call, or returns {@code false} if it exceeds the router's size limit. */
    boolean call(ForwardedCall call, Dict options, Uri procedure, Payload payload) {
        long id = nextRequestId();
        call.setCallId(id);
        calls.put(id, call);
        boolean isSent = send(new Message.Call(id, options, procedure, payload));
        if (!isSent) {
            calls.remove(id);
        }
        return isSent;
    }

    /** Removes a pending call, so that its response is ignored. */
    void removeCall(long call) {
        calls.remove(call);
    }

    /** Dispatches a message from the router. */
    void receive(Message message) {
        switch (message) {
            case Message.Result m -> handleResult(m);
            case Message.Invocation m -> {
                EntryHandler handler = registrations.get(m.registration());
                if (handler != null) {
                    handler.onInvocation(m);
                }
            }
            case Message.Event m -> {
                EntryHandler handler = subscriptions.get(m.subscription());
                if (handler != null) {
                    handler.onEvent(m);
                }
            }
            case Message.Error m -> handleError(m);
            case Message.Interrupt m -> {
                ForwardedCall call = invocations.get(m.request());
                if (call != null) {
                    call.interrupt(m.options());
                }
            }
            case Message.Published m -> completeRequest(m.request(), m);
            case Message.Subscribed m -> completeRequest(m.request(), m);
            case Message.Registered m -> completeRequest(m.request(), m);
            case Message.Unsubscribed m when m.request() != 0 -> completeRequest(m.request(), m);
            case Message.Unregistered m when m.request() != 0 -> completeRequest(m.request(), m);
            case Message.Unsubscribed m -> revoke(subscriptions, m.details(), "subscription");
            case Message.Unregistered m -> revoke(registrations, m.details(), "registration");
            default -> {} // other messages are not relevant to a relay
        }
    }

    private void handleResult(Message.Result result) {
        boolean isProgress =
                !result.details().isEmpty() && result.details().bool("progress", false);
        ForwardedCall call =
                isProgress ? calls.get(result.request()) : calls.remove(result.request());
        if (call != null) {
            call.forwardResult(result, isProgress);
        } else {
            completeRequest(result.request(), result);
        }
    }

    private void handleError(Message.Error error) {
        ForwardedCall call =
                error.requestType() == Message.CALL ? calls.remove(error.request()) : null;
        if (call != null) {
            call.forwardError(error);
        } else {
            completeRequest(error.request(), error);
        }
    }

    private void completeRequest(long request, Message message) {
        Consumer<Message> callback = pendingRequests.remove(request);
        if (callback != null) {
            callback.accept(message);
        }
    }

    private static void revoke(Map<Long, EntryHandler> handlers, Dict details, String idKey) {
        EntryHandler handler = handlers.remove(details.integer(idKey, 0));
        if (handler != null) {
            handler.onRevoked();
        }
    }
}
