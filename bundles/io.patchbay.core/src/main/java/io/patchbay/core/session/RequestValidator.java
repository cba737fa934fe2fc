package io.patchbay.core.session;

import io.patchbay.api.permission.Action;
import io.patchbay.core.runtime.ErrorText;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

/**
 * Validates and authorizes one client request. A failed check responds with ERROR and returns
 * {@code false}.
 */
public final class RequestValidator {
    private final RouterSession session;
    private final int type;
    private final long id;
    private final boolean silent;

    private RequestValidator(RouterSession session, int type, long id, boolean silent) {
        this.session = session;
        this.type = type;
        this.id = id;
        this.silent = silent;
    }

    public static RequestValidator of(RouterSession session, Message.Request message) {
        return new RequestValidator(session, message.type(), message.request(), false);
    }

    public static RequestValidator of(RouterSession session, Message.Cancel message) {
        return new RequestValidator(session, message.type(), message.request(), false);
    }

    /** Creates a validator for a YIELD, which receives a response only if it is rejected. */
    public static RequestValidator of(RouterSession session, Message.Yield message) {
        return new RequestValidator(session, message.type(), message.request(), false);
    }

    /** Creates a validator that rejects the request without sending ERROR. */
    public static RequestValidator silent(RouterSession session, Message.Request message) {
        return new RequestValidator(session, message.type(), message.request(), true);
    }

    /** Limits the URI length so that a client cannot exhaust memory. */
    private boolean checkLengthOrReject(Uri uri) {
        int length = uri.toString().length();
        return length <= Uri.MAX_LENGTH
                || reject(
                        WampError.INVALID_URI,
                        "URI length "
                                + length
                                + " exceeds the limit of "
                                + Uri.MAX_LENGTH
                                + " characters");
    }

    public boolean validateOrReject(Uri uri) {
        return checkLengthOrReject(uri)
                && (uri.isValid(session.policy().uriRule())
                        || reject(WampError.INVALID_URI, "'" + uri + "' is not a valid URI"));
    }

    /** Checks that the URI or pattern is valid for the match policy. */
    public boolean validateOrReject(Uri uri, MatchPolicy match) {
        if (match == MatchPolicy.EXACT) {
            return validateOrReject(uri);
        }
        return checkLengthOrReject(uri)
                && (uri.isValidPattern(session.policy().uriRule())
                        || reject(
                                WampError.INVALID_URI,
                                "'" + uri + "' is not a valid " + match.wireName() + " pattern"));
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
        return switch (session.authorize(action, uri, match)) {
            case ALLOW -> true;
            case DENY ->
                    reject(deniedError, action.permission() + " on '" + uri + "' is not granted");
            case FAILED ->
                    reject(
                            WampError.AUTHORIZATION_FAILED,
                            action.permission() + " on '" + uri + "' could not be checked");
        };
    }

    /** Rejects the request with ERROR, unless it is silent. Always returns {@code false}. */
    public boolean reject(Uri error, String text) {
        session.counters().rejected(error);
        if (silent) {
            session.counters().publishesRejected.increment();
        } else {
            session.send(
                    new Message.Error(
                            type, id, Dict.EMPTY, error, Payload.of(ErrorText.truncate(text))));
        }
        return false;
    }
}
