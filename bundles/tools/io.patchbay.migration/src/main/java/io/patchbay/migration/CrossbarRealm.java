package io.patchbay.migration;

import static io.patchbay.migration.Documents.source;
import static io.patchbay.migration.GrantTranslator.denyPrefixes;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.Identity;
import io.patchbay.json.JsonValues;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects the roles and logins of one Crossbar realm and builds its entry in the realm file. */
final class CrossbarRealm {
    private static final String ANONYMOUS = "anonymous";
    private static final String TRUSTED = "trusted";
    private static final Set<String> RESERVED_NAMES =
            Set.of("all", ANONYMOUS, "any", "from", "on", "to", TRUSTED, Identity.TRUSTED);

    static final List<String> ANY_ADDRESS = List.of("0.0.0.0/0", "::/0");
    private static final List<String> LOOPBACK = List.of("127.0.0.0/8", "::1/128");

    /** Procedures that have no function in Crossbar but manage the realm in Patchbay. */
    private static final List<String> MANAGEMENT_PREFIXES =
            List.of(
                    "bondy.",
                    "com.bondy.",
                    "com.leapsight.bondy.",
                    "wamp.session.kill_all",
                    "wamp.session.modify_details");

    /** A dynamic authenticator. Its realm and default role may be empty. */
    record Authenticator(String method, String procedure, String realm, String defaultRole) {}

    /**
     * The role of the anonymous clients of a listener, and the networks that they may come from.
     */
    private record AnonymousLogin(String role, List<String> networks) {}

    final String uri;
    private final ConfigReader config;
    private final ImportResult result;
    private final Map<String, List<PermissionRule>> roles = new LinkedHashMap<>();
    private final Map<String, String> authorizers = new LinkedHashMap<>();
    private final Map<String, AnonymousLogin> anonymousByListener = new LinkedHashMap<>();
    private final Map<Login, Set<String>> listenersByLogin = new LinkedHashMap<>();
    private final Map<Authenticator, Set<String>> listenersByAuthenticator = new LinkedHashMap<>();
    private final List<Login> components = new ArrayList<>();
    private final Map<String, Set<String>> sharedAuthenticators = new TreeMap<>();

    CrossbarRealm(ConfigReader config, ImportResult result) {
        this.uri = config.getString("name");
        this.config = config;
        this.result = result;
        config.get("id");
        List<ConfigReader> declared = Documents.items(config, "roles");
        for (ConfigReader role : declared) {
            String group = group(role.getString("name"));
            if (!isValidName(group, 1)
                    || group.equals(group(TRUSTED))
                    || declared.stream()
                                    .filter(other -> group(other.getString("name")).equals(group))
                                    .count()
                            > 1) {
                result.report(
                        role,
                        "This role's name is reserved, or equals another one when case is ignored. Rename it and import again.");
            } else {
                readRole(role);
            }
        }
    }

    private void readRole(ConfigReader role) {
        String name = role.getString("name");
        role.get("id");
        role.findString("authorizer").ifPresent(procedure -> authorizers.put(name, procedure));
        roles.put(
                name,
                allowsEverything(role)
                        ? List.of(PermissionRule.allowAll(false))
                        : readPermissions(role));
    }

    /** An authorizer can only restrict grants, so a role that relies on one needs them all. */
    private static boolean allowsEverything(ConfigReader role) {
        if (role.has("permissions")) {
            return false;
        }
        return role.has("authorizer") || role.getBoolean("allow-by-default", false);
    }

    private List<PermissionRule> readPermissions(ConfigReader role) {
        return Documents.items(role, "permissions").stream()
                .map(rule -> PermissionRule.read(rule, result))
                .toList();
    }

    /** Returns whether Patchbay accepts the name for a user or group. */
    static boolean isValidName(String name, int minBytes) {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        return bytes >= minBytes
                && bytes <= 254
                && !RESERVED_NAMES.contains(lowerCase(name))
                && !name.matches("(?is)(user|group)/.*|.*\\p{Cc}.*");
    }

    static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private static String group(String role) {
        return (RESERVED_NAMES.contains(lowerCase(role)) ? "crossbar-" : "") + lowerCase(role);
    }

    boolean hasRole(String role) {
        return role.equals(TRUSTED) || roles.containsKey(role);
    }

    boolean hasUser(String authid) {
        return logins().anyMatch(login -> login.authid().equalsIgnoreCase(authid));
    }

    private Stream<Login> logins() {
        return Stream.concat(listenersByLogin.keySet().stream(), components.stream());
    }

    void addAnonymous(String listener, String role) {
        addAnonymous(listener, role, ANY_ADDRESS);
    }

    void addAnonymous(String listener, String role, List<String> networks) {
        useRole(role);
        anonymousByListener.put(listener, new AnonymousLogin(role, networks));
    }

    /** Adds a login on a listener, or returns false if it conflicts with an earlier one. */
    boolean addLogin(Login login, String listener) {
        if (logins().anyMatch(login::conflictsWith)) {
            return false;
        }
        useRole(login.role());
        listenersByLogin.computeIfAbsent(login, key -> new TreeSet<>()).add(listener);
        return true;
    }

    /** Adds a login that all listeners accept from loopback addresses. */
    void addComponent(Login login) {
        useRole(login.role());
        components.add(login);
    }

    private void useRole(String role) {
        if (role.equals(TRUSTED)) {
            roles.put(TRUSTED, List.of(PermissionRule.allowAll(true)));
        }
    }

    /** Adds an authenticator on a listener, or returns false if its method has another one. */
    boolean addAuthenticator(Authenticator authenticator, String listener) {
        if (listenersByAuthenticator.keySet().stream()
                .anyMatch(
                        it ->
                                it.method.equals(authenticator.method)
                                        && !it.equals(authenticator))) {
            return false;
        }
        listenersByAuthenticator
                .computeIfAbsent(authenticator, key -> new TreeSet<>())
                .add(listener);
        return true;
    }

    void shareAuthenticator(String procedure, String clientRealm) {
        sharedAuthenticators.computeIfAbsent(procedure, key -> new TreeSet<>()).add(clientRealm);
    }

    Map<String, Object> toJson() {
        var methods = new TreeSet<String>();
        if (!anonymousByListener.isEmpty()) {
            methods.add(ANONYMOUS);
        }
        logins().forEach(login -> methods.add(login.method()));
        listenersByAuthenticator
                .keySet()
                .forEach(authenticator -> methods.add(authenticator.method));
        var realm = JsonValues.object("uri", uri, "conventions", "crossbar");
        realm.put("authmethods", List.copyOf(methods));
        if (hasLogin("ticket")) {
            realm.put("static_tickets", true);
        }
        if (hasLogin("wampcra")) {
            realm.put(
                    "password_opts",
                    JsonValues.object("protocol", "cra", "params", Map.of("kdf", "none")));
        }
        addDisclosure(realm, "call", "caller_disclosure");
        addDisclosure(realm, "publish", "publisher_disclosure");
        realm.put("dynamic_authenticators", dynamicAuthenticators());
        var shared = new TreeMap<String, Object>();
        sharedAuthenticators.forEach(
                (procedure, clients) -> shared.put(procedure, List.copyOf(clients)));
        realm.put("shared_authenticators", shared);
        realm.put("history", history());
        addRoles(realm);
        realm.put("users", users());
        realm.put("sources", sources());
        realm.values().removeIf(value -> value.equals(Map.of()));
        return realm;
    }

    private boolean hasLogin(String method) {
        return listenersByLogin.keySet().stream().anyMatch(login -> login.method().equals(method));
    }

    private void addDisclosure(Map<String, Object> realm, String action, String setting) {
        List<PermissionRule> allowing =
                roles.values().stream()
                        .flatMap(List::stream)
                        .filter(rule -> rule.actions().contains(action))
                        .toList();
        List<PermissionRule> disclosing =
                allowing.stream().filter(rule -> rule.disclosed().contains(action)).toList();
        if (!allowing.isEmpty() && disclosing.size() == allowing.size()) {
            realm.put(setting, "always");
        } else {
            String advice =
                    "Disclosure is a realm setting, and other rules do not disclose, so it is off. Set \"%s\": \"always\" if components need it."
                            .formatted(setting);
            String trusted = config.path() + " (role trusted)";
            for (PermissionRule rule : disclosing) {
                result.report(rule.location().isEmpty() ? trusted : rule.location(), advice);
            }
        }
    }

    private Map<String, Object> dynamicAuthenticators() {
        var byMethod = new TreeMap<String, Object>();
        listenersByAuthenticator.forEach(
                (authenticator, listeners) -> {
                    var json =
                            JsonValues.object(
                                    "procedure",
                                    authenticator.procedure,
                                    "listeners",
                                    List.copyOf(listeners),
                                    "stored_users",
                                    acceptsComponents(authenticator));
                    if (!authenticator.realm.isEmpty() && !authenticator.realm.equals(uri)) {
                        json.put("realm", authenticator.realm);
                    }
                    if (roles.containsKey(authenticator.defaultRole)) {
                        json.put(
                                "default_role",
                                authenticator.defaultRole.equals(ANONYMOUS)
                                        ? ANONYMOUS
                                        : group(authenticator.defaultRole));
                    }
                    byMethod.put(authenticator.method, json);
                });
        return byMethod;
    }

    /**
     * Returns whether components can log in on the authenticator's listeners. That would also admit
     * static principals with keys, which Crossbar accepted only on other listeners.
     */
    private boolean acceptsComponents(Authenticator authenticator) {
        if (components.isEmpty() || !authenticator.method.equals("cryptosign")) {
            return false;
        }
        if (hasLogin("cryptosign")) {
            result.report(
                    config.path(),
                    "Connect the components of this realm to a listener that has no dynamic Cryptosign authenticator.");
            return false;
        }
        return true;
    }

    private List<Map<String, Object>> history() {
        ConfigReader store = config.getSection("store");
        if (!store.getString("type", "memory").equals("memory")) {
            result.report(
                    store.get("type"),
                    "The stored events are not imported. Set \"is_durable\" to sync new ones to disk; see docs/reference/event-history.md.");
        }
        int limit = store.getInt("limit", 1000, 1, Integer.MAX_VALUE);
        var rules = new ArrayList<Map<String, Object>>();
        for (ConfigReader rule : Documents.items(store, "event-history")) {
            String uri = rule.getString("uri");
            String match = rule.getString("match", "exact");
            int maxEvents = rule.getInt("limit", limit, 1, Integer.MAX_VALUE);
            rules.add(JsonValues.object("uri", uri, "match", match, "events_max", maxEvents));
        }
        return rules;
    }

    private void addRoles(Map<String, Object> realm) {
        var groups = new ArrayList<Map<String, Object>>();
        var grants = new ArrayList<Map<String, Object>>();
        var roleAuthorizers = new TreeMap<String, String>();
        var grantees = new ArrayList<String>();
        roles.forEach(
                (role, rules) -> {
                    List<String> names = namesOf(role);
                    if (names.contains(group(role))) {
                        groups.add(Map.of("name", group(role)));
                    }
                    String authorizer = authorizers.get(role);
                    if (authorizer != null) {
                        names.forEach(name -> roleAuthorizers.put(name, authorizer));
                    }
                    List<String> qualified =
                            names.stream()
                                    .map(name -> name.equals(ANONYMOUS) ? name : "group/" + name)
                                    .toList();
                    grants.addAll(GrantTranslator.translate(rules, qualified, result));
                    grantees.addAll(qualified);
                });
        boolean hasMetaApi = config.getSection("options").getBoolean("enable_meta_api", true);
        if (!grantees.isEmpty()) {
            grants.add(denyPrefixes(grantees, List.of("wamp.call"), MANAGEMENT_PREFIXES));
            if (!hasMetaApi) {
                List<String> permissions = List.of("wamp.call", "wamp.subscribe");
                grants.add(denyPrefixes(grantees, permissions, List.of("wamp.", "bondy.")));
            }
        }
        realm.putAll(
                JsonValues.object(
                        "role_authorizers", roleAuthorizers, "groups", groups, "grants", grants));
    }

    /** Returns the Patchbay roles that stand for a Crossbar role. */
    private List<String> namesOf(String role) {
        boolean isAnonymous = role.equals(ANONYMOUS);
        if (isAnonymous && logins().noneMatch(login -> login.role().equals(role))) {
            return List.of(ANONYMOUS);
        }
        if (!group(role).equals(role)) {
            result.report(
                    config.path() + " (role " + role + ")",
                    "The authrole changes: groups are in lower case, and reserved names get the prefix crossbar-. Update code that compares it and authenticators that return a reserved name.");
        }
        return isAnonymous ? List.of(group(role), ANONYMOUS) : List.of(group(role));
    }

    private List<Map<String, Object>> users() {
        var users = new LinkedHashMap<String, Map<String, Object>>();
        for (Login login : logins().toList()) {
            Map<String, Object> user =
                    users.computeIfAbsent(
                            login.authid(), name -> JsonValues.object("username", name));
            user.put("groups", List.of(group(login.role())));
            if (login.password().isEmpty()) {
                user.put("authorized_keys", List.copyOf(login.keys()));
            } else {
                user.put("password", login.password());
            }
        }
        return List.copyOf(users.values());
    }

    private List<Map<String, Object>> sources() {
        var sources = new ArrayList<Map<String, Object>>();
        anonymousByListener.forEach(
                (listener, login) -> {
                    for (String network : login.networks) {
                        Map<String, Object> source = source(ANONYMOUS, ANONYMOUS, network);
                        source.put("listener", listener);
                        if (!login.role.equals(ANONYMOUS)) {
                            source.put("role", group(login.role));
                        }
                        sources.add(source);
                    }
                });
        listenersByLogin.forEach(
                (login, listeners) ->
                        sources.addAll(sources(login.method(), login.authid(), listeners)));
        listenersByAuthenticator.forEach(
                (authenticator, listeners) -> {
                    String username = authenticator.method.equals(ANONYMOUS) ? ANONYMOUS : "all";
                    sources.addAll(sources(authenticator.method, username, listeners));
                });
        for (Login login : components) {
            LOOPBACK.forEach(cidr -> sources.add(source(login.method(), login.authid(), cidr)));
        }
        return sources;
    }

    private static List<Map<String, Object>> sources(
            String method, String username, Set<String> listeners) {
        var sources = new ArrayList<Map<String, Object>>();
        for (String listener : listeners) {
            for (String cidr : ANY_ADDRESS) {
                Map<String, Object> source = source(method, username, cidr);
                source.put("listener", listener);
                sources.add(source);
            }
        }
        return sources;
    }
}
