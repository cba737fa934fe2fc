package io.patchbay.core.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.WampException;
import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Message;

import org.junit.jupiter.api.AfterEach;

import java.util.Map;

/** The base of the quota tests. Closing the router asserts that no usage has leaked. */
abstract class QuotaFixture {
    final RouterKit kit = new RouterKit(2);

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    /** Returns the open realm with additional fields. */
    static String realmWith(String fields) {
        return RouterKit.OPEN_REALM.replace(
                "[{\"uri\"", "[{" + fields.replace('\'', '"') + ", \"uri\"");
    }

    void setQuotas(String limits) {
        kit.realms(realmWith("'quotas': {" + limits + "}"));
    }

    Object report(String... path) {
        Object value = kit.realm().quotas().report();
        for (String key : path) {
            value = ((Map<?, ?>) value).get(key);
        }
        return value;
    }

    static void assertRefused(TestClient client, String quota) {
        Message.Error error = client.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampException.QUOTA_EXCEEDED);
        assertThat(error.payload().args().toString()).contains(": " + quota + " is ");
    }
}
