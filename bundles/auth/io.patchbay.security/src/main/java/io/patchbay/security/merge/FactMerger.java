package io.patchbay.security.merge;

import io.patchbay.security.record.RealmQuotasCodec;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.record.UserRevision;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Merges concurrent versions of one incarnation of a realm, user or group, fact by fact. Of the
 * concurrent changes to a fact, the most restrictive wins, and otherwise the latest.
 */
final class FactMerger {

    private static final String AUTHMETHODS = "authmethods";
    private static final String SHARED_AUTHENTICATORS = "shared_authenticators";
    private static final String OIDC_PROVIDERS = "info/oidc_providers";
    private static final String REDIRECT_URIS = "meta/redirect_uris";

    /** The members of free-form objects that give access. */
    private static final Set<String> GRANTING_MEMBERS =
            Set.of(OIDC_PROVIDERS, REDIRECT_URIS, "meta/token_endpoint_auth_method");

    /** A parsed version of the record. */
    record Version(RecordFacts facts, FactHistory history) {}

    private FactMerger() {}

    /**
     * @param versions the versions in timestamp order
     */
    static RecordEnvelope merge(
            RecordId id, RecordEnvelope.Lineage lineage, List<Version> versions) {
        var names = new TreeSet<String>();
        FactHistory history = FactHistory.EMPTY;
        for (Version version : versions) {
            names.addAll(version.facts().names());
            history = history.union(version.history());
        }
        var merged = new RecordFacts(id);
        for (String name : names) {
            Fact fact = mergeFact(name, versions);
            if (fact != null) {
                merged.put(fact);
            }
        }
        if (id.map().equals(RecordId.USERS)) {
            truncate(merged, Fact.ALIASES, UserRecord.MAX_ALIASES);
            truncate(merged, Fact.KEYS, UserRecord.MAX_KEYS);
            restoreCredentialVersion(merged, versions);
        } else {
            removeIfSet(merged, "is_prototype", Fact.PROTOTYPE);
            removeIfSet(merged, "is_sso_realm", Fact.SSO);
        }
        return merged.toEnvelope(lineage, history);
    }

    private static @Nullable Fact mergeFact(String name, List<Version> versions) {
        var concurrent = new ArrayList<>(versions);
        for (Version version : versions) {
            if (concurrent.stream()
                    .anyMatch(other -> other.history().supersedes(version.history(), name))) {
                concurrent.remove(version);
            }
        }
        concurrent.sort(
                Comparator.<Version>comparingLong(
                                version -> restrictiveness(name, version.facts().get(name)))
                        .thenComparingLong(version -> version.history().latest(name)));
        Fact winner = concurrent.getLast().facts().get(name);
        boolean isAllowList =
                name.equals(AUTHMETHODS)
                        || name.equals(OIDC_PROVIDERS)
                        || name.equals(REDIRECT_URIS)
                        || Fact.fieldOf(name).equals(SHARED_AUTHENTICATORS);
        return winner != null && isAllowList ? intersect(winner, concurrent) : winner;
    }

    /** Ranks a state of a fact; {@code null} means that the fact is absent. */
    private static long restrictiveness(String name, @Nullable Fact fact) {
        String field = Fact.fieldOf(name);
        boolean isMember = !field.equals(name);
        boolean isElement = isMember && Fact.SET_FIELDS.contains(field);
        if ((isElement && !field.equals("disabled_features")) || GRANTING_MEMBERS.contains(name)) {
            return fact == null ? Long.MAX_VALUE : fact.target();
        }
        return switch (field) {
            case Fact.ENABLED, Fact.ALLOW_CONNECTIONS, "static_tickets" -> preference(fact, false);
            case "security_enabled", "close_on_token_expiry", "is_prototype", "is_sso_realm" ->
                    preference(fact, true);
            case Fact.PROTOTYPE,
                    Fact.SSO,
                    AUTHMETHODS,
                    "dynamic_authorizer",
                    "role_authorizers",
                    "disabled_features" ->
                    fact == null ? -1 : fact.target();
            case RealmQuotasCodec.FIELD -> quotaRank(fact);

            case Fact.AUTHENTICATORS, SHARED_AUTHENTICATORS -> fact == null ? 1 : 0;
            default -> 0;
        };
    }

    /** Ranks a flag. An unset flag, which is inherited, ranks between the two values. */
    private static int preference(@Nullable Fact fact, Boolean restrictive) {
        if (fact == null) {
            return 0;
        }
        return restrictive.equals(fact.value()) ? 1 : -1;
    }

    /** Ranks a quota. An unset quota, which is inherited, ranks above {@code unlimited} only. */
    private static long quotaRank(@Nullable Fact fact) {
        if (fact == null) {
            return Long.MIN_VALUE + 1;
        }
        return fact.value() instanceof Number limit ? -limit.longValue() : Long.MIN_VALUE;
    }

    /** Keeps those elements of a list, or members of an object, that every version has. */
    private static Fact intersect(Fact winner, List<Version> concurrent) {
        Object common = winner.value();
        for (Version version : concurrent) {
            Object other = version.facts().value(winner.name());
            if (common instanceof List<?> list && other instanceof List<?> allowed) {
                common = list.stream().filter(allowed::contains).toList();
            } else if (common instanceof Map<?, ?> object && other instanceof Map<?, ?> allowed) {
                var members = new LinkedHashMap<>(object);
                members.keySet().retainAll(allowed.keySet());
                common = members;
            }
        }
        return new Fact(winner.field(), winner.member(), common, 0);
    }

    private static void truncate(RecordFacts facts, String field, int limit) {
        facts.elements(field).stream()
                .skip(limit)
                .forEach(element -> facts.remove(Fact.name(field, element)));
    }

    /** Resolves a combination of settings that no single version can have. */
    private static void removeIfSet(RecordFacts facts, String flag, String excludedField) {
        if (Boolean.TRUE.equals(facts.value(flag))) {
            facts.remove(excludedField);
        }
    }

    /** Keeps the fields that describe credentials only together with those credentials. */
    private static void restoreCredentialVersion(RecordFacts merged, List<Version> versions) {
        UserRevision.CREDENTIAL_FIELDS.forEach(merged::remove);
        versions.reversed().stream()
                .map(Version::facts)
                .filter(
                        facts ->
                                Objects.equals(
                                        facts.value(Fact.PASSWORD), merged.value(Fact.PASSWORD)))
                .filter(facts -> facts.elements(Fact.KEYS).equals(merged.elements(Fact.KEYS)))
                .limit(1)
                .flatMap(facts -> facts.all().stream())
                .filter(fact -> UserRevision.CREDENTIAL_FIELDS.contains(fact.field()))
                .forEach(merged::put);
    }
}
