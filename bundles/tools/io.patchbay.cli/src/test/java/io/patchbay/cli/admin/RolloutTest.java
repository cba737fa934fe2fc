package io.patchbay.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.cli.command.CommandException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

class RolloutTest {
    private final List<String> requests = new ArrayList<>();
    private List<String> failing = List.of();
    private List<String> unanswered = List.of();
    private List<String> joined = List.of();
    private List<String> differences = List.of();

    /** The running and the previous version of each node. */
    private String[] versions = {"2/1", "2/1", "2/1"};

    private Object send(String method, String path, Object body) {
        if (path.equals("/cluster/bundles")) {
            return Map.of(
                    "nodes",
                    List.of("0", "1", "2"),
                    "unanswered_nodes",
                    requests.isEmpty() ? unanswered : joined,
                    "differences",
                    differences);
        }
        String node = path.replaceAll(".*node=(.).*", "$1");
        String step = "prepare";
        if (path.contains("id" + node)) {
            step = path.contains("/restore") ? "restore" : "change";
            requests.add(step + node);
        }
        if (failing.contains(step + node)) {
            throw CommandException.failure("cannot " + step);
        }
        String[] state = versions[Integer.parseInt(node)].split("/", -1);
        return Map.of(
                "id",
                "id" + node,
                "running",
                state[0],
                "previous",
                state[1],
                "deployed",
                !state[0].isEmpty());
    }

    private void run(Rollout.Kind kind) throws IOException {
        new Rollout(this::send, kind, line -> {}).run("a", "POST", "/change", null);
    }

    @ParameterizedTest
    @EnumSource
    void changesNothingUnlessAllNodesAccept(Rollout.Kind kind) {
        failing = List.of("prepare2");

        assertThatThrownBy(() -> run(kind)).hasMessageEndingWith("node 2: cannot prepare");
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void stopsAtFirstFailureAndRestoresPastFailingRestore(Rollout.Kind kind) {
        failing = List.of("change1", "restore1");

        assertThatThrownBy(() -> run(kind))
                .hasMessageEndingWith("node 1: cannot change")
                .isInstanceOfSatisfying(
                        CommandException.class,
                        e -> assertThat(e.hint()).contains("node 1: cannot restore"));
        assertThat(requests)
                .containsExactly(
                        "change0", "change1", "restore1", "restore1", "restore1", "restore0");
    }

    @ParameterizedTest
    @CsvSource({
        "INSTALL, 2/1 1/0 /, change0 change1 change2",
        "ROLLBACK, 1/1 2/1 2/1, change1 change2",
        "ROLLBACK, 1/1 1/1 1/0, ''",
        "ROLLBACK, 2/1 1/0 1/, change0",
        "DELETE, / 2/1 2/1, change1 change2"
    })
    void completesInterruptedCommand(Rollout.Kind kind, String state, String expected)
            throws IOException {
        versions = state.split(" ");

        run(kind);

        assertThat(String.join(" ", requests)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "ROLLBACK, 2/1 2/0 2/1",
        "ROLLBACK, 2/1 2/1 2/",
        "ROLLBACK, 2/1 1/2 2/1",
        "DELETE, / / /"
    })
    void refusesChangeWithoutOneTarget(Rollout.Kind kind, String state) {
        versions = state.split(" ");

        assertThatThrownBy(() -> run(kind)).isInstanceOf(CommandException.class);
        assertThat(requests).isEmpty();
    }

    @Test
    void changesNothingUnlessAllNodesAnswer() {
        unanswered = List.of("3");

        assertThatThrownBy(() -> run(Rollout.Kind.INSTALL))
                .hasMessageEndingWith("node 3: it did not answer");
        assertThat(requests).isEmpty();
    }

    @Test
    void failsIfNodeJoinedMeanwhile() {
        joined = List.of("3");

        assertThatThrownBy(() -> run(Rollout.Kind.INSTALL))
                .hasMessageContaining("node 3: it joined");
    }

    @Test
    void doesNotClaimToUndoInterruptedCommand() {
        differences = List.of("a");
        failing = List.of("change1");

        assertThatThrownBy(() -> run(Rollout.Kind.INSTALL))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        e -> assertThat(e.hint()).contains("differed before"));
    }
}
