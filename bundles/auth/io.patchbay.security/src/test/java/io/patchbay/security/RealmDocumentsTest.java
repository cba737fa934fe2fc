package io.patchbay.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.store.RealmDocuments;
import io.patchbay.api.store.RealmDocuments.Change;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.record.RecordId;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

class RealmDocumentsTest {
    private static final String REALMS = "[{\"uri\": \"a\"}, {\"uri\": \"b\"}]";
    private static final Uri A = Uri.of("a");
    private static final Uri B = Uri.of("b");
    private static final Map<String, Object> JSON = Map.of("text", "hello");

    private final RealmFixture fixture = new RealmFixture(REALMS);
    private final OperationExecutor executor = new OperationExecutor(fixture.repository());
    private final RealmDocuments documents =
            new RealmDocumentsService(fixture.repository(), executor);

    @AfterEach
    void close() {
        executor.close();
    }

    private void commit(String collection, Change... changes) {
        documents.commit(collection, List.of(changes)).toCompletableFuture().join();
    }

    @Test
    void separatesRealmsAndCollections() {
        var changed = new CopyOnWriteArrayList<Uri>();
        documents.listen("notes", changed::add);

        commit("notes", new Change(A, "x", JSON));
        commit("notes2", new Change(B, "y", JSON));

        assertThat(documents.realms("notes")).containsExactly(A);
        assertThat(documents.read("notes", A)).isEqualTo(Map.of("x", JSON));
        assertThat(documents.read("notes", B)).isEmpty();
        assertThat(changed).containsExactly(A);
        commit("notes", new Change(A, "x", null));
        assertThat(documents.realms("notes")).isEmpty();
    }

    @Test
    void changesNothingIfRealmIsMissingOrDocumentIsTooLarge() {
        var valid = new Change(A, "x", JSON);
        var large = new Change(B, "x", Map.of("text", "x".repeat(3 << 20)));

        assertThatThrownBy(() -> commit("notes", valid, new Change(Uri.of("c"), "x", JSON)))
                .hasMessageContaining("not_found");
        assertThatThrownBy(() -> commit("notes", valid, large)).hasMessageContaining("invalid");
        assertThat(documents.realms("notes")).isEmpty();
    }

    @Test
    void returnsUndecodableDocumentAsEmptyUntilItIsRemoved() {
        RecordId id = RecordId.document(A, "notes", "x");
        fixture.repository()
                .store()
                .commit(List.of(id.put(new byte[] {'{'})))
                .toCompletableFuture()
                .join();

        assertThat(documents.realms("notes")).containsExactly(A);
        assertThat(documents.read("notes", A)).isEqualTo(Map.of("x", Map.of()));
        commit("notes", new Change(A, "x", null));
        assertThat(documents.read("notes", A)).isEmpty();
    }

    @Test
    void newRealmDoesNotInheritDocumentsOfDeletedOne() {
        commit("notes", new Change(B, "x", JSON));

        fixture.loadRealms("[{\"uri\": \"a\"}]");
        assertThat(documents.hasRealm(B)).isFalse();
        fixture.loadRealms(REALMS);

        assertThat(documents.hasRealm(B)).isTrue();
        assertThat(documents.read("notes", B)).isEmpty();
    }
}
