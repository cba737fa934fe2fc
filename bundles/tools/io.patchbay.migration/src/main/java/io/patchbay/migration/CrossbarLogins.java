package io.patchbay.migration;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.migration.CrossbarRealm.Authenticator;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Translates the {@code auth} objects of Crossbar's transports into users, sources and dynamic
 * authenticators.
 *
 * <p>Each source names its listener, so a login is accepted only where Crossbar accepted it.
 */
final class CrossbarLogins {
    private static final Set<String> METHODS =
            Set.of("anonymous", "ticket", "wampcra", "cryptosign", "scram", "tls");

    private static final String CONFLICT =
            "This login was omitted because it conflicts with an earlier one: a realm has one authenticator per method, and a username (ignoring case) has one role and one password. Give it its own username, or use one dynamic authenticator, which receives the listener's name.";

    private final Map<String, CrossbarRealm> realms;
    private final Map<String, String> environment;
    private final ImportResult result;

    CrossbarLogins(
            Map<String, CrossbarRealm> realms,
            Map<String, String> environment,
            ImportResult result) {
        this.realms = realms;
        this.environment = environment;
        this.result = result;
    }

    void translate(CrossbarListener listener) {
        Map<String, ConfigReader> methods = Documents.fields(listener.auth());
        if (methods.isEmpty()) {
            realmsWithRole("anonymous", "", listener.auth())
                    .forEach(realm -> realm.addAnonymous(listener.name(), "anonymous"));
        }
        methods.forEach((method, config) -> readMethod(method, config, listener.name()));
    }

    private void readMethod(String method, ConfigReader config, String listener) {
        String type = config.getString("type", "");
        if (!METHODS.contains(method)) {
            result.report(
                    config,
                    "This authentication method is not supported. Use tickets instead of cookies; proxy methods are unnecessary.");
        } else if (type.equals("dynamic")) {
            readAuthenticator(method.equals("scram") ? "wamp-scram" : method, config, listener);
        } else if (!type.equals("static")) {
            result.report(
                    config,
                    "Authenticator functions cannot run in the router. Register the function as a procedure, change the type to dynamic and import again.");
        } else if (method.equals("anonymous")) {
            String role = config.getString("role", "anonymous");
            realmsWithRole(role, config.getString("realm", ""), config)
                    .forEach(realm -> realm.addAnonymous(listener, role));
        } else if (method.equals("scram") || method.equals("tls")) {
            result.report(
                    config,
                    "SCRAM keys and certificate fingerprints cannot be stored for users. Create the users with passwords or certificate names, or check them in a dynamic authenticator; see docs/guides/authentication.md.");
        } else {
            readPrincipals(method, config, listener);
        }
    }

    private void readPrincipals(String method, ConfigReader config, String listener) {
        String defaultRole = config.getString("default-role", "");
        ConfigReader principals = config.get(method.equals("wampcra") ? "users" : "principals");
        for (var entry : Documents.fields(principals).entrySet()) {
            ConfigReader principal = entry.getValue();
            String role = principal.getString("role", defaultRole);
            String realmName = principal.getString("realm", "");
            Optional<Login> login = readPrincipal(method, entry.getKey(), role, principal);
            for (CrossbarRealm realm : realmsWithRole(role, realmName, principal)) {
                if (login.isPresent() && !realm.addLogin(login.get(), listener)) {
                    result.report(principal.path() + " (realm " + realm.uri + ")", CONFLICT);
                }
            }
        }
    }

    private void readAuthenticator(String method, ConfigReader config, String listener) {
        var authenticator =
                new Authenticator(
                        method,
                        config.getString("authenticator"),
                        config.getString("authenticator-realm", ""),
                        config.getString("default-role", ""));
        if (!authenticator.realm().isEmpty() && !realms.containsKey(authenticator.realm())) {
            result.report(
                    config,
                    "The authenticator's realm does not exist. Define it and import again.");
            return;
        }
        CrossbarRealm host = realms.get(authenticator.realm());
        for (CrossbarRealm realm : realms.values()) {
            if (!realm.addAuthenticator(authenticator, listener)) {
                result.report(config.path() + " (realm " + realm.uri + ")", CONFLICT);
            } else if (host != null && !host.equals(realm)) {
                host.shareAuthenticator(authenticator.procedure(), realm.uri);
                result.settings("core").putIfAbsent("default.realm", realm.uri);
            }
        }
    }

    private Optional<Login> readPrincipal(
            String method, String authid, String role, ConfigReader principal) {
        if (!CrossbarRealm.isValidName(authid, 3)) {
            result.report(
                    principal,
                    "Usernames must have 3 to 254 bytes and not be reserved. Rename this principal, or check it in a dynamic authenticator.");
            return Optional.empty();
        }
        if (method.equals("cryptosign")) {
            var keys = new TreeSet<String>();
            for (ConfigReader key : Documents.items(principal, "authorized_keys")) {
                if (key.asString().matches("\\p{XDigit}{64}")) {
                    keys.add(key.asString().toLowerCase(Locale.ROOT));
                } else {
                    result.report(
                            key, "This key was omitted. Replace it with 64 hexadecimal digits.");
                }
            }
            return Optional.of(new Login(method, authid, role, "", keys));
        }
        return password(principal, method.equals("ticket") ? "ticket" : "secret")
                .map(password -> new Login(method, authid, role, password, Set.of()));
    }

    private Optional<String> password(ConfigReader principal, String key) {
        String secret = principal.getString(key);
        if (secret.matches("\\$\\{.+}|\\$[A-Za-z_]\\w*")) {
            String variable = secret.replaceAll("[${}]", "");
            secret = environment.get(variable);
            if (secret == null) {
                result.report(
                        principal,
                        "This principal was omitted because its secret refers to an environment variable that is not set. Set it and import again.");
                return Optional.empty();
            }
            result.report(
                    principal.path(),
                    "The secret was copied from the environment into etc/realms.json. Change it there from now on.");
        }
        if (principal.has("salt")) {
            principal.get("keylen"); // follows from the key
            if (!secret.matches("([A-Za-z0-9+/]{4})+([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?")
                    || principal.getString("salt").isEmpty()) {
                result.report(
                        principal,
                        "This principal was omitted because its salted secret is not a derived key in Base64. Create the user with a password.");
                return Optional.empty();
            }
            secret =
                    "pbkdf2_sha256$%d$%s$%s"
                            .formatted(
                                    principal.getInt("iterations", 1000, 1, 9_999_999),
                                    principal.getString("salt"),
                                    secret);
        }
        if (secret.length() < 6 || secret.length() > 254) {
            result.report(
                    principal,
                    "This principal was omitted because secrets must have 6 to 254 characters. Change the secret, or check it in a dynamic authenticator.");
            return Optional.empty();
        }
        return Optional.of(secret);
    }

    /** Returns the realms that have the role, or only the named one unless the name is empty. */
    private List<CrossbarRealm> realmsWithRole(String role, String realmName, ConfigReader login) {
        List<CrossbarRealm> matching =
                realms.values().stream()
                        .filter(realm -> realmName.isEmpty() || realm.uri.equals(realmName))
                        .filter(realm -> realm.hasRole(role))
                        .toList();
        if (matching.isEmpty()) {
            result.report(
                    login.path(),
                    "No imported realm has the role of this login (anonymous if auth is absent), so it was omitted. Define the role if it is needed.");
        }
        return matching;
    }
}
