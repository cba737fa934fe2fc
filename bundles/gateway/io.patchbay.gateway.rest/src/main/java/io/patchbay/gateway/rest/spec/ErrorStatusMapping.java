package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.http.spi.ErrorStatuses;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** Maps WAMP error URIs to HTTP status codes. Immutable. */
public record ErrorStatusMapping(Map<String, Integer> codes) {
    /** The defaults as JSON values, because expressions can read them. */
    static final Map<String, Object> BUILT_IN =
            ErrorStatuses.DEFAULTS.entrySet().stream()
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    Map.Entry::getKey, entry -> entry.getValue().longValue()));

    /** Describes a valid status in error messages. */
    public static final String EXPECTED = "a status from 200 to 599";

    static ErrorStatusMapping of(Map<String, Object> codes, String pointer) {
        var statuses = new HashMap<String, Integer>();
        for (Map.Entry<String, Object> code : codes.entrySet()) {
            OptionalInt status = parseStatus(code.getValue());
            if (status.isEmpty()) {
                throw ConfigReader.at("", pointer + "/" + code.getKey(), code.getValue())
                        .invalid(EXPECTED);
            }
            statuses.put(code.getKey(), status.getAsInt());
        }
        return new ErrorStatusMapping(statuses);
    }

    /** Parses a number or numeric string. Returns empty unless it is a status from 200 to 599. */
    public static OptionalInt parseStatus(@Nullable Object value) {
        try {
            int status = Integer.parseInt(String.valueOf(value));
            return status >= 200 && status <= 599 ? OptionalInt.of(status) : OptionalInt.empty();
        } catch (NumberFormatException e) {
            return OptionalInt.empty();
        }
    }

    /** Returns the status for an error URI, or 500 if it is not mapped. */
    public int forError(String error) {
        return codes.getOrDefault(error, 500);
    }
}
