package io.patchbay.cli.admin;

import static io.patchbay.support.http.PercentEncoding.encode;

import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Values;
import io.patchbay.json.JsonValues;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Applies a change to one node after the other, and undoes it at the first failure. The nodes judge
 * the change and keep what is needed to undo it. The console's {@code rollout.js} does the same.
 */
record Rollout(Client client, Kind kind, Consumer<String> progress) {

    /** An overloaded node can let a request time out, which must not leave it changed. */
    private static final int RESTORE_ATTEMPTS = 3;

    enum Kind {
        INSTALL,
        ROLLBACK,
        DELETE,
        FEATURE
    }

    /** See {@link AdminClient#send}. */
    @FunctionalInterface
    interface Client {
        @Nullable Object send(String method, String path, @Nullable Object body) throws IOException;
    }

    /** The state of a bundle on one node. Checksums are empty if there is no such jar. */
    private record Checkpoint(
            String node, String id, String running, String previous, boolean isDeployed) {}

    private record Comparison(List<String> nodes, List<String> unanswered, boolean differs) {}

    /**
     * Sends a request to each node that needs it, and returns the results by node.
     *
     * @param bundle the bundle to roll back or delete, otherwise an empty string
     * @throws CommandException with the node, the cause, and the nodes that were not restored
     */
    Map<String, @Nullable Object> run(
            String bundle, String method, String path, @Nullable Object body) throws IOException {
        Comparison before = compare();
        if (!before.unanswered.isEmpty()) {
            throw failure(
                    before.unanswered.getFirst(),
                    CommandException.failure("it did not answer"),
                    "No node was changed.");
        }
        List<Checkpoint> steps = select(bundle, prepare(bundle, before.nodes));
        var results = new LinkedHashMap<String, @Nullable Object>();
        for (int i = 0; i < steps.size(); i++) {
            Checkpoint step = steps.get(i);
            progress.accept("%s: changing (%d of %d)".formatted(step.node, i + 1, steps.size()));
            try {
                results.put(
                        step.node,
                        client.send(
                                method,
                                on(step.node, path) + "&checkpoint=" + encode(step.id),
                                body));
            } catch (CommandException e) {
                progress.accept(step.node + ": failed");
                // The failed node may have a rejected jar, or only its answer may have been lost.
                throw failure(step.node, e, restore(steps.subList(0, i + 1).reversed(), before));
            }
            progress.accept(step.node + ": done");
        }
        Comparison after = compare();
        for (String node :
                Stream.concat(after.nodes.stream(), after.unanswered.stream()).toList()) {
            if (!before.nodes.contains(node)) {
                throw failure(
                        node,
                        CommandException.failure("it joined during the rollout"),
                        "The other nodes were changed. Repeat the command.");
            }
        }
        return results;
    }

    private Comparison compare() throws IOException {
        Object cluster = client.send("GET", "/cluster/bundles", null);
        return new Comparison(
                names(cluster, "nodes"),
                names(cluster, "unanswered_nodes"),
                !JsonValues.asArray(JsonValues.get(cluster, "differences")).isEmpty());
    }

    private static List<String> names(@Nullable Object cluster, String member) {
        return JsonValues.asArray(JsonValues.get(cluster, member)).stream()
                .map(Values::text)
                .toList();
    }

    private List<Checkpoint> prepare(String bundle, List<String> nodes) throws IOException {
        var checkpoints = new ArrayList<Checkpoint>();
        String path = checkpointsPath() + (bundle.isEmpty() ? "" : "?bundle=" + encode(bundle));
        for (String node : nodes) {
            try {
                Object state = client.send("POST", on(node, path), null);
                checkpoints.add(
                        new Checkpoint(
                                node,
                                Values.text(state, "id"),
                                Values.text(state, "running"),
                                Values.text(state, "previous"),
                                Boolean.TRUE.equals(JsonValues.get(state, "deployed"))));
            } catch (CommandException e) {
                throw failure(node, e, "No node was changed.");
            }
        }
        return checkpoints;
    }

    /** Skips the nodes that an interrupted command has changed. Installations are idempotent. */
    private List<Checkpoint> select(String bundle, List<Checkpoint> all) {
        if (kind == Kind.ROLLBACK) {
            String target = rollbackTarget(bundle, all);
            return all.stream().filter(node -> !node.running.equals(target)).toList();
        } else if (kind == Kind.DELETE) {
            if (all.stream().noneMatch(Checkpoint::isDeployed)) {
                throw new CommandException(
                        ExitCode.NOT_FOUND, "no node has a jar of " + bundle + " in deploy/");
            }
            return all.stream().filter(Checkpoint::isDeployed).toList();
        }
        return all;
    }

    /** Returns the one previous version that every node either runs or can return to. */
    private static String rollbackTarget(String bundle, List<Checkpoint> all) {
        var targets = new TreeSet<>(all.stream().map(Checkpoint::previous).toList());
        targets.remove("");
        all.forEach(node -> targets.retainAll(List.of(node.running, node.previous)));
        if (targets.size() != 1) {
            throw new CommandException(
                    ExitCode.FAILURE,
                    "the nodes have no common previous version of " + bundle,
                    "No node was changed. See 'patchbay bundle list'.");
        }
        return targets.first();
    }

    private String restore(List<Checkpoint> changed, Comparison before) throws IOException {
        var failures = new ArrayList<String>();
        for (Checkpoint step : changed) {
            try {
                restore(step);
                progress.accept(step.node + ": restored");
            } catch (CommandException e) {
                failures.add("Failed to restore node " + step.node + ": " + e.getMessage());
            }
        }
        if (failures.isEmpty() && before.differs) {
            // An interrupted command may have changed nodes, which this one cannot restore.
            return "This command's changes were undone, but the nodes differed before it;"
                    + " see 'patchbay bundle diff'.";
        }
        return failures.isEmpty()
                ? "All changes were undone."
                : String.join("\n", failures)
                        + "\nThe nodes may differ; see 'patchbay bundle list'.";
    }

    private void restore(Checkpoint step) throws IOException {
        String path = on(step.node, checkpointsPath() + "/" + encode(step.id) + "/restore");
        for (int attempt = 1; ; attempt++) {
            try {
                client.send("POST", path, null);
                return;
            } catch (CommandException e) {
                if (attempt == RESTORE_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private String checkpointsPath() {
        return kind == Kind.FEATURE ? "/feature_checkpoints" : "/bundle_checkpoints";
    }

    private static String on(String node, String path) {
        return path + (path.contains("?") ? "&" : "?") + "node=" + encode(node);
    }

    private static CommandException failure(String node, CommandException cause, String outcome) {
        return new CommandException(
                cause.exitCode(),
                "the rollout failed on node " + node + ": " + cause.getMessage(),
                outcome);
    }
}
