package io.patchbay.management.rest.api;

import io.patchbay.support.http.PathTrie;
import io.patchbay.support.http.PathTrie.Match;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The table of all admin API operations. Each procedure also needs an entry in {@code
 * results.json}; see {@link AdminOpenApi#results}.
 */
final class AdminOperations {
    private static final String REALM = "/realms/:realm";
    private static final String USER = REALM + "/users/:user";
    private static final String GROUP = REALM + "/groups/:group";

    static final List<AdminOperation> ALL = all();

    private static final Map<String, PathTrie<AdminOperation>> BY_METHOD = new HashMap<>();

    static {
        for (AdminOperation operation : ALL) {
            BY_METHOD
                    .computeIfAbsent(operation.method(), method -> new PathTrie<>())
                    .add(operation.path(), operation);
        }
    }

    private AdminOperations() {}

    /**
     * Returns the operations at a percent-encoded path, by method. A trailing slash is ignored, but
     * an empty parameter never selects another resource for deletion.
     */
    static Map<String, Match<AdminOperation>> find(String path) {
        var matches = new HashMap<String, Match<AdminOperation>>();
        if (!path.contains("//")) {
            BY_METHOD.forEach(
                    (method, trie) -> {
                        boolean lacksParameter =
                                path.endsWith("/") && trie.find(path + "_").isPresent();
                        if (!(lacksParameter && method.equals("DELETE"))) {
                            trie.find(path).ifPresent(match -> matches.put(method, match));
                        }
                    });
        }
        return matches;
    }

    private static List<AdminOperation> all() {
        var all = new ArrayList<AdminOperation>();
        all.addAll(realms());
        all.addAll(users());
        all.addAll(groups());
        all.addAll(access());
        all.addAll(tokens());
        all.addAll(sessions());
        all.addAll(routing());
        all.addAll(apis());
        all.addAll(backups());
        all.addAll(logLevels());
        all.addAll(bridges());
        all.addAll(cluster());
        all.addAll(bundles());
        return List.copyOf(all);
    }

    private static AdminOperation get(String path, String procedure, String summary) {
        return AdminOperation.of("GET", path, procedure, summary);
    }

    private static AdminOperation post(String path, String procedure, String summary) {
        return AdminOperation.of("POST", path, procedure, summary);
    }

    private static AdminOperation put(String path, String procedure, String summary) {
        return AdminOperation.of("PUT", path, procedure, summary);
    }

    private static AdminOperation delete(String path, String procedure, String summary) {
        return AdminOperation.of("DELETE", path, procedure, summary);
    }

    private static List<AdminOperation> realms() {
        String security = REALM + "/security_enabled";
        return List.of(
                get("/realms", "bondy.realm.list", "List the realms"),
                post("/realms", "bondy.realm.create", "Create a realm").body("Realm").created(),
                get(REALM, "bondy.realm.get", "Get a realm"),
                put(REALM, "bondy.realm.update", "Update a realm").body("Realm"),
                get(
                        REALM + "/quota_usage",
                        "bondy.quota.usage",
                        "Get the quotas of a realm and their usage on this node"),
                delete(REALM, "bondy.realm.delete", "Delete a realm and all its data")
                        .keyword("force", "boolean"),
                get(
                        security,
                        "bondy.realm.security.is_enabled",
                        "Check whether authorization is enabled"),
                put(security, "bondy.realm.security.enable", "Enable authorization"),
                delete(security, "bondy.realm.security.disable", "Disable authorization"));
    }

    private static List<AdminOperation> users() {
        String users = REALM + "/users";
        String password = "bondy.user.change_password";
        return List.of(
                get(users, "bondy.user.list", "List the users").paginated("string").searchable(),
                post(users, "bondy.user.add", "Add a user").body("User").created(),
                get(USER, "bondy.user.get", "Get a user"),
                put(USER, "bondy.user.update", "Update a user").body("User"),
                delete(USER, "bondy.user.delete", "Delete a user"),
                post(USER + "/change_password", password, "Change the password of a user")
                        .bodyField("password", "new_password")
                        .optionalBodyField("old_password")
                        .schema("Password"),
                post(REALM + "/services/change_password", password, "Change a password")
                        .bodyField("username")
                        .bodyField("password", "new_password")
                        .optionalBodyField("old_password")
                        .schema("UserPassword"),
                get(USER + "/enabled", "bondy.user.is_enabled", "Check whether a user is enabled"),
                put(USER + "/enabled", "bondy.user.enable", "Enable a user"),
                delete(USER + "/enabled", "bondy.user.disable", "Disable a user"),
                post(USER + "/aliases", "bondy.user.add_alias", "Add a user alias")
                        .bodyField("alias")
                        .schema("Alias"),
                put(USER + "/aliases/:alias", "bondy.user.add_alias", "Add a user alias"),
                delete(USER + "/aliases/:alias", "bondy.user.remove_alias", "Remove a user alias"),
                put(USER + "/groups/:group", "bondy.user.add_group", "Add a user to a group"),
                delete(
                        USER + "/groups/:group",
                        "bondy.user.remove_group",
                        "Remove a user from a group"),
                get(USER + "/grants", "bondy.user.grants", "List the grants of a user"),
                get(
                        USER + "/sources",
                        "bondy.source.match",
                        "List the authentication sources of a user"),
                delete(
                                USER + "/sources",
                                "bondy.source.delete",
                                "Delete an authentication source of a user")
                        .lastAsList()
                        .query("cidr"));
    }

    private static List<AdminOperation> groups() {
        String groups = REALM + "/groups";
        return List.of(
                get(groups, "bondy.group.list", "List the groups"),
                post(groups, "bondy.group.add", "Add a group").body("Group").created(),
                get(GROUP, "bondy.group.get", "Get a group"),
                put(GROUP, "bondy.group.update", "Update a group").body("Group"),
                delete(GROUP, "bondy.group.delete", "Delete a group"),
                get(GROUP + "/grants", "bondy.group.grants", "List the grants of a group"));
    }

    private static List<AdminOperation> access() {
        String grants = REALM + "/grants";
        String sources = REALM + "/sources";
        return List.of(
                get(grants, "bondy.realm.grants", "List the grants"),
                post(grants, "bondy.grant.create", "Grant permissions").body("Grant").created(),
                put(grants, "bondy.grant.revoke", "Revoke permissions").body("Grant"),
                get(REALM + "/permission_check", "bondy.rbac.explain", "Explain a permission")
                        .query("authid")
                        .query("permission")
                        .query("uri")
                        .keyword("match", "string")
                        .keyword("authrole", "string"),
                get(sources, "bondy.source.list", "List the authentication sources"),
                post(sources, "bondy.source.add", "Add an authentication source")
                        .body("Source")
                        .created());
    }

    private static List<AdminOperation> tokens() {
        String clients = REALM + "/clients";
        String owners = REALM + "/resource_owners";
        return List.of(
                post(clients, "bondy.oauth2.client.add", "Add an OAuth2 client")
                        .body("User")
                        .created(),
                put(clients + "/:client", "bondy.oauth2.client.update", "Update an OAuth2 client")
                        .body("User"),
                delete(
                        clients + "/:client",
                        "bondy.oauth2.client.delete",
                        "Delete an OAuth2 client"),
                post(owners, "bondy.oauth2.resource_owner.add", "Add an OAuth2 resource owner")
                        .body("User")
                        .created(),
                put(
                                owners + "/:owner",
                                "bondy.oauth2.resource_owner.update",
                                "Update an OAuth2 resource owner")
                        .body("User"),
                delete(
                        owners + "/:owner",
                        "bondy.oauth2.resource_owner.delete",
                        "Delete an OAuth2 resource owner"));
    }

    private static List<AdminOperation> sessions() {
        String sessions = REALM + "/sessions";
        String session = sessions + "/:session";
        return List.of(
                get(sessions, "bondy.session.list", "List the sessions")
                        .paginated("integer")
                        .searchable(),
                get(sessions + "_summary", "bondy.session.summary", "Count the sessions"),
                get(session, "bondy.session.get", "Get a session").lastAsId(),
                delete(session, "bondy.session.kill", "Kill a session")
                        .lastAsId()
                        .keyword("message", "string"));
    }

    private static List<AdminOperation> routing() {
        String registrations = REALM + "/registrations";
        String subscriptions = REALM + "/subscriptions";
        String callees = REALM + "/callees";
        return List.of(
                get(registrations, "bondy.registration.list", "List the registrations")
                        .paginated("integer")
                        .searchable(),
                get(
                        registrations + "_summary",
                        "bondy.registration.summary",
                        "Count the registrations"),
                get(
                                registrations + "/:registration",
                                "bondy.registration.get",
                                "Get a registration")
                        .lastAsId(),
                get(
                                registrations + "/:registration/callees",
                                "bondy.registration.callee.list",
                                "List the callees of a registration")
                        .lastAsId(),
                get(callees, "bondy.registration.callee.list", "List the callees of a realm")
                        .keyword("limit", "integer"),
                get(
                                callees + "/:session",
                                "bondy.registration.callee.get",
                                "Get the registrations of a callee")
                        .lastAsId()
                        .keyword("limit", "integer"),
                get(subscriptions, "bondy.subscription.list", "List the subscriptions")
                        .paginated("integer")
                        .searchable(),
                get(
                        subscriptions + "_summary",
                        "bondy.subscription.summary",
                        "Count the subscriptions"),
                get(
                                subscriptions + "/:subscription",
                                "bondy.subscription.get",
                                "Get a subscription")
                        .lastAsId());
    }

    private static List<AdminOperation> apis() {
        String apis = "/api_specs";
        String api = apis + "/:api";
        String load = "bondy.http_gateway.api.load";
        return List.of(
                get(apis, "bondy.http_gateway.api.list", "List the API specifications"),
                post(apis, load, "Load an API specification")
                        .body("ApiSpec")
                        .keyword("details", "boolean")
                        .created(),
                post("/services/load_api_spec", load, "Load an API specification")
                        .body("ApiSpec")
                        .keyword("details", "boolean"),
                post(
                                "/services/validate_api_spec",
                                "bondy.http_gateway.api.validate",
                                "Validate an API specification")
                        .body("ApiSpec"),
                get(api, "bondy.http_gateway.api.get", "Get an API specification"),
                get(api + "/info", "bondy.http_gateway.api.info", "Get the status of an API"),
                delete(api, "bondy.http_gateway.api.delete", "Delete an API").noContent(),
                get(
                        api + "/openapi",
                        "bondy.http_gateway.api.openapi",
                        "Export an API as an OpenAPI document"),
                get(
                        api + "/history",
                        "bondy.http_gateway.api.history",
                        "List the revisions of an API"),
                put(
                                api + "/revision/:revision",
                                "bondy.http_gateway.api.rollback",
                                "Roll back an API to an earlier revision")
                        .lastAsId());
    }

    private static List<AdminOperation> logLevels() {
        String logger = "/log_levels/:logger";
        return List.of(
                get("/log_levels", "bondy.log.level.list", "List the log levels of this node"),
                put(logger, "bondy.log.level.set", "Set a log level until this node restarts")
                        .bodyField("level")
                        .schema("LogLevel"),
                delete(logger, "bondy.log.level.reset", "Restore the configured log level"));
    }

    private static List<AdminOperation> backups() {
        return List.of(
                post(
                                "/services/create_backup",
                                "bondy.backup.create",
                                "Create a backup of the store")
                        .bodyWithKeys("Backup", "path"),
                post("/services/restore_backup", "bondy.backup.restore", "Restore a backup")
                        .bodyWithKeys("BackupFile", "filename"),
                get("/services/backup_status", "bondy.backup.status", "Get the status of a backup")
                        .queryObject("filename"));
    }

    private static List<AdminOperation> cluster() {
        return List.of(
                get("/cluster", "bondy.cluster.info", "Get the cluster status of this node"),
                get(
                        "/cluster/conflicts",
                        "bondy.cluster.conflicts",
                        "List the replication conflicts"),
                get("/cluster/members", "bondy.cluster.members", "List the cluster members"),
                get(
                        "/cluster/connections",
                        "bondy.cluster.connections",
                        "List the connections to other nodes"),
                post(
                                "/cluster/members",
                                "bondy.cluster.join",
                                "Join a cluster through a node address")
                        .bodyField("address")
                        .schema("Address"),
                delete(
                        "/cluster/members/:node",
                        "bondy.cluster.forget",
                        "Remove a dead node from the cluster"),
                post("/services/leave_cluster", "bondy.cluster.leave", "Leave the cluster"));
    }

    private static List<AdminOperation> bundles() {
        String bundle = "/bundles/:bundle";
        String feature = "/features/:feature";
        return List.of(
                get("/bundles", "bondy.bundle.list", "List the bundles of this node"),
                post("/bundles", "bondy.bundle.install", "Install or update a bundle").jar(),
                get(bundle, "bondy.bundle.get", "List the versions of a bundle"),
                delete(bundle, "bondy.bundle.remove", "Remove the deployed jars of a bundle"),
                post(bundle + "/rollback", "bondy.bundle.rollback", "Restore the previous version"),
                get("/cluster/bundles", "bondy.cluster.bundle.list", "Compare the nodes' bundles"),
                get("/features", "bondy.feature.list", "List the features"),
                put(feature, "bondy.feature.install", "Install a feature"),
                delete(feature, "bondy.feature.uninstall", "Uninstall a feature"));
    }

    private static List<AdminOperation> bridges() {
        String links = "/bridge_links";
        String link = links + "/:link";
        String mapping = "/bridges/:mapping";
        String deadLetters = mapping + "/dead_letters";
        return List.of(
                get(links, "bondy.bridge.link.list", "List the broker links"),
                post(links, "bondy.bridge.link.add", "Add a broker link").body("Link").created(),
                get(link, "bondy.bridge.link.get", "Get a broker link"),
                put(link, "bondy.bridge.link.update", "Replace a broker link").body("Link"),
                delete(link, "bondy.bridge.link.remove", "Remove a broker link"),
                get("/bridges", "bondy.bridge.list", "List the bridge mappings"),
                post("/bridges", "bondy.bridge.add", "Add a mapping").body("Mapping").created(),
                get(mapping, "bondy.bridge.get", "Get a mapping"),
                put(mapping, "bondy.bridge.update", "Replace a mapping").body("Mapping"),
                delete(mapping, "bondy.bridge.remove", "Remove a mapping"),
                get(
                        mapping + "/status",
                        "bondy.bridge.status",
                        "Get the status and counters of a mapping"),
                put(mapping + "/paused", "bondy.bridge.pause", "Pause a mapping"),
                delete(mapping + "/paused", "bondy.bridge.resume", "Resume a mapping"),
                post(
                        mapping + "/restart",
                        "bondy.bridge.restart",
                        "Restart a mapping on this node"),
                put(
                                mapping + "/offsets",
                                "bondy.bridge.offsets.reset",
                                "Reset the offsets of a paused inbound mapping")
                        .body("Position"),
                get(
                                deadLetters,
                                "bondy.bridge.dead_letter.list",
                                "List the dead letters of a mapping")
                        .paginated("integer"),
                post(deadLetters, "bondy.bridge.dead_letter.replay", "Replay dead letters")
                        .keyword("ids", "integer"),
                delete(deadLetters, "bondy.bridge.dead_letter.purge", "Purge dead letters")
                        .keyword("ids", "integer"),
                post(
                                "/services/check_bridge",
                                "bondy.bridge.check",
                                "Dry-run a mapping with a sample")
                        .bodyField("mapping")
                        .optionalBodyField("sample")
                        .schema("MappingCheck"));
    }
}
