package io.patchbay.cli.admin;

import static io.patchbay.cli.admin.AdminRequest.delete;
import static io.patchbay.cli.admin.AdminRequest.get;
import static io.patchbay.cli.admin.AdminRequest.group;
import static io.patchbay.cli.admin.AdminRequest.post;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Values;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The commands for interface documents and the contracts that they declare. */
public final class ContractCommands {
    private static final String CONTRACTS = "/realms/{realm}/contracts";
    private static final String DOCUMENT = "/interfaces/{document}";

    private static final Option FILE =
            Option.parameter("FILE", "Interface document in JSON; - for standard input.");
    private static final Option VALIDATION =
            Option.of(
                    "--validation",
                    "MODE",
                    "off, report or enforce, in place of the document's default mode.");

    private ContractCommands() {}

    public static Command contract() {
        return group(
                "contract",
                "Manage the contracts of procedures, topics and errors.",
                post("load", "/interfaces", "Load or replace an interface document.")
                        .example("todo.json --validation enforce")
                        .options(FILE, VALIDATION)
                        .exchange(ContractCommands::load)
                        .done("Loaded document {id}; its default validation is {validation}."),
                get("list", CONTRACTS, "List the contracts, with their violations.")
                        .onAllNodes()
                        .details("With --json, the list includes the descriptions and schemas.")
                        .example("--realm todo")
                        .query("search", SecurityCommands.SEARCH)
                        .columns(
                                "kind",
                                "uri",
                                "match=match_policy",
                                "document=source",
                                "validation",
                                "violations",
                                "by_node=violations_by_node",
                                "last_violation=last_violation.message"),
                get("documents", "/interfaces", "List the interface documents of all realms.")
                        .columns("id", "version", "validation", "description"),
                get("get", DOCUMENT, "Print an interface document.").example("com.example.todo"),
                delete("delete", DOCUMENT, "Delete an interface document and its contracts.")
                        .example("com.example.todo")
                        .confirm("Delete document {document} and its contracts?")
                        .done("Deleted document {document}."),
                get("asyncapi", CONTRACTS + "/asyncapi", "Print the contracts as AsyncAPI 3.0.")
                        .example("--realm todo"),
                get("schema", CONTRACTS + "/schema", "Print the contracts as one JSON Schema.")
                        .details(
                                "Pipe it to a generator such as json2ts to get types for a client.")
                        .example("--realm todo"));
    }

    /** Sends the file, and returns what the message reports. */
    private static Object load(AdminRequest.Call call) throws IOException {
        Invocation invocation = call.invocation();
        String file = invocation.get(FILE);
        Map<String, @Nullable Object> document =
                new LinkedHashMap<>(Values.parseObject(file, invocation.terminal().read(file)));
        invocation.find(VALIDATION).ifPresent(mode -> document.put("validation", mode));
        call.client().send("POST", call.path(), document);
        String mode = document.get("validation") instanceof String given ? given : "off";
        return Map.of("id", String.valueOf(document.get("id")), "validation", mode);
    }
}
