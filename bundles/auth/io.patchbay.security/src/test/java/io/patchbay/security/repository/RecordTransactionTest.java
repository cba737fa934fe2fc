package io.patchbay.security.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.security.RealmFixture;
import io.patchbay.security.record.RecordId;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

import java.util.Map;

class RecordTransactionTest {
    private static final Uri REALM = Uri.of("shop");
    private static final String PREFIX = RecordId.group(REALM, "staff").key();

    private final RecordTransaction transaction =
            new RealmFixture("[{\"uri\": \"shop\", \"groups\": [{\"name\": \"staff0\"}]}]")
                    .repository()
                    .begin(WriteOrigin.USER);

    private static RecordId addGroup(RecordTransaction target, String name) {
        RecordId id = RecordId.group(REALM, name);
        target.put(id, Map.of("name", name));
        return id;
    }

    @Test
    void listsTheUncommittedRecordsThatHaveThePrefix() {
        addGroup(transaction, "owners");
        addGroup(transaction, "visitors");
        RecordId own = addGroup(transaction, "staff1");
        RecordId nested = transaction.runNested(inner -> addGroup(inner, "staff2"));
        transaction.remove(RecordId.group(REALM, "staff0"));

        assertThat(transaction.ids(RecordId.GROUPS, PREFIX)).containsExactlyInAnyOrder(own, nested);
    }

    /** An operation such as {@code source.delete} lists and writes records once per given name. */
    @Test
    @Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
    @Tag("slow")
    void alternatesListingsAndWritesInLinearTime() {
        for (int i = 0; i < 200_000; i++) {
            transaction.revoke(RecordId.alias(REALM, "user" + i));
            assertThat(transaction.storedIds(RecordId.SOURCES, PREFIX)).isEmpty();
        }
    }
}
