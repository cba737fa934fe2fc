package io.patchbay.core.session;

import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.WampException;
import io.patchbay.core.quota.SessionQuota;
import io.patchbay.core.runtime.ErrorTextLimit;
import io.patchbay.spi.realm.DisclosurePolicy;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.spi.traffic.TrafficMonitor;
import io.patchbay.spi.traffic.TrafficMonitor.UriKind;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

/**
 * Validates and authorizes one client request. A failed check responds with ERROR and returns
 * {@code false}.
 *
 * @param type the message type of the request
 * @param target the procedure, topic or pattern of the request, if it has one
 * @param isSilent whether a rejection is only counted, without ERROR
 */
public record RequestValidator(
        RouterSession session, int type, long id, @Nullable Uri target, boolean isSilent) {

    public static RequestValidator of(RouterSession session, Message.Request message) {
        return new RequestValidator(
                session, message.type(), message.request(), targetOf(message), false);
    }

    /** Creates a validator for a YIELD, which receives a response only if it is rejected. */
    public static RequestValidator of(RouterSession session, Message.Yield message) {
        return new RequestValidator(session, message.type(), message.request(), null, false);
    }

    private static @Nullable Uri targetOf(Message.Request message) {
        return switch (message) {
            case Message.Call m -> m.procedure();
            case Message.Publish m -> m.topic();
            case Message.Subscribe m -> m.topic();
            case Message.Register m -> m.procedure();
            default -> null;
        };
    }

    /** Returns a validator whose rejections are only counted if the argument is true. */
    public RequestValidator silentIf(boolean isUnacknowledged) {
        return new RequestValidator(session, type, id, target, isUnacknowledged);
    }

    public RequestTrace trace() {
        return RequestTrace.of(session, type, id, target);
    }

    /** Checks that the URI or pattern is valid for the match policy. */
    public boolean validateOrReject(Uri uri, MatchPolicy match) {
        int length = uri.toString().length();
        if (length > Uri.MAX_LENGTH) { // so that a client cannot exhaust memory
            String text = "URI length " + length + " exceeds the limit of " + Uri.MAX_LENGTH;
            return reject(WampError.INVALID_URI, text + " characters");
        }
        UriRule rule = session.policy().uriRule();
        if (match == MatchPolicy.EXACT ? uri.isValid(rule) : uri.isValidPattern(rule)) {
            return true;
        }
        String expected = match == MatchPolicy.EXACT ? "URI" : match.wireName() + " pattern";
        return reject(WampError.INVALID_URI, "'" + uri + "' is not a valid " + expected);
    }

    public boolean validateOrReject(Uri uri) {
        return validateOrReject(uri, MatchPolicy.EXACT);
    }

    /** Checks that the URI is not reserved, unless the session is trusted. */
    public boolean checkUnreservedOrReject(Uri uri) {
        return !uri.isReserved()
                || session.isTrusted()
                || reject(WampError.INVALID_URI, "'" + uri + "' is reserved");
    }

    public boolean authorizeOrReject(Action action, Uri uri) {
        return authorizeOrReject(action, uri, MatchPolicy.EXACT);
    }

    /** Checks that the action is authorized for every URI that the pattern matches. */
    public boolean authorizeOrReject(Action action, Uri uri, MatchPolicy match) {
        return authorizeOrReject(action, uri, match, WampError.NOT_AUTHORIZED);
    }

    /**
     * Checks that the action is authorized for every URI that the pattern matches.
     *
     * @param deniedError the error URI to send on denial
     */
    public boolean authorizeOrReject(Action action, Uri uri, MatchPolicy match, Uri deniedError) {
        return switch (session.authorization().authorize(action, uri, match, trace())) {
            case ALLOW -> true;
            case DENY ->
                    reject(deniedError, action.permission() + " on '" + uri + "' is not granted");
            case FAILED ->
                    reject(
                            WampError.AUTHORIZATION_FAILED,
                            action.permission()
                                    + " on '"
                                    + uri
                                    + "' could not be checked, because an authorizer failed or is missing");
        };
    }

    /**
     * Checks that the realm and the grants allow the option {@code disclose_me}. Crossbar has no
     * such permission, so its conventions require none.
     */
    public boolean authorizeDisclosureOrReject(Action action, Uri uri, DisclosurePolicy policy) {
        if (policy != DisclosurePolicy.NEVER) {
            return session.policy().followsCrossbar()
                    || authorizeOrReject(
                            action, uri, MatchPolicy.EXACT, WampError.DISCLOSE_ME_DISALLOWED);
        }
        String role = action == Action.DISCLOSE_CALLER ? "caller" : "publisher";
        return reject(
                WampError.DISCLOSE_ME_DISALLOWED,
                "option 'disclose_me' is not allowed: "
                        + role
                        + " disclosure is disabled in this realm");
    }

    /** Rejects the request if a method of {@link SessionQuota} returned a refusal. */
    public boolean checkQuotaOrReject(@Nullable String refusal) {
        return refusal == null || reject(WampException.QUOTA_EXCEEDED, refusal);
    }

    /** Returns the publication as its interceptors leave it, or rejects it and returns null. */
    public Message.@Nullable Publish interceptOrReject(Message.Publish message) {
        var interception = Interception.of(session, MessageKind.PUBLICATION, message.topic());
        if (interception == null) {
            return message;
        }
        Payload payload = passOrReject(interception, message.options(), message.payload());
        return payload == null
                ? null
                : new Message.Publish(id, message.options(), message.topic(), payload);
    }

    /** Returns the call as its interceptors leave it, or rejects it and returns {@code null}. */
    public Message.@Nullable Call interceptOrReject(Message.Call message) {
        var interception = Interception.of(session, MessageKind.CALL, message.procedure());
        if (interception == null) {
            return message;
        }
        Payload payload = passOrReject(interception, message.options(), message.payload());
        return payload == null
                ? null
                : new Message.Call(id, message.options(), message.procedure(), payload);
    }

    private @Nullable Payload passOrReject(
            Interception interception, Dict options, Payload payload) {
        return switch (interception.run(options, payload, null, false, trace())) {
            case Interception.Passed passed -> passed.payload();
            case Interception.Rejected rejected -> {
                reject(Dict.EMPTY, rejected.error(), rejected.text(), rejected.payload());
                yield null;
            }
        };
    }

    /** Rejects the request with ERROR, unless it is silent. Always returns {@code false}. */
    public boolean reject(Uri error, String text) {
        reject(Dict.EMPTY, error, text);
        return false;
    }

    /** Like {@link #reject(Uri, String)}, with {@code ERROR.Details}. */
    public void reject(Dict details, Uri error, String text) {
        reject(details, error, text, Payload.of(ErrorTextLimit.truncate(text)));
    }

    private void reject(Dict details, Uri error, String text, Payload arguments) {
        session.counters().rejected(error);
        reportRejection(error, text);
        if (isSilent) {
            session.counters().publishesRejected.increment();
        } else {
            session.send(new Message.Error(type, id, details, error, arguments));
        }
    }

    public void reportRejection(Uri error, String text) {
        TrafficMonitor monitor = session.policy().monitor();
        if (target != null && type == Message.PUBLISH) {
            monitor.onRejected(UriKind.TOPIC, target, error);
        } else if (target != null && type == Message.CALL && !session.isRemote()) {
            monitor.onRejected(UriKind.PROCEDURE, target, error);
        }
        if (monitor.isTracing()) {
            trace().step(
                            isSilent ? TraceStep.Kind.DROPPED : TraceStep.Kind.ANSWERED,
                            error + ": " + text);
        }
    }
}
