package io.patchbay.client;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.ProtocolViolationException;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

/**
 * The state machine of a WAMP client: the opening and closing handshakes, request IDs, and the
 * dispatch of the router's messages. It has no I/O and no timers, and serves one session at a time.
 *
 * <p>Not thread-safe. Handlers run inside {@link #receive} and may call this client. A router in
 * the same process may respond before {@link Output#send} returns. Payloads may borrow a buffer, so
 * a handler must detach those that it keeps.
 */
public class WampClient {
    private enum State {
        CLOSED,
        /** HELLO was sent. */
        JOINING,
        ESTABLISHED,
        /** GOODBYE was sent. */
        LEAVING
    }

    /** Passes messages to the router. */
    @FunctionalInterface
    public interface Output {
        /** Sends a message, or returns {@code false} if it exceeds the router's size limit. */
        boolean send(Message.ToRouter message);
    }

    /** Takes part in the opening and closing of a session. */
    public interface SessionHandler {
        /** Returns the signature for a challenge, or throws to refuse it. */
        String onChallenge(Message.Challenge challenge);

        void onWelcome(Message.Welcome welcome);

        /** Signals the end of the session. Pending requests remain until {@link #close}. */
        void onAbort(Message.Abort abort);

        /** Like {@link #onAbort}. The GOODBYE has been answered, unless it is itself the answer. */
        void onGoodbye(Message.Goodbye goodbye);
    }

    /** Handles the responses to a request. */
    @FunctionalInterface
    public interface ResponseHandler {
        /** Receives the final response: an ERROR, or the message type that answers the request. */
        void onResponse(Message response);

        default void onProgress(Message.Result result) {}
    }

    /** Handles the messages for a subscription or registration. */
    public interface EntryHandler {
        default void onEvent(Message.Event event) {}

        default void onInvocation(Message.Invocation invocation) {}

        /** Signals that the router has revoked the entry, with the details that it gave. */
        default void onRevoked(Dict details) {}
    }

    /** Handles the INTERRUPT of an invocation. */
    @FunctionalInterface
    public interface InterruptHandler {
        void onInterrupt(Dict options);
    }

    private record PendingRequest(int responseType, ResponseHandler handler) {}

    private static final Output DISCARD = message -> true;

    private final Executor executor;
    private final Map<Long, PendingRequest> requests = new HashMap<>();
    private final Map<Long, EntryHandler> subscriptions = new HashMap<>();
    private final Map<Long, EntryHandler> registrations = new HashMap<>();
    private final Map<Long, InterruptHandler> invocations = new HashMap<>();
    private State state = State.CLOSED;
    private Output output = DISCARD;
    private @Nullable SessionHandler sessionHandler;
    private long sessionId;
    private long lastRequestId;

    /**
     * @param executor runs the responses that this client sends by itself. For a router in the same
     *     process it must defer them, because the dealer records an invocation after delivering it.
     */
    public WampClient(Executor executor) {
        this.executor = executor;
    }

    /** Returns the value of a role in {@code HELLO.Details.roles}. */
    public static Map<String, Object> role(List<String> features) {
        var announced = new LinkedHashMap<String, Object>();
        features.forEach(feature -> announced.put(feature, true));
        return Map.of("features", announced);
    }

    /** Starts a session on a new connection by sending HELLO. Discards the previous session. */
    public final void join(Message.Hello hello, Output newOutput, SessionHandler handler) {
        close();
        state = State.JOINING;
        output = newOutput;
        sessionHandler = handler;
        output.send(hello);
    }

    /** Starts a session that needs no handshakes. Discards the previous session. */
    public final void open(long id, Output newOutput) {
        close();
        state = State.ESTABLISHED;
        output = newOutput;
        sessionId = id;
    }

    /** Sends GOODBYE if the session is established. */
    public final void leave(Uri reason) {
        if (state == State.ESTABLISHED) {
            state = State.LEAVING;
            output.send(new Message.Goodbye(Dict.EMPTY, reason));
        }
    }

    /**
     * Discards the session without sending anything or calling a handler.
     *
     * @return the handlers of the requests that now get no response
     */
    public List<ResponseHandler> close() {
        List<ResponseHandler> pending = pendingRequests();
        state = State.CLOSED;
        output = DISCARD;
        sessionHandler = null;
        lastRequestId = 0;
        requests.clear();
        subscriptions.clear();
        registrations.clear();
        invocations.clear();
        return pending;
    }

    /** Returns whether the session is established. Otherwise, messages are discarded, not sent. */
    public final boolean isOpen() {
        return state == State.ESTABLISHED;
    }

    /** Returns the ID of the session that was last established. */
    public final long sessionId() {
        return sessionId;
    }

    /** Sends a message that needs no new request ID. Returns {@code false} if it is too large. */
    public final boolean send(Message.ToRouter message) {
        return !isOpen() || output.send(message);
    }

    /**
     * Sends a request. If the factory or the output throws, the request is not pending.
     *
     * @param factory creates the request with the given ID
     * @param handler {@code null} for a PUBLISH that is not acknowledged
     * @return {@code false} if the request is too large, in which case the handler is not called
     */
    public final boolean request(
            LongFunction<Message.Request> factory, @Nullable ResponseHandler handler) {
        long previous = lastRequestId;
        long id = Ids.next(previous);
        Message.Request request = factory.apply(id);
        lastRequestId = id;
        if (handler != null) {
            requests.put(id, new PendingRequest(responseType(request), handler));
        }
        try {
            if (send(request)) {
                return true;
            }
        } catch (RuntimeException e) {
            requests.remove(id);
            throw e;
        }
        requests.remove(id);
        lastRequestId = previous; // routers may insist on consecutive IDs
        return false;
    }

    private static int responseType(Message.Request request) {
        // Apart from CALL and RESULT, WAMP numbers a response directly after its request.
        return request instanceof Message.Call ? Message.RESULT : request.type() + 1;
    }

    /**
     * Sends a SUBSCRIBE or REGISTER. If the router accepts it, the entry handler is installed
     * before the response is handled, and replaces any other handler for the same ID.
     */
    public final boolean request(
            LongFunction<Message.Request> factory, EntryHandler entry, ResponseHandler handler) {
        return request(
                factory,
                response -> {
                    if (response instanceof Message.Subscribed subscribed) {
                        subscriptions.put(subscribed.subscription(), entry);
                    } else if (response instanceof Message.Registered registered) {
                        registrations.put(registered.registration(), entry);
                    }
                    handler.onResponse(response);
                });
    }

    /** Sends UNSUBSCRIBE. Events are delivered until the router confirms it. */
    public final void unsubscribe(long subscription, ResponseHandler handler) {
        request(
                id -> new Message.Unsubscribe(id, subscription),
                removing(subscriptions, subscription, handler));
    }

    /** Sends UNREGISTER. Invocations are delivered until the router confirms it. */
    public final void unregister(long registration, ResponseHandler handler) {
        request(
                id -> new Message.Unregister(id, registration),
                removing(registrations, registration, handler));
    }

    private static ResponseHandler removing(
            Map<Long, EntryHandler> entries, long id, ResponseHandler handler) {
        return response -> {
            if (!(response instanceof Message.Error)) {
                entries.remove(id);
            }
            handler.onResponse(response);
        };
    }

    public final boolean hasSubscription(long id) {
        return subscriptions.containsKey(id);
    }

    public final boolean hasRegistration(long id) {
        return registrations.containsKey(id);
    }

    public final int subscriptionCount() {
        return subscriptions.size();
    }

    /** Returns a copy of the handlers of the requests that await their final response. */
    public final List<ResponseHandler> pendingRequests() {
        return requests.values().stream().map(PendingRequest::handler).toList();
    }

    /** Returns the handler of a pending request, or {@code null}. */
    public final @Nullable ResponseHandler findRequest(long request) {
        PendingRequest pending = requests.get(request);
        return pending == null ? null : pending.handler();
    }

    /** Ignores all further responses to a request. */
    public final void removeRequest(long request) {
        requests.remove(request);
    }

    /** Passes the interrupts of an invocation to the handler, until it is removed. */
    public final void addInvocation(long invocation, InterruptHandler handler) {
        invocations.put(invocation, handler);
    }

    public final @Nullable InterruptHandler findInvocation(long invocation) {
        return invocations.get(invocation);
    }

    public final void removeInvocation(long invocation) {
        invocations.remove(invocation);
    }

    /**
     * Handles a message from the router. Exceptions of handlers are passed on.
     *
     * @throws ProtocolViolationException if the message is not allowed; the caller must then close
     *     the connection
     */
    public final void receive(Message message) {
        SessionHandler handler = sessionHandler;
        if (handler != null && message instanceof Message.Abort abort) {
            end();
            handler.onAbort(abort);
        } else if (handler != null && message instanceof Message.Goodbye goodbye) {
            leave(WampError.GOODBYE_AND_OUT);
            end();
            handler.onGoodbye(goodbye);
        } else if (handler != null && state == State.JOINING) {
            continueHandshake(message, handler);
        } else if (isOpen()) {
            dispatch(message);
        }
    }

    private void end() {
        state = State.CLOSED;
        sessionHandler = null;
    }

    private void continueHandshake(Message message, SessionHandler handler) {
        switch (message) {
            case Message.Challenge m ->
                    output.send(new Message.Authenticate(handler.onChallenge(m), Dict.EMPTY));
            case Message.Welcome m -> {
                state = State.ESTABLISHED;
                sessionId = m.session();
                handler.onWelcome(m);
            }
            default ->
                    throw new ProtocolViolationException(
                            "received message type " + message.type() + " before WELCOME");
        }
    }

    private void dispatch(Message message) {
        switch (message) {
            case Message.Result m when m.details().bool("progress", false) -> {
                ResponseHandler handler = findRequest(m.request());
                if (handler != null) {
                    handler.onProgress(m);
                }
            }
            case Message.Event m -> {
                EntryHandler handler = subscriptions.get(m.subscription());
                if (handler != null) {
                    handler.onEvent(m);
                }
            }
            case Message.Interrupt m -> {
                InterruptHandler handler = invocations.get(m.request());
                if (handler != null) {
                    handler.onInterrupt(m.options());
                }
            }
            case Message.Invocation m -> invoke(m);
            case Message.Unsubscribed m when m.request() == 0 ->
                    revoke(subscriptions, m.details(), "subscription");
            case Message.Unregistered m when m.request() == 0 ->
                    revoke(registrations, m.details(), "registration");
            case Message.Result m -> complete(m.request(), m);
            case Message.Error m -> complete(m.request(), m);
            case Message.Published m -> complete(m.request(), m);
            case Message.Subscribed m -> complete(m.request(), m);
            case Message.Unsubscribed m -> complete(m.request(), m);
            case Message.Registered m -> complete(m.request(), m);
            case Message.Unregistered m -> complete(m.request(), m);
            default -> {} // tolerated, because it affects no state
        }
    }

    /** Ignores a response to an unknown request, which may have been removed on purpose. */
    private void complete(long request, Message response) {
        PendingRequest pending = requests.get(request);
        if (pending == null) {
            return;
        }
        if (response.type() != pending.responseType() && !(response instanceof Message.Error)) {
            throw new ProtocolViolationException(
                    "message type " + response.type() + " does not answer request " + request);
        }
        requests.remove(request);
        pending.handler().onResponse(response);
    }

    private void invoke(Message.Invocation invocation) {
        EntryHandler handler = registrations.get(invocation.registration());
        if (handler != null) {
            handler.onInvocation(invocation);
            return;
        }
        // The call has crossed the end of the registration, and its caller must not wait forever.
        Message.Error error =
                invocationError(invocation.request(), WampError.NO_SUCH_PROCEDURE, Payload.EMPTY);
        long session = sessionId;
        executor.execute(
                () -> {
                    if (sessionId == session) {
                        send(error);
                    }
                });
    }

    /** Returns the ERROR with which a callee answers an invocation. */
    public static Message.Error invocationError(long invocation, Uri error, Payload payload) {
        return new Message.Error(Message.INVOCATION, invocation, Dict.EMPTY, error, payload);
    }

    private static void revoke(Map<Long, EntryHandler> entries, Dict details, String idKey) {
        EntryHandler handler = entries.remove(details.integer(idKey, 0));
        if (handler != null) {
            handler.onRevoked(details);
        }
    }
}
