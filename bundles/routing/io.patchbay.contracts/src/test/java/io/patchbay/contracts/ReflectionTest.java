package io.patchbay.contracts;

import static io.patchbay.contracts.ContractsFixture.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class ReflectionTest {
    private final ContractsFixture node = new ContractsFixture(new MemoryDocuments());

    @BeforeEach
    void load() {
        node.load(
                document(
                        "api",
                        "off",
                        """
                        {'kind': 'procedure', 'uri': 'user.ann.add', 'description': 'Adds.'},
                        {'kind': 'procedure', 'uri': 'admin.reset'},
                        {'kind': 'topic', 'uri': 'user..changed', 'match_policy': 'wildcard'},
                        {'kind': 'topic', 'uri': 'user.', 'match_policy': 'prefix'},
                        {'kind': 'topic', 'uri': 'admin.', 'match_policy': 'prefix'},
                        {'kind': 'error', 'uri': 'admin.failed'}
                        """));
        node.caller = new ContractsFixture.Ann("user.ann.");
    }

    @AfterEach
    void close() {
        node.close();
    }

    private List<String> list(String kind, Object... args) {
        return node.call("wamp.reflection." + kind + ".list", args);
    }

    private Map<String, Object> describe(String kind, Object... args) {
        return node.call("wamp.reflection." + kind + ".describe", args);
    }

    @Test
    void listsWhatTheCallerMayUse() {
        assertThat(list("procedure")).containsExactly("user.ann.add");
        assertThat(list("topic")).containsExactly("user.", "user..changed");
        assertThat(list("error")).containsExactly("admin.failed");
    }

    @Test
    void listsPatternsForUserWhoseNameIsEncoded() {
        node.caller = new ContractsFixture.Ann("ann@example.com", "user.ann@example%2Ecom.");

        assertThat(list("topic")).containsExactly("user.", "user..changed");
    }

    @Test
    void describesDeclaredAndMatchingUris() {
        assertThat(describe("procedure", "user.ann.add"))
                .containsEntry("description", "Adds.")
                .containsEntry("source", "api");
        assertThat(describe("topic", "user..changed")).containsEntry("match_policy", "wildcard");
        assertThat(describe("topic", "user.ann.left")).containsEntry("uri", "user.");
    }

    @Test
    void answersForForbiddenUriAsForUnknownOne() {
        for (String uri : List.of("admin.reset", "user.ann.unknown")) {
            assertThatThrownBy(() -> describe("procedure", uri))
                    .hasMessage("bondy.error.not_found [no such procedure is described]");
        }
        assertThatThrownBy(() -> describe("topic", "admin.x")).hasMessageContaining("not_found");
    }

    @Test
    void acceptsOnlyOwnRealmAsFirstArgument() {
        assertThat(list("procedure", "a")).hasSize(1);
        assertThat(describe("procedure", "a", "user.ann.add")).isNotEmpty();
        assertThatThrownBy(() -> list("error", "b")).hasMessageContaining("not_authorized");
    }
}
