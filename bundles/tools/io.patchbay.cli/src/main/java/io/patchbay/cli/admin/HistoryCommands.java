package io.patchbay.cli.admin;

import static io.patchbay.cli.admin.AdminRequest.delete;
import static io.patchbay.cli.admin.AdminRequest.get;
import static io.patchbay.cli.admin.AdminRequest.group;

import io.patchbay.cli.command.Command;

/** The commands for the event history and its durable subscriptions. */
public final class HistoryCommands {
    private static final String SUBSCRIPTIONS = "/realms/{realm}/durable_subscriptions";

    private HistoryCommands() {}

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
