package io.patchbay.cli.admin;

import static io.patchbay.cli.admin.AdminRequest.delete;
import static io.patchbay.cli.admin.AdminRequest.get;
import static io.patchbay.cli.admin.AdminRequest.group;
import static io.patchbay.cli.admin.AdminRequest.post;
import static io.patchbay.cli.admin.AdminRequest.put;

import io.patchbay.api.permission.Action;
import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Table;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.Connection;
import io.patchbay.json.JsonValues;
import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The commands for realms, users, groups, grants, sources and sessions. */
public final class SecurityCommands {
    private static final String REALM = "/realms/{uri}";
    private static final String USERS = "/realms/{realm}/users";
    private static final String USER = USERS + "/{user}";
    private static final String GROUPS = "/realms/{realm}/groups";
    private static final String GRANTS = "/realms/{realm}/grants";
    private static final String SOURCES = "/realms/{realm}/sources";
    private static final String SESSIONS = "/realms/{realm}/sessions";

    private static final Option DESCRIPTION =
            Option.of("--description", "TEXT", "Description of the realm.");
    private static final Option AUTH_METHODS =
            Option.of("--auth-method", "METHOD", "Authentication method that the realm accepts.")
                    .repeatable();
    private static final Option GROUP =
            Option.of("-g --group", "GROUP", "Group to be a member of.").repeatable();
    private static final Option PUBLIC_KEY =
            Option.of("--public-key", "HEX", "Ed25519 public key for cryptosign.").repeatable();
    private static final Option NEW_PASSWORD_FILE =
            Option.of(
                    "--password-file",
                    "FILE",
                    "File with the new password; - for standard input. Default: a prompt.");
    private static final Option NO_PASSWORD =
            Option.flag("--no-password", "Create the user without a password.");
    static final Option SEARCH =
            Option.of("--search", "TEXT", "List only the entries that contain this text.");
    static final Option MATCH =
            Option.of(
                    "-m --match",
                    "POLICY",
                    "How the URI matches: exact, prefix or wildcard. Default: prefix if it ends with a dot, wildcard if it has an empty component, otherwise exact.");
    private static final Option ROLES =
            Option.parameter("ROLES", "Comma-separated users and groups, or all, or anonymous.");
    private static final Option PERMISSIONS =
            Option.parameter(
                    "PERMISSIONS",
                    "Comma-separated permissions, such as call, register, publish and subscribe. A prefix such as wamp. is optional.");
    private static final Option PERMISSION =
            Option.parameter(
                    "PERMISSION", "Permission, such as call. A prefix such as wamp. is optional.");
    private static final Option DENY =
            Option.flag(
                    "--deny",
                    "The grant denies the permissions; this overrides all grants that allow them.");
    private static final Table GRANT_TABLE =
            Table.of("roles", "effect", "permissions", "resource.match", "resource.uri");

    private SecurityCommands() {}

    public static Command realm() {
        return group(
                "realm",
                "Manage realms.",
                get("list", "/realms", "List the realms.")
                        .exchange(SecurityCommands::realms)
                        .columns(
                                "realm=uri",
                                "security=security_status",
                                "authmethods",
                                "description"),
                post("add", "/realms", "Add a realm.")
                        .example("com.example.shop --description 'Orders and prices'")
                        .namedBy("uri", "URI", "URI of the realm")
                        .field("description", DESCRIPTION)
                        .field("authmethods", AUTH_METHODS)
                        .document()
                        .done("Added realm {uri}.")
                        .nextSteps(
                                "A client needs a user, a source and a grant to use it:\n"
                                        + "  patchbay user add NAME --realm {uri}\n"
                                        + "  patchbay source add all --method wampcra --cidr 127.0.0.0/8 --realm {uri}\n"
                                        + "  patchbay grant add NAME call,register {uri}. --match prefix --realm {uri}"),
                get("get", REALM, "Print a realm.").example("realm1"),
                put("update", REALM, "Change settings of a realm.")
                        .example("realm1 --set allow_connections=false")
                        .field("description", DESCRIPTION)
                        .field("authmethods", AUTH_METHODS)
                        .document()
                        .keepsMembersOf("quotas")
                        .query("force", Option.flag("--force", "Allow a lower history limit."))
                        .done("Updated realm {uri}."),
                get(
                                "quotas",
                                REALM + "/quota_usage",
                                "Print the quotas of a realm and their usage on each node.")
                        .example("realm1")
                        .onAllNodes(),
                delete(
                                "delete",
                                REALM,
                                "Delete a realm and its records, and detach its event history.")
                        .example("com.example.shop --force")
                        .query(
                                "force",
                                Option.flag("--force", "Delete the realm even if it has users."))
                        .confirm("Delete realm {uri} and close its sessions?")
                        .done("Deleted realm {uri}."));
    }

    private static @Nullable Object realms(AdminRequest.Call call) throws IOException {
        Object realms = call.send("GET");
        return call.invocation().has(Option.JSON)
                ? realms
                : withDefault(realms, "authmethods", "(inherited or default)");
    }

    public static Command user() {
        return group(
                "user",
                "Manage the users of a realm.",
                get("list", USERS, "List the users.")
                        .example("--realm com.example.shop")
                        .query("search", SEARCH)
                        .pagedBy("username")
                        .columns(
                                "username",
                                "enabled",
                                "password=has_password",
                                "keys=has_authorized_keys",
                                "groups"),
                post("add", USERS, "Add a user.")
                        .example("alice --realm com.example.shop")
                        .example("billing --group services --password-file billing.secret")
                        .namedBy("username", "USER", "Name of the user")
                        .field("groups", GROUP)
                        .field("authorized_keys", PUBLIC_KEY)
                        .options(NEW_PASSWORD_FILE, NO_PASSWORD)
                        .document()
                        .body(SecurityCommands::addInitialPassword)
                        .done("Added user {username} to realm {realm}."),
                get("get", USER, "Print a user.").example("alice"),
                put("update", USER, "Replace fields of a user.")
                        .example("alice --set meta.floor=2")
                        .field("groups", GROUP)
                        .field("authorized_keys", PUBLIC_KEY)
                        .document()
                        .done("Updated user {user}."),
                post("password", USER + "/change_password", "Set the password of a user.")
                        .example("admin --realm master")
                        .options(NEW_PASSWORD_FILE)
                        .body(
                                (invocation, connection, body) ->
                                        body.put("password", newPassword(invocation)))
                        .done("Changed the password of user {user}."),
                put("enable", USER + "/enabled", "Allow a user to log in.")
                        .example("alice")
                        .done("Enabled user {user}."),
                delete(
                                "disable",
                                USER + "/enabled",
                                "Prevent a user from logging in, and close its sessions.")
                        .example("alice")
                        .done("Disabled user {user}."),
                put("add-group", USER + "/groups/{group}", "Add a user to a group.")
                        .example("alice staff")
                        .done("Added user {user} to group {group}."),
                delete("remove-group", USER + "/groups/{group}", "Remove a user from a group.")
                        .example("alice staff")
                        .done("Removed user {user} from group {group}."),
                delete("delete", USER, "Delete a user.")
                        .example("alice")
                        .confirm("Delete user {user} of realm {realm}?")
                        .done("Deleted user {user}."));
    }

    private static void addInitialPassword(
            Invocation invocation, Connection connection, Map<String, @Nullable Object> user)
            throws IOException {
        boolean hasCredentials =
                Stream.of("password", "authorized_keys", "sso_realm_uri")
                        .anyMatch(user::containsKey);
        if (invocation.has(NEW_PASSWORD_FILE) || !(hasCredentials || invocation.has(NO_PASSWORD))) {
            user.put("password", newPassword(invocation));
        }
    }

    private static String newPassword(Invocation invocation) throws IOException {
        Terminal terminal = invocation.terminal();
        if (invocation.has(NEW_PASSWORD_FILE)) {
            return terminal.readSecret(invocation.get(NEW_PASSWORD_FILE));
        }
        String password =
                terminal.promptSecret("New password")
                        .orElseThrow(
                                () ->
                                        CommandException.usage(
                                                "there is no terminal to prompt for a password; use --password-file FILE, or - for standard input"));
        if (!terminal.promptSecret("Repeat the password").equals(Optional.of(password))) {
            throw CommandException.failure("the passwords differ");
        }
        return password;
    }

    public static Command groups() {
        return group(
                "group",
                "Manage the groups of a realm.",
                get("list", GROUPS, "List the groups.").columns("name", "member_of=groups"),
                post("add", GROUPS, "Add a group.")
                        .example("ops --group staff")
                        .namedBy("name", "NAME", "Name of the group")
                        .field("groups", GROUP)
                        .document()
                        .done("Added group {name} to realm {realm}."),
                get("get", GROUPS + "/{group}", "Print a group.").example("ops"),
                put("update", GROUPS + "/{group}", "Replace fields of a group.")
                        .example("ops --group staff,oncall")
                        .field("groups", GROUP)
                        .document()
                        .done("Updated group {group}."),
                delete("delete", GROUPS + "/{group}", "Delete a group.")
                        .example("ops")
                        .confirm("Delete group {group} of realm {realm}?")
                        .done("Deleted group {group}."));
    }

    public static Command grant() {

        return group(
                "grant",
                "Manage permissions, and find out why an action is denied.",
                get("list", GRANTS, "List the grants.")
                        .columns(GRANT_TABLE.columns().toArray(String[]::new))
                        .exchange(call -> withDefault(call.send("GET"), "effect", "allow")),
                get(
                                "check",
                                "/realms/{realm}/permission_check",
                                "Explain whether a user may perform an action.")
                        .example("alice call com.example.refund --realm com.example.shop")
                        .details(
                                "Prints the decision and the grants that match, or the nearest one that does not. Exits with 0 if the action is allowed, and with 4 if it is denied.")
                        .query(
                                "authid",
                                Option.parameter("USER", "Name of the user, or anonymous."))
                        .options(PERMISSION)
                        .query("uri", Option.parameter("URI", "Procedure or topic."))
                        .query("match", MATCH)
                        .query(
                                "authrole",
                                Option.of(
                                        "--role",
                                        "GROUP",
                                        "Check a session that acts only in this role."))
                        .exchange(SecurityCommands::checkPermission)
                        .renderer(SecurityCommands::printDecision),
                withGrant(
                                post("add", GRANTS, "Grant permissions.")
                                        .example(
                                                "staff call,subscribe com.example. --match prefix"))
                        .example("alice call com.example.refund --deny")
                        .done("Added the grant to realm {realm}."),
                withGrant(
                                put(
                                                "revoke",
                                                GRANTS,
                                                "Revoke permissions that were granted with the same arguments.")
                                        .example("alice call com.example.refund --deny"))
                        .done("Revoked the grant in realm {realm}."));
    }

    private static AdminRequest withGrant(AdminRequest request) {
        return request.options(ROLES, PERMISSIONS)
                .field("uri", Option.parameter("URI", "Procedure, topic or pattern; '*' for all."))
                .field("match", MATCH)
                .options(DENY)
                .body(
                        (invocation, connection, body) -> {
                            body.put("roles", names(invocation.get(ROLES)));
                            body.put(
                                    "permissions",
                                    Stream.of(invocation.get(PERMISSIONS).split(","))
                                            .map(SecurityCommands::qualify)
                                            .toList());
                            body.put("effect", invocation.has(DENY) ? "deny" : "allow");
                        });
    }

    private static Object names(String list) {
        return list.equals("all") ? list : List.of(list.split(","));
    }

    private static String qualify(String permission) {
        return permission.contains(".")
                ? permission
                : Stream.of(Action.values())
                        .map(Action::permission)
                        .filter(name -> name.endsWith("." + permission))
                        .findAny()
                        .orElse("wamp." + permission);
    }

    /** Adds a member to the items of a list in which the API has omitted it. */
    private static List<Object> withDefault(@Nullable Object list, String key, String value) {
        var result = new ArrayList<Object>();
        for (Object item : JsonValues.asArray(list)) {
            Map<String, @Nullable Object> fields = JsonValues.toMap(item);
            fields.putIfAbsent(key, value);
            result.add(fields);
        }
        return result;
    }

    private static @Nullable Object checkPermission(AdminRequest.Call call) throws IOException {
        String permission = PercentEncoding.encode(qualify(call.invocation().get(PERMISSION)));
        Object decision = call.client().get(call.path() + "&permission=" + permission);
        call.invocation()
                .setExitCode((isAllowed(decision) ? ExitCode.SUCCESS : ExitCode.DENIED).value());
        return decision;
    }

    private static boolean isAllowed(@Nullable Object decision) {
        return Boolean.TRUE.equals(JsonValues.get(decision, "allowed"));
    }

    private static void printDecision(Invocation invocation, @Nullable Object decision) {
        Terminal terminal = invocation.terminal();
        terminal.println(
                (isAllowed(decision) ? "Allowed: " : "Denied: ")
                        + Values.text(decision, "message"));
        String roles = Values.text(decision, "roles");
        terminal.println("Roles: " + (roles.isEmpty() ? "(none)" : roles));
        List<Object> grants = withDefault(JsonValues.get(decision, "grants"), "effect", "allow");
        if (!grants.isEmpty()) {
            terminal.println("Matching grants:");
            GRANT_TABLE.print(invocation, grants);
        }
    }

    public static Command source() {
        Option users = Option.parameter("USERS", "Comma-separated users, or all, or anonymous.");
        Option cidr =
                Option.of("--cidr", "CIDR", "Range of client addresses, such as 10.0.0.0/8.")
                        .required();
        return group(
                "source",
                "Manage the addresses and methods with which users may log in.",
                get("list", SOURCES, "List the sources.").columns("username", "authmethod", "cidr"),
                post("add", SOURCES, "Allow logins with a method from a range of addresses.")
                        .example("all --method wampcra --cidr 10.0.0.0/8")
                        .options(users)
                        .field(
                                "authmethod",
                                Option.of(
                                                "--method",
                                                "METHOD",
                                                "Authentication method, such as wampcra, password, cryptosign or anonymous.")
                                        .required())
                        .field("cidr", cidr)
                        .body(
                                (invocation, connection, body) ->
                                        body.put("usernames", names(invocation.get(users))))
                        .done("Added the source to realm {realm}."),
                delete(
                                "delete",
                                USER + "/sources",
                                "Delete the sources of a user, all or anonymous for a range of addresses.")
                        .example("all --cidr 10.0.0.0/8")
                        .query("cidr", cidr)
                        .done("Deleted the sources of {user} in realm {realm}."));
    }

    public static Command session() {
        return group(
                "session",
                "Inspect and close sessions, and list their registrations and subscriptions.",
                get("list", SESSIONS, "List the sessions on all nodes.")
                        .example("--search alice")
                        .query("search", SEARCH)
                        .onAllNodes()
                        .pagedBy("session")
                        .columns(
                                "session",
                                "authid",
                                "authrole",
                                "authmethod",
                                "node",
                                "transport=transport.type",
                                "address=transport.peername",
                                "agent"),
                get(
                                "get",
                                SESSIONS + "/{session}",
                                "Print a session with its traffic, subscriptions and registrations.")
                        .example("81283746501")
                        .exchange(TrafficCommands::sessionWithTraffic),
                delete("kill", SESSIONS + "/{session}", "Close a session.")
                        .example("81283746501 --message maintenance")
                        .query("message", Option.of("--message", "TEXT", "Message for the client."))
                        .done("Closed session {session}."),
                get(
                                "registrations",
                                "/realms/{realm}/registrations",
                                "List the registered procedures, each with its first callees.")
                        .query("search", SEARCH)
                        .pagedBy("entry_id")
                        .columns(
                                "id=entry_id",
                                "match=match_policy",
                                "invoke",
                                "callees",
                                "first_callees.authid",
                                "first_callees.session",
                                "uri"),
                get("subscriptions", "/realms/{realm}/subscriptions", "List the subscribed topics.")
                        .query("search", SEARCH)
                        .pagedBy("entry_id")
                        .columns("id=entry_id", "match=match_policy", "subscribers", "uri"));
    }
}
