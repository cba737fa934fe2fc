package io.patchbay.migration;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.internal.MasterRealm;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Translates one router worker of a Crossbar node configuration. */
final class CrossbarImporter {
    private static final Map<String, String> ADVICE_BY_KEY =
            Map.of(
                    "rlinks",
                            "Router links are not translated. Use a cluster (docs/guides/clustering.md) or relays (docs/guides/relay.md).",
                    "cookie",
                            "Crossbar's tracking cookie is not supported. Let clients log in again with a ticket; see docs/guides/authentication.md.",
                    "chain_certificates", "Append the chain certificates to tls.certificate.file.",
                    "call-queue",
                            "Calls are not queued for busy callees. Register more callees, or retry in the caller.",
                    "shared",
                            "Ports need not be shared, because one Patchbay process uses all processors.",
                    "pythonpath", "Set PYTHONPATH for the processes that run the components.");

    private CrossbarImporter() {}

    /**
     * Translates a JSON or YAML file.
     *
     * @param workerIndex the index of the router in {@code workers}, or -1 for the first router
     * @param environment the variables to which secrets may refer
     */
    static ImportResult translate(Path file, int workerIndex, Map<String, String> environment)
            throws IOException {
        var result = new ImportResult();
        ConfigReader root = Documents.read(file);
        root.get("$schema");
        root.getInt("version", 1, 1, 2);
        List<ConfigReader> workers = Documents.items(root, "workers");
        ConfigReader router = null;
        for (int i = 0; i < workers.size(); i++) {
            ConfigReader worker = workers.get(i);
            String type = worker.getString("type");
            if (type.equals("router") && router == null && (workerIndex < 0 || workerIndex == i)) {
                router = worker;
            } else {
                result.report(worker, adviceForWorker(type));
            }
        }
        if (router == null) {
            throw root.error(
                    "has no router worker" + (workerIndex < 0 ? "" : " at index " + workerIndex));
        }
        translateRouter(router, file.toAbsolutePath().resolveSibling(""), environment, result);
        if (root.get("controller").value() instanceof Map<?, ?> controller
                && !controller.isEmpty()) {
            result.report(
                    root.get("controller"),
                    "There is no node controller. See docs/reference/management.md for the management API.");
        }
        for (String path : root.unusedKeys()) {
            result.report(
                    path,
                    ADVICE_BY_KEY.getOrDefault(
                            path.substring(path.lastIndexOf('/') + 1),
                            "This setting was not translated. Look for an equivalent in docs/reference/configuration.md if you rely on it."));
        }
        return result;
    }

    private static String adviceForWorker(String type) {
        return switch (type) {
            case "router" ->
                    "Router workers are isolated from each other, so only one is imported. Import this one with --worker and run it as another instance.";
            case "container", "guest" ->
                    "Patchbay does not start processes. Run this worker's code under a service manager; it already connects as a client and keeps its credentials.";
            case "proxy" ->
                    "Proxy workers are unnecessary, because one Patchbay process uses all processors. Move their transports to the router worker and import again.";
            default -> "This worker type is not supported. Run it separately if you need it.";
        };
    }

    private static void translateRouter(
            ConfigReader router,
            Path nodeDirectory,
            Map<String, String> environment,
            ImportResult result) {
        router.get("id");
        router.getSection("options");
        var realms = new LinkedHashMap<String, CrossbarRealm>();
        for (ConfigReader config : Documents.items(router, "realms")) {
            String name = config.getString("name");
            if (name.matches("(?i)com\\.leapsight\\.bondy(\\..*)?")
                    || MasterRealm.ALIAS.equalsIgnoreCase(name)
                    || !Uri.of(name).isValid(UriRule.LOOSE)
                    || realms.keySet().stream().anyMatch(name::equalsIgnoreCase)) {
                result.report(
                        config,
                        "This realm's name is not a valid URI, is reserved, or equals another one when case is ignored. Rename it and import again.");
            } else {
                realms.put(name, new CrossbarRealm(config, result));
            }
        }
        var httpBridge = new CrossbarHttpBridge(realms, result);
        List<CrossbarListener> listeners =
                CrossbarTransports.translate(
                        Documents.items(router, "transports"), nodeDirectory, httpBridge, result);
        httpBridge.finish();
        listeners.forEach(new CrossbarLogins(realms, environment, result)::translate);
        CrossbarComponents.translate(Documents.items(router, "components"), realms, result);
        realms.values().forEach(realm -> result.realms.add(realm.toJson()));
        result.report(
                router.path(),
                "Patchbay has limits that Crossbar does not have: messages of 16 MiB unless max_message_size was set, 10 s for a login, throttling of failed logins, and disconnection of clients that do not read. See docs/reference/limits.md, and docs/guides/migrating-from-crossbar.md for differences in permissions and routing.");
    }
}
