package io.patchbay.migration;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.internal.MasterRealm;
import io.patchbay.spi.realm.RealmDirectory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Translates a {@code bondy.conf} and the realm, API and bridge files that it names. */
final class BondyImporter {
    private static final String MASTER_REALM = RealmDirectory.MASTER.toString();
    private static final List<String> DEFAULT_METHODS =
            List.of("anonymous", "password", "oauth2", "wampcra", "ticket");
    private static final List<String> TICKET_METHODS =
            List.of("password", "wampcra", "wamp-scram", "cryptosign", "tls", "trust");

    /** Advice by key pattern. The first match applies. */
    private static final List<Map.Entry<String, String>> ADVICE =
            List.of(
                    Map.entry(
                            "cluster\\..*|nodename|distributed_cookie",
                            "The cluster is not translated, and Bondy nodes cannot join it. Set node.name, seeds and certificates as in docs/guides/clustering.md."),
                    Map.entry(
                            "(erlang|vm|aae|store|startup|load_regulation|registry|job_manager|session_manager)\\..*",
                            "These settings tune Erlang or Bondy's internals and need no replacement. For sizing, see docs/guides/sizing.md."),
                    Map.entry(
                            "platform_.*",
                            "Data and logs are in the instance directory. Bondy's database is not read: export and recreate records that no file declares."),
                    Map.entry("log\\..*", "Configure logging in etc/logging.properties."),
                    Map.entry(
                            "admin_api\\.https\\..*",
                            "Only one admin listener is imported. To use TLS, set tls.* in etc/io.patchbay.http-admin.cfg."),
                    Map.entry(
                            ".*\\.(acceptors_pool_size|keepalive|nodelay|reuseport|sndbuf|recbuf|buffer.*|active_n|linger.*|deflate\\..*|ping\\.max_attempts)",
                            "These socket and compression options are chosen automatically and need no replacement."),
                    Map.entry(
                            ".*\\.cacertfile",
                            "The CA file is used only with verify = verify_peer. Append intermediate certificates to tls.certificate.file."),
                    Map.entry(
                            "security\\.password\\..*",
                            "Set password_opts per realm; see docs/guides/authentication.md. Passwords always have 6 to 254 characters."),
                    Map.entry(
                            "wamp\\.message_retention\\..*",
                            "Set retention per realm; see docs/guides/realms.md."),
                    Map.entry(
                            "wamp\\.(broker|dealer)\\..*",
                            "All WAMP features are on. List unwanted ones in the realm's disabled_features; see docs/guides/realms.md."),
                    Map.entry(
                            "security\\.oidc\\..*",
                            "Configure OpenID Connect per realm; see docs/guides/gateway-security.md."),
                    Map.entry(
                            "broker_bridge\\.kafka\\..*",
                            "Of a Kafka client, only endpoints and allow_topic_auto_creation are translated. Add other settings to its link in etc/bridges.json; see docs/guides/kafka.md."),
                    Map.entry(
                            "broker_bridge\\..*",
                            "Only the Kafka bridge is translated. Use a webhook for other services; see docs/guides/bridges.md."),
                    Map.entry(
                            "bridge\\.listener\\..*|edge\\..*",
                            "Relays connect to an ordinary RawSocket listener; see docs/guides/relay.md."),
                    Map.entry(
                            ".*",
                            "This setting was not translated. Look for an equivalent in docs/reference/configuration.md if you rely on it."));

    private final BondyConf conf;
    private final ImportResult result;

    private BondyImporter(BondyConf conf, ImportResult result) {
        this.conf = conf;
        this.result = result;
    }

    /** Translates a file, whose {@code ${NAME}} placeholders refer to the environment. */
    static ImportResult translate(Path file, Map<String, String> environment) throws IOException {
        var result = new ImportResult();
        var conf = new BondyConf(file, environment, result);
        var importer = new BondyImporter(conf, result);
        new BondyListeners(conf, result).translate();
        importer.timeouts();
        importer.tokens();
        importer.realms();
        importer.integrations();
        for (String key : conf.unreadKeys()) {
            result.report(
                    key,
                    ADVICE.stream()
                            .filter(advice -> key.matches(advice.getKey()))
                            .findFirst()
                            .orElseThrow()
                            .getValue());
        }
        return result;
    }

    private void timeouts() {
        Map<String, Object> core = result.settings("core");
        core.put(
                "call.timeout",
                Documents.duration(conf.millis("wamp.call_timeout").orElse(30_000L)));
        core.put(
                "call.timeout.max",
                Documents.duration(conf.millis("wamp.max_call_timeout").orElse(600_000L)));
        conf.millis("shutdown.grace_period")
                .ifPresent(value -> core.put("shutdown.grace", Documents.duration(value)));
    }

    private void tokens() {
        Map<String, Object> tickets = result.settings("auth.ticket");
        Map<String, Object> tokens = result.settings("auth.oauth2");
        tickets.put(
                "ticket.lifetime",
                shortest(
                        2_592_000,
                        "security.ticket.expiry_time",
                        "security.ticket.max_expiry_time"));
        tokens.put(
                "oauth2.access.lifetime",
                shortest(
                        900,
                        "oauth2.password_grant.duration",
                        "oauth2.client_credentials_grant.duration"));
        tokens.put("oauth2.refresh.lifetime", shortest(2_592_000, "oauth2.refresh_token.duration"));
        conf.find("oauth2.refresh_token.limit")
                .ifPresent(limit -> tokens.put("oauth2.grants.per.user.max", limit));
        conf.find("security.ticket.authmethods")
                .filter(methods -> !methods.equals("all"))
                .ifPresent(methods -> tickets.put("ticket.authmethods", ticketMethods(methods)));
    }

    private String ticketMethods(String list) {
        var methods = new ArrayList<>(List.of(list.split("\\s*,\\s*")));
        if (methods.retainAll(TICKET_METHODS)) {
            result.report(
                    "security.ticket.authmethods",
                    "Some methods were omitted. See ticket.authmethods in docs/reference/configuration.md.");
        }
        return String.join(",", methods);
    }

    /** Returns the shortest of the durations, with its unit. */
    private String shortest(long defaultSeconds, String... keys) {
        var seconds = new TreeSet<Long>();
        for (String key : keys) {
            seconds.add(conf.millis(key).map(millis -> millis / 1000).orElse(defaultSeconds));
        }
        if (seconds.size() > 1) {
            result.report(
                    String.join(", ", keys),
                    "Patchbay has one lifetime for these, and the shorter one was used. Change it in etc/io.patchbay.auth.ticket.cfg or etc/io.patchbay.auth.oauth2.cfg.");
        }
        return seconds.getFirst() + "s";
    }

    private void realms() throws IOException {
        if (conf.isOn("security.automatically_create_realms", false)) {
            result.report(
                    "security.automatically_create_realms",
                    "Automatic realms are off because they need a prototype. Set realms.auto.create and realms.auto.prototype; see docs/guides/realms.md.");
        }
        boolean allowsAnonymous = conf.isOn("security.allow_anonymous_user", true);
        if (!allowsAnonymous) {
            result.feature("auth-anonymous", false);
        }
        boolean isStrict = conf.find("wamp.uri.strictness").orElse("loose").equals("strict");
        Optional<String> text = readFile("security.config_file");
        if (text.isPresent()) {
            // Copied literally, a placeholder would become a guessable password.
            String json = conf.substitute("security.config_file", text.get());
            for (ConfigReader declaration :
                    Documents.parseJson("security.config_file", json).items("an array of realms")) {
                Map<String, Object> realm = without(declaration, "oauth2");
                if (declaration.has("users")) {
                    realm.put(
                            "users",
                            Documents.items(declaration, "users").stream()
                                    .map(user -> without(user, "description", "comment"))
                                    .toList());
                }
                if (isStrict) {
                    realm.put("uri_rule", "strict");
                }
                if (MasterRealm.ALIAS.equalsIgnoreCase(declaration.getString("uri"))) {
                    result.report(
                            declaration,
                            "This realm's name is reserved, so the router will reject it. Rename it and import again.");
                }
                if (declaration.getString("uri").equalsIgnoreCase(MASTER_REALM)) {
                    secureMasterRealm(declaration, realm);
                } else if (!declaration
                        .get("security_enabled", "is_security_enabled")
                        .asBoolean(true)) {
                    openUnsecuredRealm(declaration, realm);
                }
                result.realms.add(realm);
            }
        }
    }

    /** Returns the fields of an object without some that the router would reject. */
    private Map<String, Object> without(ConfigReader object, String... keys) {
        Map<String, Object> fields = object.asMap();
        for (String key : keys) {
            if (fields.containsKey(key)) {
                fields.remove(key);
                result.report(
                        "security.config_file: " + object.get(key).path(),
                        "This field is not supported and was omitted. See docs/guides/realms.md.");
            }
        }
        return fields;
    }

    /** Bondy ignores the sources of a realm without security, whereas Patchbay requires them. */
    private void openUnsecuredRealm(ConfigReader declaration, Map<String, Object> realm) {
        String location = "realm " + declaration.getString("uri");
        if (!Documents.items(declaration, "sources").isEmpty()
                || declaration.has("prototype_uri")) {
            result.report(
                    location,
                    "Sources apply although security is disabled. Add one for each method and address range that clients use.");
            return;
        }
        var sources = new ArrayList<Map<String, Object>>();
        for (String method : authmethods(declaration)) {
            for (String cidr : List.of("0.0.0.0/0", "::/0")) {
                String usernames = method.equals("anonymous") ? method : "all";
                Map<String, Object> source = Documents.source(method, usernames, cidr);
                source.put("meta", Map.of("x_while_security_disabled", true));
                sources.add(source);
            }
        }
        realm.put("sources", sources);
    }

    private static List<String> authmethods(ConfigReader realm) {
        return realm.has("authmethods") ? realm.getStringList("authmethods") : DEFAULT_METHODS;
    }

    private void secureMasterRealm(ConfigReader declaration, Map<String, Object> realm) {
        realm.keySet().removeAll(List.of("security_enabled", "is_security_enabled"));
        result.report(
                "realm " + MASTER_REALM,
                "The master realm always checks grants and refuses anonymous clients."
                        + (authmethods(declaration).contains("password")
                                ? ""
                                : " Add password to its authmethods to use the admin API."));
    }

    private void integrations() throws IOException {
        readFile("api_gateway.config_file")
                .ifPresent(text -> result.files.put("etc/apis.json", text));
        if (conf.isOn("broker_bridge.kafka.enabled", false)) {
            result.feature("kafka", true);
            String subscriptions = readFile("broker_bridge.config_file").orElse("{}");
            result.files.put("etc/bridges.json", BondyKafkaBridge.translate(conf, subscriptions));
        } else {
            conf.ignore("broker_bridge.kafka.");
        }
        copyKeys("bridge\\.(?!listener\\.).*", "relay", "bridge.", "relay.");
        copyKeys("rpc_gateway\\.services\\..*", "gateway.outbound", "rpc_gateway.", "");
    }

    /** Copies the keys that match a pattern, replacing their prefix. */
    private void copyKeys(String pattern, String component, String oldPrefix, String newPrefix) {
        for (String key : conf.unreadKeys()) {
            if (key.matches(pattern)) {
                result.settings(component)
                        .put(newPrefix + key.substring(oldPrefix.length()), conf.deferred(key));
            }
        }
    }

    /** Reads the file that a key names, or else its template with the variables resolved. */
    private Optional<String> readFile(String key) throws IOException {
        Path file = conf.path(key).orElse(null);
        if (file == null) {
            return Optional.empty();
        }
        if (Files.isRegularFile(file)) {
            return Optional.of(Files.readString(file));
        }
        if (Files.isRegularFile(BondyConf.template(file))) {
            return Optional.of(conf.substitute(key, Files.readString(BondyConf.template(file))));
        }
        result.report(
                key + " (" + file + ")",
                "This file does not exist. Put it next to bondy.conf and import again.");
        return Optional.empty();
    }
}
