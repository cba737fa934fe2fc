package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A user of a realm.
 *
 * @param isEnabled whether the user may log in
 * @param groups the groups that the user belongs to
 * @param aliases alternative login names, and the IDs of linked external identities
 * @param authorizedKeys Ed25519 public keys, in hexadecimal
 * @param meta the metadata sent to the user's sessions
 * @param ssoRealmUri the realm that keeps its credentials, if not this one
 * @param passwordHash the password hash, or empty if there is no password; never exposed
 * @param revision identifies the account and the version of its credentials
 */
public record UserRecord(
        String username,
        boolean isEnabled,
        List<String> groups,
        List<String> aliases,
        List<String> authorizedKeys,
        Map<String, Object> meta,
        @Nullable Uri ssoRealmUri,
        Map<String, Object> passwordHash,
        UserRevision revision) {
    /** A field of the persisted form only, which callers can neither set nor read. */
    public static final String PASSWORD_FIELD = "password_record";

    public static final Set<String> FIELDS =
            Set.of(
                    "username",
                    "password",
                    "enabled",
                    "groups",
                    "aliases",
                    "authorized_keys",
                    "meta",
                    "sso_realm_uri");
    private static final int DIGEST_BYTES = 16;
    public static final int MAX_ALIASES = 5;
    public static final int MAX_KEYS = 100;
    private static final Pattern KEY_PATTERN = Pattern.compile("[0-9a-f]{64}");

    /** The built-in user that represents anonymous sessions. It is never stored. */
    public static final UserRecord ANONYMOUS =
            new UserRecord(
                    PrincipalNames.ANONYMOUS,
                    true,
                    List.of(PrincipalNames.ANONYMOUS),
                    List.of(),
                    List.of(),
                    Map.of(),
                    null,
                    Map.of(),
                    UserRevision.of(""));

    public UserRecord {
        groups = List.copyOf(groups);
        aliases = List.copyOf(aliases);
        authorizedKeys = List.copyOf(authorizedKeys);
    }

    /** Returns an enabled user without credentials, groups or aliases. */
    public static UserRecord empty(String username) {
        return read(ConfigReader.of(Map.of("username", username)));
    }

    /** Parses a user definition, ignoring its clear-text password. */
    public static UserRecord read(ConfigReader user) {
        return read(user, Map.of(), UserRevision.of(""));
    }

    /** Parses the output of {@link #toJson}. */
    public static UserRecord readStored(ConfigReader user) {
        return read(user, user.get(PASSWORD_FIELD).asMap(), UserRevision.read(user));
    }

    private static UserRecord read(
            ConfigReader user, Map<String, Object> passwordHash, UserRevision revision) {

        String username = PrincipalNames.readUsername(user.get("username"));
        return new UserRecord(
                username,
                user.get("enabled").asBoolean(true),
                PrincipalNames.readGroups(user.get("groups")),
                aliases(user.get("aliases"), username),
                keys(user.get("authorized_keys")),
                user.get("meta").asMap(),
                RealmRecord.readOptionalUri(user.get("sso_realm_uri")),
                passwordHash,
                revision);
    }

    private static List<String> aliases(ConfigReader list, String username) {
        var aliases = new ArrayList<String>();
        for (ConfigReader item : list.optionalItems("an array of aliases")) {
            String alias = PrincipalNames.readAlias(item);
            if (alias.equals(username) || aliases.contains(alias)) {
                throw item.invalid("an alias that differs from the username and the other aliases");
            }
            if (aliases.size() == MAX_ALIASES) {
                throw list.invalid("up to " + MAX_ALIASES + " aliases");
            }
            aliases.add(alias);
        }
        return aliases;
    }

    private static List<String> keys(ConfigReader list) {
        var keys = new ArrayList<String>();
        for (ConfigReader item : list.optionalItems("an array of public keys")) {
            if (keys.size() == MAX_KEYS) {
                throw list.invalid("up to " + MAX_KEYS + " keys");
            }
            keys.add(key(item));
        }
        return keys;
    }

    private static String key(ConfigReader reader) {
        String key = PrincipalNames.normalize(reader.asString());
        if (!KEY_PATTERN.matcher(key).matches()) {
            throw reader.invalid("an Ed25519 public key of 64 hexadecimal digits");
        }
        return key;
    }

    /** Returns the persisted form. */
    public Map<String, Object> toJson() {
        var json = new LinkedHashMap<String, Object>();
        json.put("username", username);
        if (!isEnabled) {
            json.put("enabled", false);
        }
        putIfNotEmpty(json, "groups", groups);
        putIfNotEmpty(json, "aliases", aliases);
        putIfNotEmpty(json, "authorized_keys", authorizedKeys);
        if (!meta.isEmpty()) {
            json.put("meta", meta);
        }
        if (ssoRealmUri != null) {
            json.put("sso_realm_uri", ssoRealmUri.toString());
        }
        if (!passwordHash.isEmpty()) {
            json.put(PASSWORD_FIELD, passwordHash);
        }
        revision.write(json);
        return json;
    }

    private static void putIfNotEmpty(Map<String, Object> json, String key, List<String> list) {
        if (!list.isEmpty()) {
            json.put(key, list);
        }
    }

    /**
     * Returns a truncated SHA-256 digest that changes with the credentials without revealing them.
     */
    public String credentialsDigest() {
        if (!revision.credentials().isEmpty()) {
            return revision.credentials();
        }
        var json = new LinkedHashMap<String, Object>();
        json.put("password", passwordHash);
        json.put("keys", authorizedKeys);
        if (!revision.id().isEmpty()) {
            json.put("id", revision.id());
        }
        byte[] digest = Hashes.sha256(RecordJsonCodec.write(json));
        return HexFormat.of().formatHex(digest, 0, DIGEST_BYTES);
    }

    public UserRecord withPassword(Map<String, Object> newHash) {
        return withCredentials(authorizedKeys, newHash);
    }

    /** Returns a copy with the given credentials. */
    public UserRecord withCredentials(List<String> keys, Map<String, Object> newHash) {
        return with(keys, newHash, revision.withCredentials("", 0));
    }

    /**
     * Returns a copy with a new hash of the same password and unchanged {@link #credentialsDigest}.
     */
    public UserRecord withRehashedPassword(Map<String, Object> hash) {
        var unchanged = revision.withCredentials(credentialsDigest(), revision.changedBy());
        return with(authorizedKeys, hash, unchanged);
    }

    public UserRecord withRevision(UserRevision newRevision) {
        return with(authorizedKeys, passwordHash, newRevision);
    }

    private UserRecord with(List<String> keys, Map<String, Object> hash, UserRevision newRevision) {
        return new UserRecord(
                username, isEnabled, groups, aliases, keys, meta, ssoRealmUri, hash, newRevision);
    }

    /** Omits the credentials. */
    @Override
    public String toString() {
        return "UserRecord[" + username + "]";
    }
}
