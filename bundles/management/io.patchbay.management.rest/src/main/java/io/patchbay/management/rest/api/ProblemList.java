package io.patchbay.management.rest.api;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Lists the node's problems without a session, because the problem may be that logins fail. The
 * details name realms, topics and files, so only the router's own account gets them this way.
 */
final class ProblemList {
    static final String PATH = "/problems";

    private ProblemList() {}

    static HttpResponse respond(boolean hasDetails) {
        List<Map<String, String>> problems =
                NodeHealth.problems().stream().map(each -> toJson(each, hasDetails)).toList();
        return JsonResponse.of(200, problems).withHeader("cache-control", "no-store");
    }

    private static Map<String, String> toJson(Problem problem, boolean hasDetails) {
        Map<String, String> json = problem.toMap();
        if (!hasDetails) {
            json.keySet().retainAll(Set.of("kind", "severity"));
        }
        return json;
    }
}
