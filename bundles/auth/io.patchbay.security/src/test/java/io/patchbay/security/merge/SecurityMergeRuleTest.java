package io.patchbay.security.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.spi.token.TokenKey;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

class SecurityMergeRuleTest {
    private static final Uri REALM = Uri.of("com.example");

    private final SecurityMergeRule rule = new SecurityMergeRule();

    @Test
    void prefersDeletedOverDisabledOverUpdatedUserWithoutMergeMetadata() {
        RecordId id = RecordId.user(REALM, "alice");
        Map<String, Object> disabled = Map.of("username", "alice", "enabled", false);
        Map<String, Object> changed = Map.of("username", "alice", "meta", Map.of("a", 1));

        assertThat(merge(id, null, disabled)).isNull();
        assertThat(merge(id, disabled, changed)).contains("\"enabled\":false");
    }

    @Test
    void doesNotCombineDifferentAccountsWithoutMergeMetadata() {
        Map<String, Object> first =
                Map.of("username", "alice", "account_id", "1", "groups", List.of("a"));
        Map<String, Object> second =
                Map.of("username", "alice", "account_id", "2", "groups", List.of("b"));

        assertThat(merge(RecordId.user(REALM, "alice"), first, second)).isEqualTo(text(second));
    }

    @Test
    void mergesDynamicAuthSettingsRestrictively() {
        Map<String, Object> earlier =
                Map.of(
                        "uri",
                        REALM.toString(),
                        "static_tickets",
                        false,
                        "role_authorizers",
                        Map.of("staff", "check.staff"),
                        "shared_authenticators",
                        Map.of("login", List.of("a", "b")));
        Map<String, Object> later =
                Map.of(
                        "uri",
                        REALM.toString(),
                        "static_tickets",
                        true,
                        "role_authorizers",
                        Map.of("guest", "check.guest"),
                        "shared_authenticators",
                        Map.of("login", List.of("a", "c")));

        assertThat(merge(RecordId.realm(REALM), earlier, later))
                .contains(
                        "\"static_tickets\":false",
                        "\"role_authorizers\":{\"guest\":\"check.guest\",\"staff\":\"check.staff\"}",
                        "\"shared_authenticators\":{\"login\":[\"a\"]}");
    }

    @Test
    void prefersRevocationOverAllowGrant() {
        GrantRecord grant = record(false, "wamp.call");

        assertThat(merge(RecordId.grant(REALM, grant), null, grant.toJson())).isNull();
    }

    @Test
    void prefersDenyGrantOverItsRevocation() {
        GrantRecord grant = record(true, "wamp.call");

        assertThat(merge(RecordId.grant(REALM, grant), grant.toJson(), null))
                .isEqualTo(text(grant.toJson()));
    }

    @Test
    void revokesDifferentOAuthGrantsThatWereBothRefreshed() {
        Map<String, Object> refreshed =
                Map.of("id", "a", "generation", 1, "rotated_at", List.of(5));

        assertThat(
                        merge(
                                RecordId.of(
                                        new TokenKey(
                                                TokenKind.ACCESS_TOKEN,
                                                REALM,
                                                "alice",
                                                List.of("app", "all"))),
                                refreshed,
                                Map.of("id", "b", "generation", 1, "rotated_at", List.of(5))))
                .isNull();
    }

    @Test
    void prefersNewOAuthGrantOverLaterRefreshOfReplacedGrant() {
        Map<String, Object> replacement = Map.of("id", "b", "generation", 0);
        Map<String, Object> refreshed = Map.of("id", "a", "generation", 1);

        assertThat(
                        merge(
                                RecordId.of(
                                        new TokenKey(
                                                TokenKind.ACCESS_TOKEN,
                                                REALM,
                                                "alice",
                                                List.of("app", "all"))),
                                replacement,
                                refreshed))
                .isEqualTo(text(replacement));
    }

    @Test
    void storesEachPermissionAsSeparateRecord() {
        List<GrantRecord> grants =
                GrantRecord.splitByPermission(
                        List.of(record(false, "wamp.call"), record(false, "wamp.publish")));

        assertThat(grants.stream().map(grant -> RecordId.grant(REALM, grant)))
                .doesNotHaveDuplicates();
        assertThat(GrantRecord.mergeByKey(grants))
                .containsExactly(record(false, "wamp.call", "wamp.publish"));
    }

    private String merge(RecordId id, Map<String, Object> earlier, Map<String, Object> later) {
        List<byte[]> values =
                Stream.of(earlier, later)
                        .map(json -> json == null ? null : RecordJsonCodec.write(json))
                        .toList();
        byte[] merged = rule.merge(id.map(), id.key(), values);
        return merged == null
                ? null
                : new String(RecordEnvelope.decode(merged).payload(), StandardCharsets.UTF_8);
    }

    private static String text(Map<String, Object> json) {
        return new String(RecordJsonCodec.write(json), StandardCharsets.UTF_8);
    }

    private static GrantRecord record(boolean denies, String... permissions) {
        return new GrantRecord(
                "user:alice",
                denies,
                new TreeSet<>(List.of(permissions)),
                Uri.of("com.example.add"),
                MatchPolicy.EXACT);
    }
}
