package io.patchbay.cli.admin;

import static io.patchbay.cli.admin.AdminRequest.delete;
import static io.patchbay.cli.admin.AdminRequest.get;
import static io.patchbay.cli.admin.AdminRequest.group;
import static io.patchbay.cli.admin.AdminRequest.post;
import static io.patchbay.cli.admin.AdminRequest.put;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Table;
import io.patchbay.cli.command.Values;
import io.patchbay.json.JsonValues;
import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The commands for the cluster, backups, bundles, features and log levels. */
public final class NodeCommands {
    private static final Duration BACKUP_POLL_INTERVAL = Duration.ofMillis(100);
    private static final String BUNDLE = "/bundles/{bundle}";
    private static final String DEPLOYMENT_NOTE =
            "Requires api.enabled = true in etc/io.patchbay.deployer.cfg; see docs/guides/plugins.md.";

    private static final Option JAR = Option.parameter("JAR", "Bundle file.");
    private static final Option ALL_BUNDLES =
            Option.flag("--all", "Also list the bundles of the platform.");

    private NodeCommands() {}

    public static Command cluster() {
        var force = Option.flag("--force", "Proceed even if this node does not reach a majority.");
        return group(
                "cluster",
                "Inspect and change the cluster, and create its certificates.",
                get(
                                "status",
                                "/cluster/connections",
                                "List the nodes and whether this node can reach them.")
                        .example("--watch")
                        .exchange(NodeCommands::nodes)
                        .columns("node", "state", "address", "via"),
                SafetyCommand.request(),
                DecommissionCommand.request(),
                delete(
                                "forget",
                                "/cluster/members/{member}",
                                "Remove a dead node that will not return.")
                        .example("n3")
                        .query("force", force)
                        .confirm(
                                "Remove node {member} permanently, and give up the data that is only on its disk?")
                        .done("Removed node {member}."),
                get("problems", "/problems", "List the problems of all nodes.")
                        .onAllNodes()
                        .exchange(call -> Nodes.rows(call, call.send("GET")))
                        .columns("node", "severity", "kind", "subject", "since", "message", "fix"),
                get("conflicts", "/cluster/conflicts", "List the records with concurrent versions.")
                        .onNode()
                        .columns("map", "key", "versions"));
    }

    private static Object nodes(AdminRequest.Call call) throws IOException {
        Object self = call.client().get("/cluster");
        var nodes = new ArrayList<Object>();
        String name = Values.text(self, "nodename");
        String address = Values.text(self, "address");
        nodes.add(
                new TreeMap<>(
                        Map.of("node", name, "state", stateOf(self, "self"), "address", address)));
        for (Object link : JsonValues.asArray(call.send("GET"))) {
            Map<String, @Nullable Object> node = JsonValues.toMap(link);
            String absence = Boolean.TRUE.equals(node.get("left")) ? "left" : "unreachable";
            node.put(
                    "state",
                    Boolean.TRUE.equals(node.get("connected")) ? stateOf(node, "up") : absence);
            nodes.add(node);
        }
        nodes.sort(Comparator.comparing(node -> Values.text(node, "node")));
        return nodes;
    }

    private static String stateOf(@Nullable Object node, String usual) {
        return Boolean.TRUE.equals(JsonValues.get(node, "leaving")) ? "leaving" : usual;
    }

    public static Command backup() {
        Option file =
                Option.parameter("FILE", "Backup file, relative to the router's backup directory.");
        return group(
                "backup",
                "Back up and restore the store of a running router.",
                post(
                                "create",
                                "/services/create_backup",
                                "Create a backup and wait until it is complete.")
                        .onNode()
                        .field(
                                "path",
                                Option.of(
                                        "--directory",
                                        "DIR",
                                        "Subdirectory of the router's backup directory."))
                        .exchange(NodeCommands::awaitBackupJob)
                        .done("{filename}"),
                post(
                                "restore",
                                "/services/restore_backup",
                                "Restore a backup and wait until it is applied.")
                        .onNode()
                        .example("patchbay_backup.1767225600000.bak")
                        .field("filename", file)
                        .confirm("Replace the stored records with those of the backup?")
                        .exchange(NodeCommands::awaitBackupJob)
                        .done("Restored {filename}."),
                get(
                                "status",
                                "/services/backup_status",
                                "Print the running job, or the metadata of a backup.")
                        .onNode()
                        .query("filename", file.optional()));
    }

    private static @Nullable Object awaitBackupJob(AdminRequest.Call call)
            throws IOException, InterruptedException {
        String file = Values.text(call.send("POST"), "filename");
        String path =
                "/services/backup_status?filename="
                        + PercentEncoding.encode(file)
                        + call.invocation()
                                .find(Nodes.ONE)
                                .map(node -> "&node=" + PercentEncoding.encode(node))
                                .orElse("");
        while (true) {
            Object job = call.client().get(path);
            String status = Values.text(job, "status");
            if (status.endsWith("_failed")) {
                throw CommandException.failure(
                        status.replace('_', ' ') + ": " + Values.text(job, "message"));
            } else if (!status.endsWith("_in_progress")) {
                return job;
            }
            Thread.sleep(BACKUP_POLL_INTERVAL);
        }
    }

    public static Command bundle() {
        Table states = Table.of("name", "version", "state", "location", "reason");
        AdminRequest.Renderer renderer =
                (invocation, result) -> states.print(invocation, JsonValues.asArray(result));
        return group(
                "bundle",
                "Inspect and deploy bundles.",
                get(
                                "list",
                                "/bundles",
                                "List the plug-ins in deploy/, and other bundles that have a problem.")
                        .example("")
                        .example("--all")
                        .onAllNodes()
                        .options(ALL_BUNDLES)
                        .exchange(NodeCommands::bundles)
                        .columns("name", "version", "state", "location", "node", "reason"),
                get("get", BUNDLE, "Print the versions and components of a bundle.")
                        .onAllNodes()
                        .example("io.patchbay.core"),
                post("install", "/bundles", "Install or update a bundle.")
                        .example("target/my-broker.jar")
                        .details(DEPLOYMENT_NOTE)
                        .uploads(JAR)
                        .rollsOut(Rollout.Kind.INSTALL)
                        .renderer(renderer),
                post("rollback", BUNDLE + "/rollback", "Restore the previous version of a bundle.")
                        .rollsOut(Rollout.Kind.ROLLBACK)
                        .example("com.example.mybroker")
                        .details(DEPLOYMENT_NOTE)
                        .renderer(renderer),
                delete("delete", BUNDLE, "Delete the deployed jars of a bundle.")
                        .rollsOut(Rollout.Kind.DELETE)
                        .example("com.example.mybroker")
                        .details(DEPLOYMENT_NOTE)
                        .confirm("Remove bundle {bundle}?")
                        .done("Removed bundle {bundle}."),
                get("diff", "/cluster/bundles", "List the bundles that differ between the nodes.")
                        .details("Fails if there are any, or if a node is unreachable.")
                        .exchange(NodeCommands::differences)
                        .columns("name", "nodes"));
    }

    private static Object bundles(AdminRequest.Call call) throws IOException {
        boolean showsAll = call.invocation().has(ALL_BUNDLES);
        List<?> shown =
                Nodes.grouped(call, "name", "version", "sha256", "state", "location", "reason")
                        .stream()
                        .filter(bundle -> showsAll || isDeployed(bundle) || hasProblem(bundle))
                        .toList();
        if (shown.isEmpty() && call.invocation().terminal().isInteractive()) {
            call.invocation()
                    .terminal()
                    .info("There are no plug-ins in deploy/. --all lists the platform's bundles.");
        }
        return shown;
    }

    private static boolean isDeployed(Object bundle) {
        return Values.text(bundle, "location").startsWith("deploy/");
    }

    private static boolean hasProblem(Object bundle) {
        return !Values.text(bundle, "state").matches("active|superseded");
    }

    private static @Nullable Object differences(AdminRequest.Call call) throws IOException {
        Object comparison = call.send("GET");
        String unanswered = Values.text(comparison, "unanswered_nodes");
        if (!unanswered.isEmpty()) {
            call.invocation().reportUnanswered(unanswered);
        }
        Object differences = JsonValues.get(comparison, "differences");
        if (!JsonValues.asArray(differences).isEmpty()) {
            call.invocation().setExitCode(ExitCode.FAILURE.value());
        }
        return differences;
    }

    public static Command feature() {
        return group(
                "feature",
                "Install and uninstall features.",
                get("list", "/features", "List the features.")
                        .onAllNodes()
                        .exchange(call -> Nodes.grouped(call, "name", "installed"))
                        .columns("name", "installed", "node", "description"),
                put("install", "/features/{feature}", "Install a feature and its dependencies.")
                        .rollsOut(Rollout.Kind.FEATURE)
                        .example("mqtt")
                        .renderer(featureChanges("installed")),
                delete(
                                "uninstall",
                                "/features/{feature}",
                                "Uninstall a feature and its dependents.")
                        .rollsOut(Rollout.Kind.FEATURE)
                        .example("mqtt")
                        .query(
                                "force",
                                Option.flag(
                                        "--force",
                                        "Proceed even if administrators may be locked out."))
                        .confirm("Uninstall feature {feature}?")
                        .renderer(featureChanges("uninstalled")));
    }

    private static AdminRequest.Renderer featureChanges(String verb) {
        return (invocation, result) -> {
            String names = Values.text(result, verb);
            String message =
                    names.isEmpty()
                            ? "The feature is already " + verb + "."
                            : "Features " + verb + ": " + names;
            invocation.terminal().println(message);
        };
    }

    public static Command log() {
        return group(
                "log",
                "Change the log levels of a node until it stops.",
                get("list", "/log_levels", "List the loggers that have a level.")
                        .onNode()
                        .columns("logger", "level"),
                put(
                                "set",
                                "/log_levels/{logger}",
                                "Set the level of a logger; ROOT is the root logger.")
                        .onNode()
                        .example("io.patchbay.bridge DEBUG")
                        .field(
                                "level",
                                Option.parameter(
                                        "LEVEL", "TRACE, DEBUG, INFO, WARN, ERROR or OFF."))
                        .done("Set logger {logger} to {level}."),
                delete("reset", "/log_levels/{logger}", "Restore the configured level of a logger.")
                        .onNode()
                        .example("io.patchbay.bridge")
                        .done("Reset logger {logger}."));
    }

    public static Command detached() {
        return group(
                "detached",
                "Manage the logs and queues whose rule, mapping or realm is missing.",
                get("list", "/detached_data", "List the detached data of all nodes.")
                        .example("--watch")
                        .onAllNodes()
                        .columns(
                                "id",
                                "node",
                                "kinds",
                                "realm",
                                "owner",
                                "bytes",
                                "deadline",
                                "purged=is_purged"),
                delete(
                                "purge",
                                "/detached_data/{id}",
                                "Delete detached data on all nodes, unless one uses it.")
                        .example("bridge.orders@dbbf3d86")
                        .confirm("Delete {id} on all nodes?")
                        .done("Purged {id}."));
    }
}
