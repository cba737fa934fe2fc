package io.patchbay.cli.admin;

import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Values;
import io.patchbay.json.JsonValues;
import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Asks nodes whether their disks may be lost. An answer that cannot be obtained is a no. */
final class SafetyCommand {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final Option NODE =
            Option.parameter("NODE", "Name of the node. Default: each member.").optional();
    private static final Option WAIT =
            Option.of("--wait", "DURATION", "Wait for up to this time for a yes.")
                    .withDefault("0s");

    private SafetyCommand() {}

    static AdminRequest request() {
        return AdminRequest.get(
                        "safe",
                        "/cluster/safety",
                        "Check whether it is safe to lose the disk of a node.")
                .details(
                        "Exits with 0 if all that the node acknowledged before this command has a confirmed copy on another running node. Otherwise lists what has none, and exits with 1.")
                .example("")
                .example("n3 --wait 5m")
                .options(NODE, WAIT)
                .exchange(SafetyCommand::run)
                .renderer(SafetyCommand::print);
    }

    private static Object run(AdminRequest.Call call) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + call.invocation().getDuration(WAIT).toNanos();
        Object cluster = call.client().get("/cluster");
        var answers = new TreeMap<String, Map<String, @Nullable Object>>();
        var open = new TreeSet<>(select(call, cluster));
        for (Object node : JsonValues.asArray(JsonValues.get(cluster, "decommissioned"))) {
            if (open.remove(Values.text(node))) {
                answers.put(Values.text(node), answer(Values.text(node), true, List.of()));
            }
        }
        while (true) {
            for (String node : open) {
                answers.put(node, ask(call, node, Values.text(answers.get(node), "question")));
            }
            open.removeIf(node -> isSafe(answers.get(node)));
            if (open.isEmpty() || System.nanoTime() - deadline >= 0) {
                break;
            }
            Thread.sleep(RETRY_INTERVAL);
        }
        if (!open.isEmpty()) {
            call.invocation().setExitCode(ExitCode.FAILURE.value());
        }
        answers.values().forEach(answer -> answer.remove("question"));
        return List.copyOf(answers.values());
    }

    private static List<String> select(AdminRequest.Call call, @Nullable Object cluster)
            throws IOException {
        var members = new ArrayList<>(List.of(Values.text(cluster, "nodename")));
        for (Object link : JsonValues.asArray(call.client().get("/cluster/connections"))) {
            members.add(Values.text(link, "node"));
        }
        String node = call.invocation().find(NODE).orElse(null);
        if (node != null
                && !members.contains(node)
                && !JsonValues.asArray(JsonValues.get(cluster, "decommissioned")).contains(node)) {
            throw CommandException.failure(
                    "node " + node + " is not one of the members " + String.join(", ", members));
        }
        return node == null ? members : List.of(node);
    }

    /** Repeats the question, if there is one, so that data from after it is not waited for. */
    private static Map<String, @Nullable Object> ask(
            AdminRequest.Call call, String node, String question) throws IOException {
        String path = call.path() + "?node=" + PercentEncoding.encode(node);
        Map<String, @Nullable Object> answer;
        try {
            answer =
                    JsonValues.toMap(
                            call.client()
                                    .get(
                                            question.isEmpty()
                                                    ? path
                                                    : path + "&question=" + question));
        } catch (CommandException e) {
            if (e.exitCode() == ExitCode.DENIED) {
                throw e;
            }
            return answer(node, false, List.of("unknown: " + e.getMessage()));
        }
        answer.put("node", node);
        return answer;
    }

    private static Map<String, @Nullable Object> answer(
            String node, boolean isSafe, List<String> missing) {
        return JsonValues.toMap(Map.of("node", node, "safe", isSafe, "missing", missing));
    }

    private static boolean isSafe(@Nullable Object answer) {
        return Boolean.TRUE.equals(JsonValues.get(answer, "safe"));
    }

    private static void print(Invocation invocation, @Nullable Object answers) {
        for (Object answer : JsonValues.asArray(answers)) {
            String verdict = isSafe(answer) ? ": safe" : ": not safe:";
            invocation.terminal().println(Values.text(answer, "node") + verdict);
            for (Object missing : JsonValues.asArray(JsonValues.get(answer, "missing"))) {
                invocation.terminal().println("  " + missing);
            }
        }
    }
}
