package io.patchbay.cli.admin;

import static io.patchbay.cli.admin.AdminRequest.delete;
import static io.patchbay.cli.admin.AdminRequest.get;
import static io.patchbay.cli.admin.AdminRequest.group;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Table;
import io.patchbay.cli.command.Terminal;
import io.patchbay.json.JsonValues;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The commands for the event history, its durable subscriptions and rooms. */
public final class HistoryCommands {
    private static final String SUBSCRIPTIONS = "/realms/{realm}/durable_subscriptions";

    private static final String ROOM = "/realms/{realm}/rooms/{topic}";

    private HistoryCommands() {}

    public static Command room() {
        return group(
                "room",
                "Inspect the members and events of topics, and clear them.",
                get("list", "/realms/{realm}/rooms", "List the topics that have members.")
                        .example("--realm shop --watch")
                        .query("search", SecurityCommands.SEARCH)
                        .pagedBy("topic")
                        .columns("topic", "members"),
                get("show", ROOM, "Print the members of a topic and its last ten events.")
                        .example("orders.acme --realm shop")
                        .exchange(HistoryCommands::fetchRoom)
                        .renderer(HistoryCommands::printRoom),
                delete(
                                "clear",
                                ROOM + "/events",
                                "Make the events of a topic unreadable on all nodes.")
                        .example("orders.acme --realm shop")
                        .confirm("Clear all recorded and retained events of {topic}?")
                        .done("Cleared the events of {topic}."));
    }

    private static Object fetchRoom(AdminRequest.Call call) throws IOException {
        Map<String, @Nullable Object> room = new LinkedHashMap<>();
        var members =
                new AdminRequest.Call(
                        call.invocation(), call.client(), call.path() + "/members", null);
        room.put("members", AdminRequest.fetchPages(members, "authid", 0));
        try {
            room.putAll(JsonValues.toMap(call.client().get(call.path() + "/events")));
        } catch (CommandException e) {
            // The administrator of a tenant sees only the members.
            if (e.exitCode() != ExitCode.DENIED) {
                throw e;
            }
            call.invocation().terminal().info("The events are omitted: " + e.getMessage());
        }
        return room;
    }

    private static void printRoom(Invocation invocation, @Nullable Object room) {
        Terminal terminal = invocation.terminal();
        terminal.println("Members:");
        Table.of("authid", "entered=time", "data")
                .print(invocation, JsonValues.asArray(JsonValues.get(room, "members")));
        if (!(JsonValues.get(room, "is_recorded") instanceof Boolean isRecorded)) {
            return;
        }
        if (!isRecorded) {
            terminal.println("\nNo history rule records this topic.");
            return;
        }
        boolean isTruncated = Boolean.TRUE.equals(JsonValues.get(room, "truncated"));
        terminal.println(
                isTruncated ? "\nEvents (older ones may have been evicted or lost):" : "\nEvents:");
        Table.of("time=timestamp", "args", "kwargs")
                .print(invocation, JsonValues.asArray(JsonValues.get(room, "events")));
    }

    public static Command history() {
        return group(
                "history",
                "Inspect the event history, and manage durable subscriptions.",
                get("list", "/realms/{realm}/history", "List the history rules and their usage.")
                        .onNode()
                        .details("The rules are the realm's setting 'history'.")
                        .example("--realm shop")
                        .columns(
                                "uri",
                                "match",
                                "events",
                                "events_max",
                                "bytes",
                                "bytes_max",
                                "age_max_s",
                                "oldest",
                                "durable=is_durable",
                                "error"),
                delete(
                                "purge",
                                "/realms/{realm}/history/{uri}",
                                "Delete the events of a history rule in the cluster.")
                        .example("com.example. --realm shop")
                        .query("match", SecurityCommands.MATCH)
                        .confirm("Delete all recorded events of {uri}?")
                        .done("Purged the history of {uri}."),
                get("subscriptions", SUBSCRIPTIONS, "List the durable subscriptions and their lag.")
                        .details(
                                "The lag is the number of unacknowledged events of the rule, and the age of the oldest.")
                        .example("--realm shop --watch")
                        .query("search", SecurityCommands.SEARCH)
                        .pagedBy("id")
                        .columns(
                                "id",
                                "name",
                                "authid",
                                "topic",
                                "match",
                                "lag_events",
                                "lag_ms",
                                "gap=has_gap",
                                "last_used"),
                delete(
                                "unsubscribe",
                                SUBSCRIPTIONS + "/{subscription}",
                                "Delete a durable subscription.")
                        .example("5f0c1e6a9b7d4c32a1e8f4b6d2c09a73 --realm shop")
                        .confirm("Delete durable subscription {subscription} and its position?")
                        .done("Deleted durable subscription {subscription}."));
    }
}
