package io.patchbay.security.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.realm.RealmDirectory;
import io.patchbay.api.store.Change;
import io.patchbay.api.store.Store;
import io.patchbay.testkit.MemoryStore;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;

class RecordQuotaTest {
    private static final Uri FULL = Uri.of("full");

    private final Store store = new MemoryStore();
    private Instant now = Instant.EPOCH;
    private final RecordQuota quota = new RecordQuota(store, () -> now, 1_000_000);

    private static Change user(Uri realm, String name, int bytes) {
        RecordId id = RecordId.user(realm, name);
        return Change.put(id.map(), id.key(), new byte[bytes]);
    }

    private boolean write(Change change) {
        boolean isAdmitted = quota.admit(List.of(change)).isEmpty();
        if (isAdmitted) {
            store.commit(List.of(change)).toCompletableFuture().join();
        }
        return isAdmitted;
    }

    private int fill(Uri realm) {
        int count = 0;
        while (count < 200 && write(user(realm, "u" + count, 9_790))) {
            count++;
        }
        return count;
    }

    @Test
    void givesEachRealmHalfOfWhatTheOthersLeave() {
        assertThat(fill(FULL)).isBetween(49, 50);
        assertThat(fill(Uri.of("second"))).isBetween(24, 25);
        assertThat(fill(RealmDirectory.MASTER)).isEqualTo(200);
    }

    @Test
    void admitsRevocationsAndDeletionsInAFullRealm() {
        fill(FULL);
        fill(Uri.of("second"));

        assertThat(write(user(FULL, "u0", 9_900))).isTrue();
        assertThat(write(user(FULL, "u0", 30_000))).isFalse();
        assertThat(write(RecordId.user(FULL, "u1").remove())).isTrue();
    }

    @Test
    void noticesRecordsThatAnotherNodeHasRemoved() {
        fill(FULL);
        store.commit(List.of(RecordId.user(FULL, "u1").remove())).toCompletableFuture().join();
        now = now.plusSeconds(1);

        assertThat(write(user(FULL, "new", 9_000))).isTrue();
    }
}
