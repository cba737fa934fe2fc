package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.internal.MasterRealm;
import io.patchbay.security.password.PasswordOptions;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.realm.RealmRules;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The settings of a realm, without its users, groups, sources and grants.
 *
 * @param isPrototype whether it is a template for other realms, which accepts no connections
 * @param prototypeUri the prototype it inherits from, or {@code null}
 * @param isSso whether it stores the credentials of other realms' users
 * @param inheritable the settings that fall back to the prototype if unset
 * @param rules the routing rules
 * @param passwordOpts the password hashing options
 * @param info free-form additional data
 * @param dynamicAuth the dynamic authenticators and authorizer
 * @param keys the PEM-encoded signing and encryption keys
 */
public record RealmRecord(
        Uri uri,
        String description,
        boolean isPrototype,
        @Nullable Uri prototypeUri,
        boolean isSso,
        InheritableSettings inheritable,
        RealmRules rules,
        Map<String, Object> passwordOpts,
        Map<String, Object> info,
        DynamicAuthConfig dynamicAuth,
        Keys keys) {
    /** The realm from which others are managed. */
    public static final Uri MASTER = RealmDirectory.MASTER;

    private static final int MAX_URI_LENGTH = 255;
    private static final int MAX_DESCRIPTION_BYTES = 512;
    public static final Set<String> FIELDS =
            Set.of(
                    "uri",
                    "description",
                    "is_prototype",
                    "prototype_uri",
                    "is_sso_realm",
                    "sso_realm_uri",
                    "allow_connections",
                    "authmethods",
                    "security_enabled",
                    "close_on_token_expiry",
                    "password_opts",
                    "private_keys",
                    "encryption_keys",
                    "info",
                    "dynamic_authenticators",
                    "shared_authenticators",
                    "dynamic_authorizer",
                    "role_authorizers",
                    "static_tickets",
                    "conventions",
                    "uri_rule",
                    "disabled_features",
                    "caller_disclosure",
                    "publisher_disclosure",
                    "retention",
                    "history",
                    RealmQuotasCodec.FIELD);

    /**
     * The private keys of a realm. Never exposed.
     *
     * @param signing the keys that sign tickets and tokens
     */
    public record Keys(List<String> signing, List<String> encryption) {
        @Override
        public String toString() {
            return "Keys[" + signing.size() + ", " + encryption.size() + "]";
        }
    }

    /** Parses a realm definition or the output of {@link #toJson}. */
    public static RealmRecord read(ConfigReader realm) {

        var parsed =
                new RealmRecord(
                        readUri(realm.get("uri")),
                        description(realm.get("description")),
                        realm.get("is_prototype").asBoolean(false),
                        readOptionalUri(realm.get("prototype_uri")),
                        realm.get("is_sso_realm").asBoolean(false),
                        InheritableSettings.read(realm),
                        RealmRulesCodec.read(realm),
                        realm.get("password_opts").asMap(),
                        realm.get("info").asMap(),
                        DynamicAuthConfig.read(realm),
                        new Keys(
                                pems(realm.get("private_keys")),
                                pems(realm.get("encryption_keys"))));
        parsed.validate(realm);
        PasswordOptionsReader.read(realm.get("password_opts"));
        return parsed;
    }

    private void validate(ConfigReader realm) {
        if (uri.equals(MASTER) && !rules.quotas().limits().isEmpty()) {
            throw realm.invalid(
                    RealmQuotasCodec.FIELD, "no value (the master realm cannot have quotas)");
        }
        if (isPrototype && prototypeUri != null) {
            throw realm.invalid("prototype_uri", "no value (a prototype cannot have a prototype)");
        }
        if (isSso && inheritable.ssoRealmUri() != null) {
            throw realm.invalid(
                    "sso_realm_uri", "no value (an SSO realm cannot have an SSO realm)");
        }
    }

    /** Like {@link #readUri}, but returns {@code null} if the value is absent. */
    public static @Nullable Uri readOptionalUri(ConfigReader reader) {
        return reader.value() == null ? null : readUri(reader);
    }

    /** Parses and normalizes a realm URI. */
    public static Uri readUri(ConfigReader reader) {
        Uri uri = Uri.of(MasterRealm.resolveAlias(PrincipalNames.normalize(reader.asString())));
        if (!uri.isValid(UriRule.LOOSE)
                || uri.toString().length() > MAX_URI_LENGTH
                || uri.toString().chars().anyMatch(Character::isISOControl)) {
            throw reader.invalid(
                    "a URI of up to %d characters, such as \"com.example.realm\""
                            .formatted(MAX_URI_LENGTH));
        }

        if (uri.toString().startsWith(MASTER + ".")) {
            throw reader.invalid("a URI that does not begin with the master realm's URI");
        }
        return uri;
    }

    /**
     * Returns the realm's password hashing parameters.
     *
     * @param authmethods the effective authentication methods, which may be inherited
     */
    public PasswordOptions passwordOptions(List<String> authmethods) {
        PasswordOptions options = PasswordOptionsReader.read(ConfigReader.of(passwordOpts));
        return authmethods.contains("wampcra") ? options : options.withCra(0);
    }

    /** Returns the parameters for its own methods, which by default include WAMP-CRA. */
    public PasswordOptions passwordOptions() {
        InheritableSettings settings = inheritable.withFallback(InheritableSettings.defaults(uri));
        return passwordOptions(Objects.requireNonNull(settings.authmethods()));
    }

    /** Returns {@code password_opts} with the defaults filled in. */
    public Map<String, Object> effectivePasswordOpts() {
        return PasswordOptionsReader.withDefaults(passwordOpts);
    }

    private static String description(ConfigReader reader) {
        String text = reader.asString("");
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_DESCRIPTION_BYTES) {
            throw reader.invalid("up to " + MAX_DESCRIPTION_BYTES + " bytes");
        }
        return text;
    }

    private static List<String> pems(ConfigReader list) {
        for (ConfigReader item : list.optionalItems("an array of PEM-encoded keys")) {
            if (!(item.value() instanceof String text) || !text.startsWith("-----BEGIN ")) {
                throw item.invalidSecret("a PEM-encoded key");
            }
        }
        return list.value() == null ? List.of() : list.asStrings();
    }

    /** Returns a copy that accepts no connections. */
    public RealmRecord closed() {
        return with(null, new InheritableSettings(List.of(), false, true, null, true, false), keys);
    }

    /** Returns a master realm that only the router and the local admin token can use. */
    public static RealmRecord lockedMaster() {
        return read(ConfigReader.of(Map.of("uri", MASTER.toString()))).closed();
    }

    public RealmRecord withKeys(Keys newKeys) {
        return with(prototypeUri, inheritable, newKeys);
    }

    public RealmRecord withHistory(List<HistoryRule> history) {
        return new RealmRecord(
                uri,
                description,
                isPrototype,
                prototypeUri,
                isSso,
                inheritable,
                rules.withHistory(history),
                passwordOpts,
                info,
                dynamicAuth,
                keys);
    }

    private RealmRecord with(@Nullable Uri prototype, InheritableSettings settings, Keys newKeys) {
        return new RealmRecord(
                uri,
                description,
                isPrototype,
                prototype,
                isSso,
                settings,
                rules,
                passwordOpts,
                info,
                dynamicAuth,
                newKeys);
    }

    public Map<String, Object> toJson() {
        var json = new LinkedHashMap<String, Object>();
        json.put("uri", uri.toString());
        json.put("description", description);
        json.put("is_prototype", isPrototype);
        if (prototypeUri != null) {
            json.put("prototype_uri", prototypeUri.toString());
        }
        json.put("is_sso_realm", isSso);
        inheritable.write(json);
        RealmRulesCodec.write(rules, json);
        json.put("password_opts", passwordOpts);
        json.put("info", info);
        dynamicAuth.write(json);
        json.put("private_keys", keys.signing);
        json.put("encryption_keys", keys.encryption);
        return json;
    }

    /** Returns whether replacing the stored record with this one may delete recorded events. */
    public boolean lowersHistoryLimitOf(RealmRecord stored) {
        return stored.rules.history().stream()
                .anyMatch(old -> rules.history().stream().anyMatch(rule -> lowersLimit(old, rule)));
    }

    private static boolean lowersLimit(HistoryRule old, HistoryRule rule) {
        return rule.hasPatternOf(old) && rule.hasLowerLimitThan(old);
    }
}
