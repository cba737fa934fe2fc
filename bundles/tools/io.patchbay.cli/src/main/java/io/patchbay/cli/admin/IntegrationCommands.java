package io.patchbay.cli.admin;

import static io.patchbay.cli.admin.AdminRequest.delete;
import static io.patchbay.cli.admin.AdminRequest.get;
import static io.patchbay.cli.admin.AdminRequest.group;
import static io.patchbay.cli.admin.AdminRequest.post;
import static io.patchbay.cli.admin.AdminRequest.put;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.Connection;
import io.patchbay.json.JsonValues;
import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The commands for gateway APIs and bridges. */
public final class IntegrationCommands {
    private static final String API = "/api_specs/{api}";
    private static final String MAPPING = "/bridges/{mapping}";
    private static final String LINK = "/bridge_links/{link}";

    private static final Option SPECIFICATION =
            Option.parameter(
                    "FILE",
                    "API specification or OpenAPI document in JSON or YAML; - for standard input.");
    private static final Option TOPIC =
            Option.of(
                    "--topic", "TOPIC", "WAMP topic or pattern whose events are sent to the link.");
    private static final Option DEAD_LETTER =
            Option.of("--id", "ID", "ID of one dead letter. Default: all.");

    private IntegrationCommands() {}

    public static Command api() {
        return group(
                "api",
                "Manage the REST APIs of the gateway.",
                post("list", "/services/call", "List the APIs.")
                        .options(Nodes.ONE)
                        .exchange(IntegrationCommands::listApis)
                        .columns(
                                "id",
                                "realm=realm_uri",
                                "host",
                                "revision",
                                "active",
                                "author",
                                "error"),
                post(
                                "upstreams",
                                "/services/call",
                                "List the upstream servers of the APIs, with the outcome of their latest request.")
                        .options(Nodes.ONE)
                        .exchange(IntegrationCommands::listUpstreams)
                        .columns("api", "url", "state", "error"),
                post("load", "/services/load_api_spec?details=true", "Load or replace an API.")
                        .example("shop.json")
                        .options(SPECIFICATION)
                        .exchange(IntegrationCommands::sendSpecification)
                        .done("Loaded revision {revision} of API {id}."),
                post(
                                "validate",
                                "/services/validate_api_spec",
                                "Validate an API without loading it.")
                        .example("shop.json")
                        .options(SPECIFICATION)
                        .exchange(IntegrationCommands::sendSpecification)
                        .done("API {id} is valid."),
                get("get", API, "Print the specification of an API.").example("com.example.shop"),
                get("openapi", API + "/openapi", "Print an API as an OpenAPI document.")
                        .example("com.example.shop"),
                get("history", API + "/history", "List the revisions of an API.")
                        .example("com.example.shop")
                        .columns("revision", "time=ts", "author"),
                put("rollback", API + "/revision/{revision}", "Load an earlier revision again.")
                        .example("com.example.shop 3")
                        .done("Loaded revision {revision} of API {api} again."),
                delete("delete", API, "Delete an API.")
                        .example("com.example.shop")
                        .exchange(IntegrationCommands::deleteApi)
                        .confirm("Delete API {api}?")
                        .done("Deleted API {api}."));
    }

    private static @Nullable Object listApis(AdminRequest.Call call) throws IOException {
        return call.client()
                .callOn(call.invocation().find(Nodes.ONE), "bondy.http_gateway.api.status");
    }

    private static Object listUpstreams(AdminRequest.Call call) throws IOException {
        var rows = new ArrayList<Object>();
        for (Object api : JsonValues.asArray(listApis(call))) {
            for (Object server : JsonValues.asArray(JsonValues.get(api, "upstreams"))) {
                var row = new LinkedHashMap<Object, @Nullable Object>(JsonValues.asObject(server));
                row.put("api", JsonValues.get(api, "id"));
                rows.add(row);
            }
        }
        return rows;
    }

    /** Looks the API up first, because the router does not report the deletion of an unknown ID. */
    private static @Nullable Object deleteApi(AdminRequest.Call call) throws IOException {
        call.client().send("GET", call.path() + "/info", null);
        return call.send("DELETE");
    }

    /** Sends the file, and prints the router's warnings about it to standard error. */
    private static @Nullable Object sendSpecification(AdminRequest.Call call) throws IOException {
        Terminal terminal = call.invocation().terminal();
        String file = call.invocation().get(SPECIFICATION);
        byte[] content = terminal.read(file);
        String text = new String(content, StandardCharsets.UTF_8);
        Object body =
                text.isBlank() || text.stripLeading().startsWith("{")
                        ? Values.parseObject(file, content)
                        : new AdminClient.Yaml(text);
        Object result = call.client().send("POST", call.path(), body);
        for (Object warning : JsonValues.asArray(JsonValues.get(result, "warnings"))) {
            terminal.info("Warning: " + warning);
        }
        return result;
    }

    public static Command bridge() {
        return group(
                        "bridge",
                        "Manage bridges to brokers and webhooks.",
                        post(
                                        "list",
                                        "/services/call",
                                        "List the mappings with their state and counters, in total and by node.")
                                .options(Nodes.ALL)
                                .example("--watch")
                                .exchange(
                                        call ->
                                                Nodes.withBreakdown(
                                                        call,
                                                        call.client()
                                                                .callOn(
                                                                        call.invocation()
                                                                                .find(Nodes.ALL),
                                                                        "bondy.bridge.status")))
                                .columns(
                                        "name",
                                        "link",
                                        "state",
                                        "delivered",
                                        "queued",
                                        "lag",
                                        "dead_letters",
                                        "node",
                                        "error"),
                        post("add", "/bridges", "Add a mapping between a realm and a link.")
                                .example(
                                        "orders --link erp --topic com.example.order. --match prefix --to orders")
                                .example(
                                        "sensors --link mqtt --from 'sensors/#' --set from.encoding=json")
                                .details(
                                        "Create the link first with 'patchbay bridge link add'. See docs/reference/bridges.md for all fields.")
                                .namedBy("name", "NAME", "Name of the mapping")
                                .field("link", Option.of("--link", "LINK", "Name of the link."))
                                .field("match.topic", TOPIC)
                                .field("match.options.match", SecurityCommands.MATCH)
                                .field(
                                        "from.topics",
                                        Option.of(
                                                "--from",
                                                "TOPIC",
                                                "Broker topic whose records are published in the realm."))
                                .field(
                                        "action.topic",
                                        Option.of(
                                                "--to",
                                                "TOPIC",
                                                "Destination topic. Default: derived from the original topic."))
                                .inRealm()
                                .document()
                                .body(IntegrationCommands::completeMapping)
                                .exchange(IntegrationCommands::addMapping)
                                .done("Added mapping {name}."),
                        get("get", MAPPING, "Print a mapping.").example("orders"),
                        get(
                                        "status",
                                        MAPPING + "/status",
                                        "Print the state and all counters of a mapping.")
                                .onAllNodes()
                                .example("orders"),
                        put(
                                        "update",
                                        MAPPING,
                                        "Change fields of a mapping, or replace it with --file.")
                                .example("orders --set retry.timeout=10m")
                                .editsCurrentDocument()
                                .done("Updated mapping {mapping}."),
                        put("pause", MAPPING + "/paused", "Pause a mapping; its events are queued.")
                                .example("orders")
                                .done("Paused mapping {mapping}."),
                        delete("resume", MAPPING + "/paused", "Resume a mapping.")
                                .example("orders")
                                .done("Resumed mapping {mapping}."),
                        post("restart", MAPPING + "/restart", "Restart a mapping.")
                                .onAllNodes()
                                .example("orders")
                                .done("Restarted mapping {mapping}."),
                        post(
                                        "skip",
                                        MAPPING + "/skip",
                                        "Make dead letters of the records that are being retried.")
                                .onAllNodes()
                                .example("orders")
                                .done("Records skipped and stored as dead letters: {result}"),
                        delete("delete", MAPPING, "Delete a mapping.")
                                .example("orders")
                                .confirm("Delete mapping {mapping}?")
                                .done("Deleted mapping {mapping}."))
                .subcommands(List.of(links(), deadLetters()));
    }

    public static Command relay() {
        return group(
                "relay",
                "Inspect the relays to other routers.",
                post("list", "/services/call", "List the relays with their node and state.")
                        .options(Nodes.ALL)
                        .exchange(IntegrationCommands::relays)
                        .columns(
                                "name",
                                "endpoint",
                                "status",
                                "node",
                                "realms=realms.uri",
                                "realms.state",
                                "realms.error"));
    }

    private static Object relays(AdminRequest.Call call) throws IOException {
        Object byName =
                call.client()
                        .callOn(call.invocation().find(Nodes.ALL), "bondy.router.bridge.status");
        return JsonValues.toMap(byName).values().stream().toList();
    }

    /** Adds the realm and the action that the options imply. */
    private static void completeMapping(
            Invocation invocation, Connection connection, Map<String, @Nullable Object> mapping) {
        boolean isInbound = mapping.containsKey("from");
        if (!isInbound && !mapping.containsKey("match")) {
            throw CommandException.usage("one of --topic, --from and --file is required");
        }
        String realm = isInbound ? "action.realm" : "match.realm";
        if (invocation.has(Connection.REALM) || JsonValues.get(mapping, realm) == null) {
            Values.put(mapping, realm, connection.realm());
        }
        if (isInbound && JsonValues.get(mapping, "action.type") == null) {
            Values.put(mapping, "action.type", "wamp_publish");
        }
        mapping.putIfAbsent("action", Map.of());
    }

    /**
     * Fails if the link does not exist. The router would accept the mapping and wait for the link.
     */
    private static @Nullable Object addMapping(AdminRequest.Call call) throws IOException {
        if (JsonValues.get(call.body(), "link") instanceof String link) {
            try {
                call.client().get("/bridge_links/" + PercentEncoding.encode(link));
            } catch (CommandException e) {
                if (e.exitCode() == ExitCode.NOT_FOUND) {
                    throw new CommandException(
                            e.exitCode(),
                            e.getMessage(),
                            "Create it with 'patchbay bridge link add'.");
                }
            }
        }
        return call.send("POST");
    }

    /** Adds a link, and points out if its connector is a feature that is not installed. */
    private static @Nullable Object addLink(AdminRequest.Call call) throws IOException {
        Object link = call.send("POST");
        String connector = Values.text(link, "connector");
        try {
            for (Object feature : JsonValues.asArray(call.client().get("/features"))) {
                if (connector.equals(JsonValues.get(feature, "name"))
                        && Boolean.FALSE.equals(JsonValues.get(feature, "installed"))
                        && !isDeployed(call, feature)) {
                    String advice = "The connector is missing; run 'patchbay feature install %s'.";
                    call.invocation()
                            .terminal()
                            .info(call.invocation().advise(advice.formatted(connector)));
                }
            }
        } catch (CommandException e) {
            // The link is saved; this user may not list features.
        }
        return link;
    }

    private static boolean isDeployed(AdminRequest.Call call, Object feature) throws IOException {
        List<?> bundles = JsonValues.asArray(JsonValues.get(feature, "bundles"));
        return JsonValues.asArray(call.client().get("/bundles")).stream()
                .anyMatch(bundle -> bundles.contains(JsonValues.get(bundle, "name")));
    }

    private static Command links() {
        return group(
                "link",
                "Manage the connections to brokers and webhooks.",
                get("list", "/bridge_links", "List the links.")
                        .onAllNodes()
                        .exchange(call -> Nodes.grouped(call, "name", "connector", "error"))
                        .columns("name", "connector", "node", "error"),
                withLink(post("add", "/bridge_links", "Add a link."))
                        .example("erp --connector http --set url=http://127.0.0.1:8099/hooks")
                        .example("mqtt --connector mqtt --set endpoint=localhost:1883")
                        .exchange(IntegrationCommands::addLink)
                        .renderer(IntegrationCommands::printLink),
                withLink(
                                post(
                                        "test",
                                        "/services/test_bridge_link",
                                        "Connect with a link without storing it, or with a stored link."))
                        .example("erp --connector http --set url=https://erp.example.com/hooks")
                        .example("erp")
                        .onNode()
                        .done("Link {name} can connect: {result}."),
                get("get", LINK, "Print a link without its secrets.").onNode().example("erp"),
                put("update", LINK, "Change fields of a link, or replace it with --file.")
                        .example("erp --set timeout=30s")
                        .editsCurrentDocument()
                        .renderer(IntegrationCommands::printLink),
                delete("delete", LINK, "Delete a link.")
                        .example("erp")
                        .confirm("Delete link {link}?")
                        .done("Deleted link {link}."));
    }

    private static AdminRequest withLink(AdminRequest request) {
        return request.details(
                        "Pass secrets with --file, or as references such as --set 'password=$[secret:NAME]'.")
                .namedBy("name", "NAME", "Name of the link")
                .field(
                        "connector",
                        Option.of(
                                "--connector",
                                "NAME",
                                "Connector: http, or mqtt or kafka after 'patchbay feature install'."))
                .document();
    }

    private static void printLink(Invocation invocation, @Nullable Object link) {
        String error = Values.text(link, "error");
        String message =
                "Saved link "
                        + Values.text(link, "name")
                        + (error.isEmpty() ? "." : ", but it cannot be used yet: " + error);
        invocation.terminal().println(message);
    }

    private static Command deadLetters() {
        String path = MAPPING + "/dead_letters";
        return group(
                "dead-letter",
                "Inspect, replay and purge the dead letters of all nodes.",
                get("list", path, "List the dead letters of a mapping.")
                        .onAllNodes()
                        .example("orders")
                        .pagedBy("id")
                        .columns("id", "time", "cause", "content"),
                post("replay", path, "Send dead letters again.")
                        .onAllNodes()
                        .example("orders --id n1:1")
                        .query("ids", DEAD_LETTER)
                        .done(
                                "Dead letters replayed: {result}. Any that fail again return to the list."),
                delete("purge", path, "Delete dead letters.")
                        .onAllNodes()
                        .example("orders")
                        .query("ids", DEAD_LETTER)
                        .confirm("Delete dead letters of mapping {mapping}?")
                        .done("Dead letters purged: {result}"));
    }
}
