package io.patchbay.security.merge;

import io.patchbay.security.record.RealmQuotasCodec;
import io.patchbay.security.record.UserRecord;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A part of a realm, user or group that merges independently: a field, an element of a set, or a
 * member of an object. A set also has a fact for its field, which holds the order of its elements.
 *
 * @param member the element or member name, or {@code null} for a field
 * @param target the generation of the group or realm that the fact refers to, or else 0
 */
public record Fact(String field, @Nullable String member, @Nullable Object value, long target) {

    public static final String GROUPS = "groups";
    public static final String ALIASES = "aliases";
    public static final String KEYS = "authorized_keys";
    public static final String PASSWORD = UserRecord.PASSWORD_FIELD;
    public static final String ENABLED = "enabled";
    public static final String ALLOW_CONNECTIONS = "allow_connections";
    public static final String PROTOTYPE = "prototype_uri";
    public static final String AUTHENTICATORS = "dynamic_authenticators";
    public static final String HISTORY = "history";
    public static final String SSO = "sso_realm_uri";
    public static final Set<String> REALM_KEYS = Set.of("private_keys", "encryption_keys");

    static final Set<String> SET_FIELDS =
            Set.of(
                    GROUPS,
                    ALIASES,
                    KEYS,
                    HISTORY,
                    "private_keys",
                    "encryption_keys",
                    "disabled_features");
    static final Set<String> OBJECT_FIELDS =
            Set.of(
                    "meta",
                    "info",
                    "retention",
                    RealmQuotasCodec.FIELD,
                    AUTHENTICATORS,
                    "shared_authenticators",
                    "role_authorizers");

    private static final int MAX_MEMBER_LENGTH = 40;
    private static final int DIGEST_BYTES = 16;

    /** Returns the name of the fact that is a history rule, whatever its limits. */
    public static String nameOf(HistoryRule rule) {
        return name(HISTORY, rule.match().wireName() + " " + rule.uri());
    }

    /**
     * Returns the name under which the history records the changes of a rule that may delete
     * events. The name depends on the cluster, so that the backup of another one confirms nothing.
     */
    public static String confirmationOf(HistoryRule rule, String clusterId) {
        return "!" + Integer.toHexString(clusterId.hashCode()) + " " + nameOf(rule);
    }

    /** Returns the name of the fact to which an entry of the history belongs. */
    static String subjectOf(String entry) {
        return entry.startsWith("!") ? entry.substring(entry.indexOf(' ') + 1) : entry;
    }

    /** Returns the name of a fact. Long members, which include private keys, are hashed. */
    public static String name(String field, @Nullable String member) {
        if (member == null) {
            return field;
        }
        if (member.length() <= MAX_MEMBER_LENGTH) {
            return field + '/' + member;
        }
        byte[] digest = Hashes.sha256(member.getBytes(StandardCharsets.UTF_8));
        return field + '#' + HexFormat.of().formatHex(digest, 0, DIGEST_BYTES);
    }

    public String name() {
        return name(field, member);
    }

    /**
     * Returns the name under which the history records the assignments of the field to which a fact
     * belongs. An assignment counts as a change of all its facts, including the absent ones.
     */
    public static String assignmentOf(String name) {
        return name(fieldOf(name), "*");
    }

    /** Returns the field of the fact with the given name. */
    static String fieldOf(String name) {
        return name.split("[/#]", 2)[0];
    }

    /** Returns whether this is an element of a set, or the order of its elements. */
    public boolean isOfSet() {
        return SET_FIELDS.contains(field);
    }

    /** Returns whether this is a membership in the group named by {@link #member}. */
    public boolean isMembership() {
        return member != null && field.equals(GROUPS);
    }

    /** Returns the realm that this fact refers to, if any. */
    public Optional<Uri> referencedRealm() {
        if (field.equals(AUTHENTICATORS)
                && value instanceof Map<?, ?> authenticator
                && authenticator.get("realm") instanceof String uri) {
            return Optional.of(Uri.of(uri));
        }
        return (field.equals(PROTOTYPE) || field.equals(SSO)) && value instanceof String uri
                ? Optional.of(Uri.of(uri))
                : Optional.empty();
    }

    public Fact withTarget(long generation) {
        return new Fact(field, member, value, generation);
    }
}
