package io.patchbay.security;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.authentication.RealmAutoCreateLimiter;
import io.patchbay.security.definition.AuthMethodNames;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.oauth.OAuthSettings;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.password.VerifiedPasswordCache;
import io.patchbay.security.ticket.TicketSettings;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The validated configuration of the security component.
 *
 * @param realmsFile the static realm file, relative to the base directory
 * @param adminPasswordFile the administrator's password file, relative to the base directory
 */
record SecuritySettings(
        Path realmsFile,
        Optional<Path> adminPasswordFile,
        PasswordHashExecutor.Limits passwordHashing,
        VerifiedPasswordCache.Limits passwordCache,
        LoginService.ThrottleSettings loginThrottle,
        RealmAutoCreateLimiter.Limits realmAutoCreate,
        AuthProcedureClient.Limits dynamicAuth,
        DynamicAuthorizer.CacheSettings authorizerCache,
        TicketSettings tickets,
        OAuthSettings tokens) {
    static final String DEFAULT_REALMS_FILE = "etc/realms.json";

    private static final int MAX_THREADS = 1024;
    private static final int MAX_VALUE = 10_000_000;
    private static final int MAX_AUTO_CREATED_REALMS = 100_000;
    private static final int MAX_PASSWORD_CACHE_SIZE = 100_000;
    private static final int MAX_PASSWORD_CACHE_TTL_S = 60;

    /**
     * Parses and validates the settings.
     *
     * @throws io.patchbay.api.config.ConfigException if a value is invalid
     */
    static SecuritySettings of(Map<String, ?> properties) {
        ConfigReader settings =
                ComponentConfig.read(
                        SecurityComponent.PID, SecurityComponent.Config.class, properties);
        return new SecuritySettings(
                settings.getPath("realms.file")
                        .orElseThrow(() -> settings.invalid("realms.file", "a path")),
                settings.getPath("admin.password.file"),
                new PasswordHashExecutor.Limits(
                        threads(settings.getInt("passwords.threads", 0, MAX_THREADS)),
                        settings.getInt("passwords.queue.max", 1, MAX_VALUE)),
                new VerifiedPasswordCache.Limits(
                        settings.getInt("passwords.cache.max", 0, MAX_PASSWORD_CACHE_SIZE),
                        settings.getInt("passwords.cache.ttl.s", 1, MAX_PASSWORD_CACHE_TTL_S)),
                new LoginService.ThrottleSettings(
                        settings.getInt("login.failures.per.address.max", 0, MAX_VALUE),
                        settings.getInt("login.failures.per.authid.max", 0, MAX_VALUE),
                        settings.getInt("login.throttle.delay.max.s", 1, MAX_VALUE),
                        settings.getInt("login.throttle.entries.max", 1, MAX_VALUE)),
                new RealmAutoCreateLimiter.Limits(
                        settings.getBoolean("realms.auto.create"),
                        autoCreatePrototype(settings),
                        settings.getInt("realms.auto.max", 1, MAX_AUTO_CREATED_REALMS),
                        settings.getInt("realms.auto.per.address.max", 1, MAX_AUTO_CREATED_REALMS)),
                new AuthProcedureClient.Limits(
                        settings.getInt("dynamic.calls.max", 1, MAX_VALUE),
                        settings.getInt("dynamic.timeout.ms", 1, MAX_VALUE)),
                new DynamicAuthorizer.CacheSettings(
                        settings.getInt("authorizer.cache.max", 1, MAX_VALUE),
                        settings.getInt("authorizer.cache.ttl.s", 0, MAX_VALUE)),
                new TicketSettings(
                        ticketMethods(settings),
                        settings.getInt("ticket.lifetime.s", 1, MAX_VALUE),
                        settings.getInt("tickets.per.user.max", 1, MAX_VALUE)),
                new OAuthSettings(
                        settings.getInt("oauth2.access.lifetime.s", 1, MAX_VALUE),
                        settings.getInt("oauth2.refresh.lifetime.s", 1, MAX_VALUE),
                        settings.getInt("oauth2.grants.per.user.max", 1, MAX_VALUE),
                        settings.getInt("oauth2.tokens.per.client.max", 1, MAX_VALUE)));
    }

    /** Only the default realm file may be absent. */
    boolean isRealmsFileRequired() {
        return !realmsFile.normalize().equals(Path.of(DEFAULT_REALMS_FILE));
    }

    private static Optional<Uri> autoCreatePrototype(ConfigReader settings) {
        String text = settings.getString("realms.auto.prototype").toLowerCase(Locale.ROOT);
        if (!text.isEmpty() && !Uri.of(text).isValid(UriRule.LOOSE)) {
            throw settings.invalid("realms.auto.prototype", "the URI of a realm");
        }
        return text.isEmpty() ? Optional.empty() : Optional.of(Uri.of(text));
    }

    private static Set<String> ticketMethods(ConfigReader settings) {
        Set<String> methods = Set.copyOf(settings.getStringList("ticket.authmethods"));
        if (methods.stream().anyMatch(TicketSettings.FORBIDDEN_METHODS::contains)) {
            throw settings.invalid(
                    "ticket.authmethods",
                    "methods other than "
                            + String.join(", ", new TreeSet<>(TicketSettings.FORBIDDEN_METHODS)));
        }
        methods.forEach(
                method ->
                        AuthMethodNames.warnIfMisspelled(
                                settings.get("ticket.authmethods"), method));
        return methods;
    }

    private static int threads(int configured) {
        return configured == 0
                ? Math.max(1, Runtime.getRuntime().availableProcessors() / 2)
                : configured;
    }
}
