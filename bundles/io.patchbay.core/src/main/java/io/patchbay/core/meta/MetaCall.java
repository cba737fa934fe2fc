package io.patchbay.core.meta;

import io.patchbay.api.access.Action;
import io.patchbay.core.session.Request;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Integral;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A call of a procedure of the router's own: its arguments, and the way to answer it once. Caller's
 * loop only.
 */
final class MetaCall {
    static final String TOO_LARGE = "the result is larger than this session accepts";

    private final RouterSession caller;
    private final Request request;
    private final long id;
    private final List<Object> args;
    private final Map<String, Object> kwargs;

    MetaCall(RouterSession caller, Request request, Message.Call message) {
        this.caller = caller;
        this.request = request;
        this.id = message.request();
        Payload payload;
        try {
            payload = message.payload().decoded();
        } catch (DecodeLimitException e) {
            throw new InvalidArgument(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "payload",
                    message.payload().toString(),
                    "fewer values");
        }
        this.args = payload.args();
        this.kwargs = payload.kwargs();
    }

    RouterSession caller() {
        return caller;
    }

    /** The call as a request, for whoever examines it. */
    Request request() {
        return request;
    }

    /** What other nodes are asked in order to answer it. */
    Message.Call with(Uri question, Payload payload) {
        return new Message.Call(id, Dict.EMPTY, question, payload);
    }

    /** The positional argument, or null if it was not given. */
    @Nullable Object get(int index) {
        return index < args.size() ? args.get(index) : null;
    }

    @Nullable Object get(String keyword) {
        return kwargs.get(keyword);
    }

    long id(int index, String name) {
        Long id = Integral.of(get(index));
        if (id == null || !Ids.isValid(id)) {
            throw new InvalidArgument(name, get(index), "an id");
        }
        return id;
    }

    /** A value of whatever type. */
    Object wanted(int index, String name) {
        Object value = get(index);
        if (value == null) {
            throw new InvalidArgument(name, null, "a value");
        }
        return value;
    }

    String string(int index, String name) {
        if (get(index) instanceof String text) {
            return text;
        }
        throw new InvalidArgument(name, get(index), "a string");
    }

    /** A list of strings, or null if it was not given. */
    @Nullable List<String> strings(int index, String name) {
        Object value = get(index);
        if (value == null) {
            return null;
        }
        if (value instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
            return list.stream().map(String.class::cast).toList();
        }
        throw new InvalidArgument(name, value, "a list of strings");
    }

    /** A list of whatever, empty if it was not given. */
    List<Object> list(int index, String name) {
        Object value = get(index);
        if (value == null) {
            return List.of();
        }
        if (value instanceof List<?> list) {
            return new ArrayList<>(list);
        }
        throw new InvalidArgument(name, value, "a list");
    }

    /** A dictionary, empty if it was not given. */
    static Dict dict(String name, @Nullable Object value) {
        if (value == null) {
            return Dict.EMPTY;
        }
        if (value instanceof Map<?, ?> map) {
            return Dict.copyOf(map);
        }
        throw new InvalidArgument(name, value, "a dictionary");
    }

    /** A dictionary; its values may be null. */
    Map<?, ?> dict(int index, String name) {
        if (get(index) instanceof Map<?, ?> map) {
            return map;
        }
        throw new InvalidArgument(name, get(index), "a dictionary");
    }

    /**
     * A keyword argument that is a string, or null if it was not given.
     *
     * @param longest how many characters it may have
     */
    @Nullable String string(String keyword, int longest) {
        Object value = get(keyword);
        if (value == null) {
            return null;
        }
        if (value instanceof String text && text.length() <= longest) {
            return text;
        }
        throw new InvalidArgument(keyword, value, "a string of at most " + longest + " characters");
    }

    /** Answers with one result, which may be null. */
    @SuppressWarnings("NullAway") // lists of application values hold nulls
    void answerWith(@Nullable Object result) {
        answer(result);
    }

    void answer(Object... results) {
        if (!caller.send(new Message.Result(id, Dict.EMPTY, Payload.of(results)))) {
            refuse(WampError.PAYLOAD_SIZE_EXCEEDED, TOO_LARGE);
        }
    }

    /** Whether the caller may do that with the URI, and a client may do it at all. */
    boolean isAllowed(Action action, Uri uri) {
        return request.isValid(uri) && request.isUnreserved(uri) && request.isAllowed(action, uri);
    }

    void refuse(Uri error, String text) {
        request.refuse(error, text);
    }
}
