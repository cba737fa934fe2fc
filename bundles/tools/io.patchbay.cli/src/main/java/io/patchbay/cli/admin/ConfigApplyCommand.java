package io.patchbay.cli.admin;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Table;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.Connection;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The command {@code config apply}. */
public final class ConfigApplyCommand {

    private static final String PLANS = "/config_plans";
    private static final Table STEPS = Table.of("action", "record", "fields", "reason");

    // The router polls its files, so an edit that was just saved has no plan yet.
    private static final int ATTEMPTS = 6;
    private static final Duration ATTEMPT_INTERVAL = Duration.ofMillis(500);

    private static final Option DRY_RUN = Option.flag("--dry-run", "Only print the plans.");

    private ConfigApplyCommand() {}

    public static Command command() {
        return Command.of(
                        "apply",
                        "Show the edits of files that wait for confirmation, and apply them.")
                .details(
                        "An edit waits if it would delete a realm, lower a history limit, or delete or overwrite a record"
                                + " that the file does not own. The command fails if a plan changes"
                                + " after it was shown. In a cluster, run it for one node that has the"
                                + " intended files.")
                .example("--dry-run", "")
                .options(DRY_RUN, AdminRequest.YES, Option.JSON)
                .connectionOptions(Connection.ADMIN_OPTIONS)
                .connectionOptions(List.of(Connection.TIMEOUT))
                .runs(ConfigApplyCommand::run);
    }

    private static void run(Invocation invocation) throws IOException, InterruptedException {
        Terminal terminal = invocation.terminal();
        var client = new AdminClient(invocation, new Connection(invocation));
        List<?> plans = fetchPlans(client);
        if (invocation.has(Option.JSON)) {
            terminal.println(Json.indented(plans));
        } else if (plans.isEmpty()) {
            terminal.println("No edit waits for confirmation.");
        } else {
            plans.forEach(plan -> print(invocation, plan));
        }
        if (plans.isEmpty() || invocation.has(DRY_RUN)) {
            return;
        }
        if (!invocation.has(AdminRequest.YES)) {
            terminal.confirm("Apply these changes?");
        }
        for (Object plan : plans) {
            client.send("POST", PLANS + "/" + Values.text(plan, "id") + "/apply", null);
            terminal.info("Applied " + fileOf(plan) + ".");
        }
    }

    private static List<?> fetchPlans(AdminClient client) throws IOException, InterruptedException {
        List<?> plans = JsonValues.asArray(client.get(PLANS));
        for (int attempt = 1; plans.isEmpty() && attempt < ATTEMPTS; attempt++) {
            Thread.sleep(ATTEMPT_INTERVAL);
            plans = JsonValues.asArray(client.get(PLANS));
        }
        return plans;
    }

    private static void print(Invocation invocation, Object plan) {
        invocation.terminal().println("Plan for " + fileOf(plan) + ":");
        STEPS.print(invocation, JsonValues.asArray(JsonValues.get(plan, "steps")));
        String omitted = Values.text(plan, "omitted_steps");
        if (!omitted.equals("0")) {
            invocation.terminal().println("and " + omitted + " more changes");
        }
    }

    private static String fileOf(Object plan) {
        return Terminal.escape(Values.text(plan, "file"));
    }
}
