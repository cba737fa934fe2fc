package io.patchbay.management.rest.api;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;

import java.util.List;
import java.util.Map;

/**
 * Lists the node's problems. It needs no login, because the problem may be that logins fail. Only
 * clients on this host get the messages, which can quote configuration files.
 */
final class ProblemList {
    static final String PATH = "/problems";

    private ProblemList() {}

    static HttpResponse respond(HttpRequest request) {
        boolean hasMessages = LocalLogin.isFromThisHost(request);
        List<Map<String, String>> problems =
                NodeHealth.problems().stream().map(each -> toJson(each, hasMessages)).toList();
        return JsonResponse.of(200, problems).withHeader("cache-control", "no-store");
    }

    private static Map<String, String> toJson(Problem problem, boolean hasMessage) {
        Map<String, String> json = problem.toMap();
        if (!hasMessage) {
            json.remove("message");
        }
        return json;
    }
}
