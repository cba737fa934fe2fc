package io.patchbay.bench.load;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The credentials with which a session joins the realm.
 *
 * @param user the {@code authid}, or empty to omit it
 * @param secret the response to a CHALLENGE
 */
record ClientCredentials(String user, String method, String secret) {
    static final ClientCredentials ANONYMOUS = new ClientCredentials("", "anonymous", "");

    private static final Map<String, Object> ROLES =
            Map.of(
                    "caller", Map.of(),
                    "publisher", Map.of(),
                    "subscriber", Map.of("features", Map.of("pattern_based_subscription", true)),
                    "callee",
                            Map.of(
                                    "features",
                                    Map.of(
                                            "pattern_based_registration", true,
                                            "shared_registration", true)));

    /** Returns the HELLO details, which announce all four client roles. */
    Map<String, Object> helloDetails() {
        var details = new HashMap<String, Object>();
        details.put("agent", "patchbay-bench");
        details.put("authmethods", List.of(method));
        details.put("roles", ROLES);
        if (!user.isEmpty()) {
            details.put("authid", user);
        }
        return details;
    }
}
