package io.patchbay.security.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;

class SecurityMergeRuleTest {
    private static final Uri REALM = Uri.of("com.example");

    private final SecurityMergeRule rule = new SecurityMergeRule();

    @Test
    void prefersDeletedOverDisabledOverUpdatedUser() {
        int deleted = userPriority(null);
        int disabled = userPriority(Map.of("username", "alice", "enabled", false));
        int changed = userPriority(Map.of("username", "alice", "meta", Map.of("a", 1)));

        assertThat(deleted).isGreaterThan(disabled);
        assertThat(disabled).isGreaterThan(changed);
    }

    private int userPriority(Map<String, Object> json) {
        return rule.priority(
                RecordId.USERS,
                RecordId.user(REALM, "alice").key(),
                json == null ? null : RecordJsonCodec.write(json));
    }

    @Test
    void prefersRevocationOverAllowGrant() {
        assertThat(grantPriority(false, false)).isGreaterThan(grantPriority(false, true));
    }

    @Test
    void prefersDenyGrantOverItsRevocation() {
        assertThat(grantPriority(true, true)).isGreaterThan(grantPriority(true, false));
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

    private int grantPriority(boolean denies, boolean exists) {
        GrantRecord grant = record(denies, "wamp.call");
        return rule.priority(
                RecordId.GRANTS,
                RecordId.grant(REALM, grant).key(),
                exists ? RecordJsonCodec.write(grant.toJson()) : null);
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
