package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCallException.invalidArgument;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.WampException;
import io.patchbay.core.session.RequestValidator;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SendFailure;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.IntegerCoercion;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A call of a meta procedure, with typed access to its arguments and methods to send its single
 * response. The decoded arguments are charged to the caller until then. Confined to the caller's
 * event loop.
 */
final class MetaCall {
    static final String TOO_LARGE =
            "the result exceeds the caller's maximum message size or nesting depth";

    /** The size of an ID in a list. */
    static final int ID_BYTES = 24;

    /** The size up to which a listing is not charged. */
    static final int UNCHARGED_BYTES = 1024;

    /** Enough for the testaments of a session, which are the largest arguments. */
    private static final int MAX_DECODED_BYTES = 2 << 20;

    private final RouterSession caller;
    private final RequestValidator validator;
    private final DecodeBudget budget;
    private List<Object> args = List.of();
    private Map<String, Object> kwargs = Map.of();
    private long heldBytes;
    private long reservedBytes;
    private boolean isRefused;

    private MetaCall(RouterSession caller, Message.Call message) {
        this.caller = caller;
        this.validator = RequestValidator.of(caller, message);

        this.budget = caller.openDecodeBudget(MAX_DECODED_BYTES);
    }

    /** Runs a procedure, and responds with ERROR if the call is invalid. */
    static void invoke(MetaProcedure procedure, RouterSession caller, Message.Call message) {
        var call = new MetaCall(caller, message);
        try {
            call.decode(message.payload());
            procedure.handle(call);
        } catch (DecodeLimitException e) {
            call.reject(WampException.of(e).error(), String.valueOf(e.getMessage()));
        } catch (MetaCallException e) {
            call.reject(e.error, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            call.end();
            throw e;
        }
    }

    private void decode(Payload payload) {
        if (payload.format() == null) {
            budget.charge(payload.heapSize());
        }
        DecodedPayload values = payload.decode(budget);
        args = values.args();
        kwargs = values.kwargs();
    }

    /** Releases the arguments, as any response through this class does. Idempotent. */
    void end() {
        args = List.of();
        kwargs = Map.of();
        budget.close();
    }

    /** Runs a check that rejects the request if it fails, which ends the call. */
    boolean passes(Predicate<RequestValidator> check) {
        boolean passes = check.test(validator);
        if (!passes) {
            end();
        }
        return passes;
    }

    RouterSession caller() {
        return caller;
    }

    RequestValidator validator() {
        return validator;
    }

    /** Returns a positional argument, or {@code null} if it is absent. */
    @Nullable Object get(int index) {
        return index < args.size() ? args.get(index) : null;
    }

    @Nullable Object get(String keyword) {
        return kwargs.get(keyword);
    }

    Set<String> keywords() {
        return kwargs.keySet();
    }

    long id(int index, String name) {
        Long id = IntegerCoercion.toLong(get(index));
        if (id == null || !Ids.isValid(id)) {
            throw invalidArgument(name, get(index), "an id");
        }
        return id;
    }

    private static <T> T cast(Class<T> type, String name, @Nullable Object value, String expected) {
        if (!type.isInstance(value)) {
            throw invalidArgument(name, value, expected);
        }
        return type.cast(value);
    }

    String string(int index, String name) {
        return cast(String.class, name, get(index), "a string");
    }

    /** Returns a positional argument as a list of strings, or {@code null} if it is absent. */
    @Nullable List<String> strings(int index, String name) {
        Object value = get(index);
        if (value == null) {
            return null;
        }
        if (value instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
            return list.stream().map(String.class::cast).toList();
        }
        throw invalidArgument(name, value, "a list of strings");
    }

    /** Returns a positional argument as a list, which is empty if the argument is absent. */
    List<Object> list(int index, String name) {
        List<?> list =
                get(index) == null ? List.of() : cast(List.class, name, get(index), "a list");
        return new ArrayList<>(list);
    }

    /** Converts an argument to a dictionary, which is empty if the argument is absent. */
    static Dict dict(String name, @Nullable Object value) {
        return value == null
                ? Dict.EMPTY
                : Dict.copyOf(cast(Map.class, name, value, "a dictionary"));
    }

    /** Returns a required dictionary argument, whose values may be {@code null}. */
    Map<?, ?> dict(int index, String name) {
        return cast(Map.class, name, get(index), "a dictionary");
    }

    /**
     * Returns a string keyword argument, or {@code null} if it is absent.
     *
     * @param maxLength the maximum number of characters
     */
    @Nullable String string(String keyword, int maxLength) {
        Object value = get(keyword);
        if (value == null || (value instanceof String text && text.length() <= maxLength)) {
            return (String) value;
        }
        throw invalidArgument(keyword, value, "a string of at most " + maxLength + " characters");
    }

    /** Responds with a single result, which may be {@code null}. */
    @SuppressWarnings("NullAway") // payload lists may contain null
    void respondWith(@Nullable Object result) {
        respond(result);
    }

    /**
     * Charges memory that a listing holds between its batches, until {@link #respondWithIds}. After
     * a refusal, that rejects the call. May be called on any thread, one at a time.
     *
     * @return {@code false} if the listing must not grow
     */
    boolean tryHold(long bytes) {
        heldBytes += bytes;
        long missing = heldBytes - reservedBytes;
        if (!isRefused && missing > UNCHARGED_BYTES) {
            long more = missing + reservedBytes / 8;
            isRefused = !caller.memory().account().tryReserve(more, Use.TRAFFIC);
            reservedBytes += isRefused ? 0 : more;
        }
        return !isRefused;
    }

    /** Adds an ID to a listing, unless {@link #tryHold} refuses it. */
    void collect(List<Long> listing, long id) {
        if (listing.size() <= PageRequest.MAX_IDS && tryHold(ID_BYTES)) {
            listing.add(id);
        }
    }

    void respondWithIds(List<Long> ids) {
        respondWithIds(ids, ids.size());
    }

    /** Responds with a listing of {@code count} IDs, unless it exceeds the limit. */
    void respondWithIds(Object listing, int count) {
        caller.memory().account().adjust(-reservedBytes);
        if (isRefused) {
            reject(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
        } else if (count > PageRequest.MAX_IDS) {
            String text = "the result has more than %d IDs; request pages with 'limit' and 'after'";
            reject(WampError.PAYLOAD_SIZE_EXCEEDED, text.formatted(PageRequest.MAX_IDS));
        } else {
            respond(listing);
        }
    }

    void respond(Object... results) {
        end();
        if (!caller.send(new Message.Result(validator.id(), Dict.EMPTY, Payload.of(results)))) {
            var failure = SendFailure.of(caller, TOO_LARGE);
            reject(failure.error(), failure.text());
        }
    }

    /**
     * Continues the call after asking any dynamic authorizers about a further action. The task
     * still has to authorize that action. It does not run if the caller has left.
     */
    void whenAuthorizationReady(
            Action action, Uri uri, MatchPolicy match, Dict options, Runnable task) {
        caller.authorization().whenReady(action, uri, match, options, () -> resume(task));
    }

    private void resume(Runnable task) {
        try {
            if (caller.isOpen()) {
                task.run();
            }
        } catch (InvalidOptionException e) {
            reject(WampError.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        } catch (MetaCallException e) {
            reject(e.error, String.valueOf(e.getMessage()));
        }
    }

    void reject(Uri error, String text) {
        end();
        validator.reject(error, text);
    }
}
