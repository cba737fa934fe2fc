package io.patchbay.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Session;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Tests that open sessions follow changes to a user that no operation on this node requested. */
class MergedUserSessionTest {

    private static final Uri REALM = Uri.of("shop");
    private static final RecordId JOE = RecordId.user(REALM, "joe");

    private final SecurityHarness node =
            new SecurityHarness(
                    """
                    [{"uri": "shop", "authmethods": ["trust"], "users": [{"username": "joe"}],
                      "sources": [{"usernames": "all", "authmethod": "trust", "cidr": "0.0.0.0/0"}]}]
                    """);
    private final Session session = node.login(REALM, "joe", "trust", "").orElseThrow();

    @AfterEach
    void close() {
        node.close();
    }

    private void commit(Change... changes) {
        SecurityHarness.done(node.realms.repository().commit(List.of(changes), WriteOrigin.FILE));
        node.settle();
    }

    private static Change joe(String field, Object value) {
        return JOE.put(RecordJsonCodec.write(Map.of("username", "joe", field, value)));
    }

    @Test
    void keepsSessionWhenMetadataChanges() {
        commit(joe("meta", Map.of("a", "1")));

        assertThat(node.sessions).containsExactly(session);
    }

    @Test
    void closesSessionWhenCredentialsChange() {
        commit(joe("authorized_keys", List.of("0".repeat(64))));

        assertThat(node.sessions).isEmpty();
    }

    @Test
    void closesSessionWhenUserIsReplacedInOneCommit() {
        commit(JOE.remove(), joe("meta", Map.of()));

        assertThat(node.sessions).isEmpty();
    }
}
