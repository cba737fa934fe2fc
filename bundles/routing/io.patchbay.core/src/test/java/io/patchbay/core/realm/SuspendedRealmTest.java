package io.patchbay.core.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.Test;

class SuspendedRealmTest {
    @Test
    void releasesMemoryOfWaitingRequestsWhenClosed() {
        var kit = new RouterKit();
        TestClient client = kit.join();
        Realm realm = kit.realm();
        MemoryAccount account = realm.realmSession(client.session()).session().memory().account();
        kit.realms().suspend();
        kit.settle();
        client.publish("news", Dict.EMPTY, Payload.of(1L));
        kit.settle();
        assertThat(account.bytes()).isPositive();

        realm.close();
        kit.settle();

        assertThat(account.bytes()).isZero();
        kit.close();
    }
}
