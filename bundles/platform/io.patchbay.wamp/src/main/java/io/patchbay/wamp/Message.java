package io.patchbay.wamp;

/**
 * A WAMP message. Messages that a router receives implement {@link ToRouter}, and those that it
 * sends implement {@link ToClient}. Field names follow the specification (Basic Profile,
 * "Messages").
 */
public sealed interface Message extends HeapSized {
    /** Returns the message type code, the first element on the wire. */
    int type();

    /**
     * Returns an equivalent message whose payload can be stored and shared; see {@link
     * Payload#detach}.
     */
    default Message detach() {
        return switch (this) {
            case Error m ->
                    new Error(m.requestType, m.request, m.details, m.error, m.payload.detach());
            case Publish m -> new Publish(m.request, m.options, m.topic, m.payload.detach());
            case Event m -> new Event(m.subscription, m.publication, m.details, m.payload.detach());
            case Call m -> new Call(m.request, m.options, m.procedure, m.payload.detach());
            case Result m -> new Result(m.request, m.details, m.payload.detach());
            case Invocation m ->
                    new Invocation(m.request, m.registration, m.details, m.payload.detach());
            case Yield m -> new Yield(m.request, m.options, m.payload.detach());
            default -> this;
        };
    }

    /**
     * Returns the options, details or extra of the message, or an empty dictionary if it has none.
     */
    default Dict attributes() {
        return switch (this) {
            case Call m -> m.options;
            case Yield m -> m.options;
            case Publish m -> m.options;
            case Result m -> m.details;
            case Invocation m -> m.details;
            case Event m -> m.details;
            case Error m -> m.details;
            case Hello m -> m.details;
            case Welcome m -> m.details;
            case Abort m -> m.details;
            case Challenge m -> m.extra;
            case Authenticate m -> m.extra;
            case Goodbye m -> m.details;
            case Subscribe m -> m.options;
            case Unsubscribed m -> m.details;
            case Cancel m -> m.options;
            case Register m -> m.options;
            case Unregistered m -> m.details;
            case Interrupt m -> m.options;
            default -> Dict.EMPTY;
        };
    }

    @Override
    default long heapSize() {
        long text =
                switch (this) {
                    case Call m -> m.procedure.heapSize();
                    case Publish m -> m.topic.heapSize();
                    case Error m -> m.error.heapSize();
                    case Hello m -> m.realm.heapSize();
                    case Abort m -> m.reason.heapSize();
                    case Goodbye m -> m.reason.heapSize();
                    case Subscribe m -> m.topic.heapSize();
                    case Register m -> m.procedure.heapSize();
                    case Challenge m -> 2L * m.method.length();
                    case Authenticate m -> 2L * m.signature.length();
                    default -> 0;
                };
        return text
                + attributes().heapSize()
                + (this instanceof WithPayload m ? m.payload().heapSize() : 0);
    }

    /** A message that a client may send. */
    sealed interface ToRouter extends Message {}

    /** A message that a router may send. */
    sealed interface ToClient extends Message {}

    /** A client message that starts a request. Request IDs are sequential within a session. */
    sealed interface Request extends ToRouter {
        long request();
    }

    /** A message that ends with application payload. */
    sealed interface WithPayload extends Message {
        Payload payload();
    }

    int HELLO = 1;
    int WELCOME = 2;
    int ABORT = 3;
    int CHALLENGE = 4;
    int AUTHENTICATE = 5;
    int GOODBYE = 6;
    int ERROR = 8;
    int PUBLISH = 16;
    int PUBLISHED = 17;
    int SUBSCRIBE = 32;
    int SUBSCRIBED = 33;
    int UNSUBSCRIBE = 34;
    int UNSUBSCRIBED = 35;
    int EVENT = 36;
    int EVENT_RECEIVED = 37;

    /**
     * The provisional type code that clients send for {@link #EVENT_RECEIVED} until it is
     * standardized.
     */
    int EVENT_RECEIVED_DRAFT = 337;

    int CALL = 48;
    int CANCEL = 49;
    int RESULT = 50;
    int REGISTER = 64;
    int REGISTERED = 65;
    int UNREGISTER = 66;
    int UNREGISTERED = 67;
    int INVOCATION = 68;
    int INTERRUPT = 69;
    int YIELD = 70;

    record Hello(Uri realm, Dict details) implements ToRouter {
        /** Returns {@code false} if the client leaves the choice of realm to the router. */
        public boolean hasRealm() {
            return !realm.toString().isEmpty();
        }

        @Override
        public int type() {
            return HELLO;
        }
    }

    record Welcome(long session, Dict details) implements ToClient {
        @Override
        public int type() {
            return WELCOME;
        }
    }

    record Abort(Dict details, Uri reason, Payload payload)
            implements ToRouter, ToClient, WithPayload {
        @Override
        public int type() {
            return ABORT;
        }
    }

    record Challenge(String method, Dict extra) implements ToClient {
        @Override
        public int type() {
            return CHALLENGE;
        }
    }

    record Authenticate(String signature, Dict extra) implements ToRouter {
        @Override
        public int type() {
            return AUTHENTICATE;
        }
    }

    record Goodbye(Dict details, Uri reason) implements ToRouter, ToClient {
        @Override
        public int type() {
            return GOODBYE;
        }
    }

    @SuppressWarnings("AvoidCommonTypeNames") // the specification's name
    record Error(int requestType, long request, Dict details, Uri error, Payload payload)
            implements ToRouter, ToClient, WithPayload {
        @Override
        public int type() {
            return ERROR;
        }

        /** Creates an ERROR without details whose only argument is a human-readable text. */
        public static Error of(int requestType, long request, Uri error, String text) {
            return new Error(requestType, request, Dict.EMPTY, error, Payload.of(text));
        }
    }

    record Publish(long request, Dict options, Uri topic, Payload payload)
            implements Request, WithPayload {
        @Override
        public int type() {
            return PUBLISH;
        }
    }

    record Published(long request, long publication) implements ToClient {
        @Override
        public int type() {
            return PUBLISHED;
        }
    }

    record Subscribe(long request, Dict options, Uri topic) implements Request {
        @Override
        public int type() {
            return SUBSCRIBE;
        }
    }

    record Subscribed(long request, long subscription) implements ToClient {
        @Override
        public int type() {
            return SUBSCRIBED;
        }
    }

    record Unsubscribe(long request, long subscription) implements Request {
        @Override
        public int type() {
            return UNSUBSCRIBE;
        }
    }

    /**
     * Acknowledges UNSUBSCRIBE or, with request ID 0, revokes the subscription given in the
     * details.
     */
    record Unsubscribed(long request, Dict details) implements ToClient {
        @Override
        public int type() {
            return UNSUBSCRIBED;
        }
    }

    record Event(long subscription, long publication, Dict details, Payload payload)
            implements ToClient, WithPayload {
        @Override
        public int type() {
            return EVENT;
        }
    }

    record EventReceived(long publication) implements ToRouter {
        @Override
        public int type() {
            return EVENT_RECEIVED;
        }
    }

    record Call(long request, Dict options, Uri procedure, Payload payload)
            implements Request, WithPayload {
        @Override
        public int type() {
            return CALL;
        }
    }

    record Cancel(long request, Dict options) implements ToRouter {
        @Override
        public int type() {
            return CANCEL;
        }
    }

    record Result(long request, Dict details, Payload payload) implements ToClient, WithPayload {
        @Override
        public int type() {
            return RESULT;
        }
    }

    record Register(long request, Dict options, Uri procedure) implements Request {
        @Override
        public int type() {
            return REGISTER;
        }
    }

    record Registered(long request, long registration) implements ToClient {
        @Override
        public int type() {
            return REGISTERED;
        }
    }

    record Unregister(long request, long registration) implements Request {
        @Override
        public int type() {
            return UNREGISTER;
        }
    }

    /**
     * Acknowledges UNREGISTER or, with request ID 0, revokes the registration given in the details.
     */
    record Unregistered(long request, Dict details) implements ToClient {
        @Override
        public int type() {
            return UNREGISTERED;
        }
    }

    record Invocation(long request, long registration, Dict details, Payload payload)
            implements ToClient, WithPayload {
        @Override
        public int type() {
            return INVOCATION;
        }
    }

    record Interrupt(long request, Dict options) implements ToClient {
        @Override
        public int type() {
            return INTERRUPT;
        }
    }

    record Yield(long request, Dict options, Payload payload) implements ToRouter, WithPayload {
        @Override
        public int type() {
            return YIELD;
        }
    }
}
