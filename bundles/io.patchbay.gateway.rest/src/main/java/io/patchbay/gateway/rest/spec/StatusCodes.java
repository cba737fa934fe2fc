package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

/** Maps WAMP error URIs to HTTP status codes. Immutable. */
public final class StatusCodes {
    static final Map<String, Object> BUILT_IN =
            Map.ofEntries(
                    Map.entry("bondy.error.already_exists", 400L),
                    Map.entry("bondy.error.not_found", 404L),
                    Map.entry("bondy.error.bad_gateway", 503L),
                    Map.entry("bondy.error.http_gateway.invalid_expression", 500L),
                    Map.entry("bondy.error.timeout", 504L),
                    Map.entry("bondy.error.too_many_requests", 429L),
                    Map.entry("wamp.error.authorization_failed", 500L),
                    Map.entry("wamp.error.canceled", 400L),
                    Map.entry("wamp.error.cancelled", 502L),
                    Map.entry("wamp.error.close_realm", 500L),
                    Map.entry("wamp.error.disclose_me_not_allowed", 400L),
                    Map.entry("wamp.error.goodbye_and_out", 500L),
                    Map.entry("wamp.error.invalid_argument", 400L),
                    Map.entry("wamp.error.invalid_uri", 400L),
                    Map.entry("wamp.error.net_failure", 502L),
                    Map.entry("wamp.error.no_eligible_callee", 502L),
                    Map.entry("wamp.error.no_such_procedure", 501L),
                    Map.entry("wamp.error.no_such_realm", 502L),
                    Map.entry("wamp.error.no_such_registration", 502L),
                    Map.entry("wamp.error.no_such_role", 400L),
                    Map.entry("wamp.error.no_such_session", 500L),
                    Map.entry("wamp.error.no_such_subscription", 502L),
                    Map.entry("wamp.error.not_authorized", 403L),
                    Map.entry("wamp.error.not_found", 404L),
                    Map.entry("wamp.error.option_disallowed.disclose_me", 400L),
                    Map.entry("wamp.error.option_not_allowed", 400L),
                    Map.entry("wamp.error.payload_size_exceeded", 413L),
                    Map.entry("wamp.error.procedure_already_exists", 400L),
                    Map.entry("wamp.error.system_shutdown", 503L),
                    Map.entry("wamp.error.timeout", 504L),
                    Map.entry("wamp.error.unavailable", 503L));

    /** Describes a valid status in error messages. */
    public static final String EXPECTED = "a status from 200 to 599";

    private final Map<String, Integer> codes;

    private StatusCodes(Map<String, Integer> codes) {
        this.codes = codes;
    }

    static StatusCodes of(Map<String, Object> codes, String pointer) {
        var statuses = new HashMap<String, Integer>();
        for (Map.Entry<String, Object> code : codes.entrySet()) {
            OptionalInt status = parseStatus(code.getValue());
            if (status.isEmpty()) {
                throw ConfigReader.at("", pointer + "/" + code.getKey(), code.getValue())
                        .invalid(EXPECTED);
            }
            statuses.put(code.getKey(), status.getAsInt());
        }
        return new StatusCodes(statuses);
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
