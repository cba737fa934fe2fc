package io.patchbay.migration;

import static io.patchbay.json.JsonValues.object;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.Json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Translates Crossbar's {@code publisher} and {@code caller} web services into gateway APIs.
 *
 * <p>Crossbar runs a request with the service's role. The API therefore logs in anonymously under a
 * listener name of its own, to which a source assigns that role. The gateway serves an API on all
 * of its listeners, but only those that had the service have such a source.
 */
final class CrossbarHttpBridge {
    private static final String PUBLISH_OPTIONS =
            "retain, exclude_me, exclude, exclude_authid, exclude_authrole, eligible, eligible_authid, eligible_authrole";

    /** Crossbar omits what is empty, but reports a result without any value as one null. */
    private static final String CALL_RESULT =
            "{{action.result.kwargs |> empty |> if("
                    + "{{action.result.args |> empty |> if({{variables.null_result}}, {{action.result |> with([args])}})}}, "
                    + "{{action.result.args |> empty |> if({{action.result |> with([kwargs])}}, {{action.result |> with([args, kwargs])}})}}"
                    + ")}}";

    private final Map<String, CrossbarRealm> realms;
    private final ImportResult result;
    private final Map<String, Map<String, Object>> apisByPath = new LinkedHashMap<>();
    private final Set<String> listeners = new LinkedHashSet<>();

    CrossbarHttpBridge(Map<String, CrossbarRealm> realms, ImportResult result) {
        this.realms = realms;
        this.result = result;
    }

    /**
     * Translates a service, or reports why it was omitted.
     *
     * @param listener the name of the HTTP listener, such as {@code public}
     */
    void translate(ConfigReader service, String listener, String path) {
        CrossbarRealm realm = realms.get(service.getString("realm", ""));
        String role = service.getString("role", "anonymous");
        ConfigReader options = service.getSection("options");
        if (realm == null || !realm.hasRole(role)) {
            result.report(
                    service,
                    "This service's realm or role does not exist, so it was omitted. Define them and import again.");
            return;
        }
        if (options.has("secret") || options.has("github_secret")) {
            result.report(
                    service,
                    "Signed requests are not supported, so this service was omitted. Remove the secret, import again, and protect the API in etc/apis.json with \"security\" and a source before you start the router; see docs/guides/gateway.md.");
            return;
        }
        List<String> networks = networks(options);
        Map<String, Object> api = api(service, realm.uri, path);
        if (!api.equals(apisByPath.computeIfAbsent(path, key -> api))) {
            result.report(
                    service,
                    "The gateway serves the same APIs on all its listeners, and another transport has a different service at this path, so this one was omitted. Change its path and import again.");
            return;
        }
        listeners.add(listener);
        realm.addAnonymous("http-" + listener + path, role, networks);
        result.report(
                service.path(),
                "This service is now an API in etc/apis.json. Unlike in Crossbar, its path is reserved on all listeners with such services, a request needs a content-type, exclude and eligible options must be lists, a call ends after 60 s, a body has at most 25 MB unless post_body_limit was set, browsers cannot send credentials, and rejected requests get other statuses and bodies.");
    }

    private List<String> networks(ConfigReader options) {
        List<ConfigReader> required = Documents.items(options, "require_ip");
        if (required.isEmpty()) {
            return CrossbarRealm.ANY_ADDRESS;
        }
        var networks = new ArrayList<String>();
        for (ConfigReader item : required) {
            String network = item.asString();
            if (network.matches("[\\p{XDigit}.:]+")) {
                networks.add(network + (network.contains(":") ? "/128" : "/32"));
            } else if (network.matches("[\\p{XDigit}.:]+/\\d+")) {
                networks.add(network);
            } else {
                result.report(
                        item,
                        "This network was omitted. Write it with a prefix length and import again.");
            }
        }
        return networks;
    }

    private static Map<String, Object> api(ConfigReader service, String realm, String path) {
        ConfigReader options = service.getSection("options");
        options.get("key"); // has no effect without a secret
        options.get("debug");
        var defaults =
                object(
                        "security", object("type", "none", "listener_suffix", path),
                        "accepts", List.of("application/json"),
                        "provides", List.of("application/json"),
                        "cors", object("origins", List.of("*")),
                        "headers", object("cache-control", "no-store"));
        if (options.getBoolean("require_tls", false)) {
            defaults.put("schemes", List.of("https"));
        }
        int bodyLimit = options.getInt("post_body_limit", 0, 0, Integer.MAX_VALUE);
        if (bodyLimit > 0) {
            defaults.put("body_max_bytes", bodyLimit);
        }
        Map<String, Object> operation = operation(service.getString("type").equals("caller"));
        // A service also handles the paths below its own.
        var paths = object("/[...]", object("post", operation, "put", operation));
        return object(
                "id",
                "crossbar" + path.replace('/', '.').replaceFirst("\\.$", ""),
                "realm_uri",
                realm,
                "defaults",
                defaults,
                "variables",
                object(
                        "no_options", Map.of(),
                        "null_result", object("args", Collections.singletonList(null))),
                "versions",
                object("1", object("base_path", path, "paths", paths)));
    }

    private static Map<String, Object> operation(boolean isCaller) {
        Map<String, Object> action =
                isCaller
                        ? object("type", "wamp_call", "procedure", "{{request.body.procedure}}")
                        : object(
                                "type", "wamp_publish",
                                "topic", "{{request.body.topic}}",
                                "options",
                                        "{{request.body.options |> default({{variables.no_options}}) |> with(["
                                                + PUBLISH_OPTIONS
                                                + "]) |> without_nulls}}");
        action.put("args", "{{request.body.args |> default('')}}");
        action.put("kwargs", "{{request.body.kwargs |> default('')}}");
        Object success = isCaller ? CALL_RESULT : object("id", "{{action.result.publication_id}}");
        var failure =
                object(
                        "error", "{{action.error.error_uri}}",
                        "args", "{{action.error.args}}",
                        "kwargs", "{{action.error.kwargs}}");
        return object(
                "action",
                action,
                "response",
                object(
                        "on_result", object("body", success),
                        "on_error", object("status_code", 200, "body", failure)));
    }

    /** Adds the APIs to the result. */
    void finish() {
        if (!apisByPath.isEmpty()) {
            result.files.put(
                    "etc/apis.json", Json.indented(List.copyOf(apisByPath.values())) + "\n");
            result.settings("gateway.rest").put("listener", String.join(", ", listeners));
        }
    }
}
