package io.patchbay.http.spi;

import java.util.Map;

/** The HTTP statuses of WAMP errors. */
public final class ErrorStatuses {
    /** The status by error URI, based on the defaults of the Bondy API gateway. Immutable. */
    public static final Map<String, Integer> DEFAULTS =
            Map.ofEntries(
                    Map.entry("bondy.error.already_exists", 400),
                    Map.entry("bondy.error.not_found", 404),
                    Map.entry("bondy.error.bad_gateway", 503),
                    Map.entry("bondy.error.http_gateway.invalid_expression", 500),
                    Map.entry("bondy.error.interceptor_failed", 500),
                    Map.entry("bondy.error.quota_exceeded", 429),
                    Map.entry("bondy.error.timeout", 504),
                    Map.entry("bondy.error.too_many_requests", 429),
                    Map.entry("wamp.error.authorization_failed", 500),
                    Map.entry("wamp.error.canceled", 502),
                    Map.entry("wamp.error.cancelled", 502),
                    Map.entry("wamp.error.close_realm", 500),
                    Map.entry("wamp.error.disclose_me_not_allowed", 400),
                    Map.entry("wamp.error.goodbye_and_out", 500),
                    Map.entry("wamp.error.invalid_argument", 400),
                    Map.entry("wamp.error.invalid_uri", 400),
                    Map.entry("wamp.error.net_failure", 502),
                    Map.entry("wamp.error.no_eligible_callee", 502),
                    Map.entry("wamp.error.no_such_procedure", 501),
                    Map.entry("wamp.error.no_such_realm", 502),
                    Map.entry("wamp.error.no_such_registration", 502),
                    Map.entry("wamp.error.no_such_role", 400),
                    Map.entry("wamp.error.no_such_session", 500),
                    Map.entry("wamp.error.no_such_subscription", 502),
                    Map.entry("wamp.error.not_authorized", 403),
                    Map.entry("wamp.error.not_found", 404),
                    Map.entry("wamp.error.option_disallowed.disclose_me", 400),
                    Map.entry("wamp.error.option_not_allowed", 400),
                    Map.entry("wamp.error.payload_size_exceeded", 413),
                    Map.entry("wamp.error.procedure_already_exists", 400),
                    Map.entry("wamp.error.system_shutdown", 503),
                    Map.entry("wamp.close.system_shutdown", 503),
                    Map.entry("wamp.error.timeout", 504),
                    Map.entry("wamp.error.unavailable", 503));

    private ErrorStatuses() {}
}
