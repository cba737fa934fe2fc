package io.patchbay.security.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.definition.RealmReader;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** Tests that the change of a group does not decode the unrelated groups of its realm. */
class GroupChangeCostTest {
    private static final Uri REALM = Uri.of("shop");
    private static final String REALMS =
            """
            [{"uri": "shop", "groups": [
              {"name": "top"},
              {"name": "middle", "groups": ["top"]},
              {"name": "bottom", "groups": ["middle"]},
              {"name": "unrelated"}]}]
            """;

    private final SecurityRepository repository = new RealmFixture(REALMS).repository();
    private final Set<String> groups = new HashSet<>();

    private void addIfGroup(RecordId id) {
        if (id.map().equals(RecordId.GROUPS)) {
            groups.add(id.name());
        }
    }

    @Test
    void reportsOnlyTheGroupAndItsMembers() {
        var registration =
                repository.listen(changes -> changes.forEach(it -> addIfGroup(RecordId.of(it))));

        repository
                .commit(List.of(RecordId.group(REALM, "top").remove()))
                .toCompletableFuture()
                .join();

        registration.close();
        assertThat(groups).containsExactlyInAnyOrder("top", "middle");
    }

    @Test
    void readsOnlyTheAncestorsOfAChangedGroup() {
        Map<String, Object> group = Map.of("name", "bottom", "groups", List.of("middle"));

        new RealmReader(new RecordingView())
                .group(repository.realm(REALM).orElseThrow(), ConfigReader.of("group", group));

        assertThat(groups).containsExactlyInAnyOrder("bottom", "middle", "top");
    }

    /** Records the groups whose values are requested. */
    private final class RecordingView implements RecordView {
        @Override
        public Optional<byte[]> bytes(RecordId id) {
            addIfGroup(id);
            return repository.bytes(id);
        }

        @Override
        public void forEach(String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {
            repository.forEach(map, prefix, visitor.andThen((id, value) -> addIfGroup(id)));
        }

        @Override
        public List<RecordId> ids(String map, String prefix) {
            return repository.ids(map, prefix);
        }
    }
}
