package io.patchbay.cli.admin;

import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Values;
import io.patchbay.json.JsonValues;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Starts the decommissioning of a node and follows it. The node continues without this client. */
final class DecommissionCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Option NODE = Option.parameter("NODE", "Name of the node.");
    private static final Option CANCEL =
            Option.flag("--cancel", "Let the leaving node serve again.");

    private DecommissionCommand() {}

    static AdminRequest request() {
        return AdminRequest.post(
                        "decommission",
                        "/cluster/decommission",
                        "Move the clients and data of a node to the others, then remove and stop it.")
                .details(
                        "The node continues if this command is interrupted; repeat it to see the progress. See docs/guides/clustering.md.")
                .example("n3")
                .example("n3 --cancel")
                .query("node", NODE)
                .options(CANCEL, AdminRequest.YES)
                .printsProgress()
                .exchange(DecommissionCommand::run)
                .done("Node {node}: {state}.");
    }

    private static Object run(AdminRequest.Call call) throws IOException, InterruptedException {
        String node = call.invocation().get(NODE);
        if (call.invocation().has(CANCEL)) {
            call.send("DELETE");
            return Map.of("node", node, "state", "member");
        }
        if (!isRemoved(call, node)) {
            requireReachable(call, node);
            if (!call.invocation().has(AdminRequest.YES)) {
                call.invocation().terminal().confirm("Remove node " + node + " permanently?");
            }
            call.send("POST");
            follow(call, node);
        }
        return Map.of("node", node, "state", "removed");
    }

    private static void requireReachable(AdminRequest.Call call, String node) throws IOException {
        if (JsonValues.asArray(JsonValues.get(call.client().get("/cluster"), "unreachable"))
                .contains(node)) {
            throw CommandException.failure(
                    "node %s is unreachable; start it, or run 'patchbay cluster forget %s', which gives up the data that is only on its disk"
                            .formatted(node, node));
        }
    }

    /** Returns whether the node has been decommissioned, and throws if it was forgotten instead. */
    private static boolean isRemoved(AdminRequest.Call call, String node) throws IOException {
        Object cluster = call.client().get("/cluster");
        if (JsonValues.asArray(JsonValues.get(cluster, "decommissioned")).contains(node)) {
            return true;
        }
        if (JsonValues.asArray(JsonValues.get(cluster, "removed")).contains(node)) {
            throw CommandException.failure(
                    "node "
                            + node
                            + " was removed without handing over its data; what was only on its disk is not in the cluster");
        }
        return false;
    }

    private static void follow(AdminRequest.Call call, String node)
            throws IOException, InterruptedException {
        boolean isConnectedNode =
                Values.text(call.client().get("/cluster"), "nodename").equals(node);
        List<?> shown = List.of();
        while (isConnectedNode || !isRemoved(call, node)) {
            Object status = poll(call, isConnectedNode);
            String state = Values.text(status, "state");
            List<?> reasons = JsonValues.asArray(JsonValues.get(status, "reasons"));
            if (state.isEmpty()) {
                throw CommandException.failure("node " + node + " did not report its state");
            } else if (state.equals("member")) {
                throw CommandException.failure(
                        "node "
                                + node
                                + " remains a member"
                                + (reasons.isEmpty() ? "" : ": " + reasons.getFirst()));
            } else if (state.equals("removed") && isConnectedNode) {
                return;
            }
            for (Object reason : reasons) {
                if (!shown.contains(reason)) {
                    call.invocation().terminal().info(node + ": " + reason);
                }
            }
            shown = reasons;
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static @Nullable Object poll(AdminRequest.Call call, boolean isConnectedNode)
            throws IOException {
        try {
            return call.send("GET");
        } catch (CommandException e) {
            if (isConnectedNode || e.exitCode() == ExitCode.DENIED) {
                throw e;
            }
            return Map.of(
                    "state",
                    "unreachable",
                    "reasons",
                    List.of("disconnected; waiting for its removal or return"));
        }
    }
}
