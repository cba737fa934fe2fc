package io.patchbay.api.management;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.IntegerCoercion;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * An authorized call of a management procedure, with typed access to its arguments.
 *
 * <p>The accessors throw a {@link WampException} that names the argument if it is missing or
 * invalid. Except for out-of-range integers, the message omits the value, which may be secret.
 *
 * @param caller the calling session
 * @param realm the target realm, or the master realm for a router-wide procedure
 * @param arguments the supplied positional arguments, by the names that the procedure declares
 * @param keywords the unvalidated keyword arguments
 */
public record ManagementCall(
        Session caller, Uri realm, Map<String, Object> arguments, Map<String, Object> keywords) {
    static final int MAX_PAGE_SIZE = 10_000;
    private static final String LIMIT = "limit";

    public ManagementCall {
        arguments = Collections.unmodifiableMap(arguments);
    }

    /** Returns a description that omits the arguments, which may be secret. */
    @Override
    public String toString() {
        return "ManagementCall[realm=" + realm + "]";
    }

    /** Returns a copy in which a positional argument has another value. */
    public ManagementCall withArgument(String name, Object value) {
        var changed = new LinkedHashMap<>(arguments);
        changed.put(name, value);
        return new ManagementCall(caller, realm, changed, keywords);
    }

    /** Returns a copy in which a keyword argument has another value, or is omitted for null. */
    public ManagementCall withKeyword(String name, @Nullable Object value) {
        var changed = new LinkedHashMap<>(keywords);
        changed.compute(name, (key, previous) -> value);
        return new ManagementCall(caller, realm, arguments, changed);
    }

    /** Returns whether the caller is the user of the target realm with this canonical name. */
    public boolean isCaller(String username) {
        return caller.identity().authprovider().equals(Identity.REALM_USER)
                && caller.identity().authid().equals(username)
                && caller.realm().equals(realm);
    }

    /** Returns whether a positional argument was supplied and is not {@code null}. */
    public boolean has(String argument) {
        return arguments.get(argument) != null;
    }

    /** Returns a required positional string argument. */
    public String stringArg(String argument) {
        if (arguments.get(argument) instanceof String text) {
            return text;
        }
        throw invalidArg(argument, "a string");
    }

    /** Returns a positional string argument, or {@code null} if it was omitted. */
    public @Nullable String optionalStringArg(String argument) {
        return has(argument) ? stringArg(argument) : null;
    }

    /** Returns a positional argument that is a session, registration or subscription ID. */
    public long idArg(String argument) {
        if (!(arguments.get(argument) instanceof Long id)) {
            throw invalidArg(argument, "an id");
        }
        return checkRange("argument", argument, id, Ids.MAX);
    }

    private static long checkRange(String kind, String name, long value, long max) {
        if (value < 1 || value > max) {
            String text = "%s '%s' is %d, expected 1 to %d".formatted(kind, name, value, max);
            throw ManagementError.exception(ManagementError.INVALID_VALUE, text, name);
        }
        return value;
    }

    /** Returns a positional argument that is a list of strings or a single string. */
    public List<String> stringListArg(String argument) {
        Object value = arguments.get(argument);
        if (value instanceof String text) {
            return List.of(text);
        }
        if (value instanceof List<?> list && list.stream().allMatch(String.class::isInstance)) {
            return list.stream().map(String.class::cast).toList();
        }
        throw invalidArg(argument, "a list of strings");
    }

    /**
     * Returns a positional argument that is a dictionary of JSON values, which may include {@code
     * null}.
     */
    public Map<String, Object> dictArg(String argument) {
        if (arguments.get(argument) instanceof Map<?, ?> map && isJson(map)) {
            var dict = new LinkedHashMap<String, Object>();
            map.forEach((key, value) -> dict.put(String.valueOf(key), value));
            return dict;
        }
        throw invalidArg(argument, "a dictionary without binary values");
    }

    private static boolean isJson(@Nullable Object value) {
        return switch (value) {
            case byte[] binary -> false;
            case Map<?, ?> map -> map.values().stream().allMatch(ManagementCall::isJson);
            case Collection<?> list -> list.stream().allMatch(ManagementCall::isJson);
            case null, default -> true;
        };
    }

    /** Returns a boolean keyword argument, or {@code false} if it was omitted. */
    public boolean booleanKwarg(String keyword) {
        return switch (keywords.get(keyword)) {
            case null -> false;
            case Boolean flag -> flag;
            default -> throw invalidKwarg(keyword, "true or false");
        };
    }

    /** Returns a string keyword argument, or the default if it was omitted. */
    public String stringKwarg(String keyword, String defaultValue) {
        return switch (keywords.get(keyword)) {
            case null -> defaultValue;
            case String text -> text;
            default -> throw invalidKwarg(keyword, "a string");
        };
    }

    /**
     * Returns a predicate that tests whether a text contains the keyword argument {@code search},
     * ignoring case. It accepts every text if the argument was omitted.
     */
    public Predicate<String> searchFilter() {
        return searchFilter(stringKwarg("search", ""));
    }

    /** Returns a predicate that tests whether a text contains a search term, ignoring case. */
    public static Predicate<String> searchFilter(String term) {
        String lowerCase = LetterCase.lower(term);
        return text -> LetterCase.lower(text).contains(lowerCase);
    }

    /**
     * Returns a positive integer keyword argument, or the default if it was omitted.
     *
     * @param max the inclusive maximum
     */
    public long longKwarg(String keyword, long max, long defaultValue) {
        Object value = keywords.get(keyword);
        if (value == null) {
            return defaultValue;
        }
        Long number = IntegerCoercion.toLong(value);
        if (number == null) {
            throw invalidKwarg(keyword, "an integer from 1 to " + max);
        }
        return checkRange("keyword argument", keyword, number, max);
    }

    /**
     * Returns the number of list entries to fetch: the keyword argument {@code limit}, or by
     * default one more than the maximum page size, so that {@link #listResult} can detect an
     * overflow.
     */
    public int limit() {
        return (int) longKwarg(LIMIT, MAX_PAGE_SIZE, MAX_PAGE_SIZE + 1);
    }

    /**
     * Builds the result for a list that was fetched with {@link #limit}.
     *
     * @throws WampException if the list exceeds the maximum page size; the caller must then
     *     paginate
     */
    public Payload listResult(List<?> entries) {
        if (entries.size() > MAX_PAGE_SIZE) {
            throw ManagementError.exception(
                    ManagementError.MISSING_REQUIRED_VALUE,
                    "the result has more than %d entries; paginate with keyword argument '%s'"
                            .formatted(MAX_PAGE_SIZE, LIMIT),
                    LIMIT);
        }
        return Payload.of((Object) entries);
    }

    private static WampException invalidKwarg(String keyword, String expected) {
        String text = "keyword argument '" + keyword + "' is not " + expected;
        return ManagementError.exception(ManagementError.INVALID_DATATYPE, text, keyword);
    }

    private WampException invalidArg(String argument, String expected) {
        if (has(argument)) {
            String text = "argument '" + argument + "' is not " + expected;
            return ManagementError.exception(ManagementError.INVALID_DATATYPE, text, argument);
        }
        String text = "argument '" + argument + "' is missing, expected " + expected;
        return ManagementError.exception(ManagementError.MISSING_REQUIRED_VALUE, text, argument);
    }
}
