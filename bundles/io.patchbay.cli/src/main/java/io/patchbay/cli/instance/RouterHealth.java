package io.patchbay.cli.instance;

import io.patchbay.cli.admin.AdminClient;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.LocalInstance;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * What a running local router reports about itself.
 *
 * @param findings its problems, followed by any other reasons why it is not ready
 */
record RouterHealth(boolean isReady, List<Finding> findings) {
    static RouterHealth query(Invocation invocation, LocalInstance instance) throws IOException {
        try {
            Object problems = AdminClient.probe(invocation, "/problems");
            return of(problems, AdminClient.probe(invocation, "/ready"));
        } catch (CommandException e) {
            Finding unknown =
                    Finding.warning(
                            "router",
                            "cannot query its problems: " + e.getMessage(),
                            "see " + instance.base().resolve("log/patchbay.log"));
            return new RouterHealth(instance.isReady(), List.of(unknown));
        }
    }

    /** Combines the responses of {@code /problems} and {@code /ready}. */
    static RouterHealth of(@Nullable Object problems, @Nullable Object readiness) {
        var findings = new ArrayList<Finding>();
        List<?> waitingFor = Values.array(Values.get(readiness, "waitingFor"));
        var unexplained = new ArrayList<>(waitingFor.stream().map(Values::text).toList());
        for (Object problem : Values.array(problems)) {
            String message = field(problem, "message");
            String subject = field(problem, "subject");
            boolean isWarning = field(problem, "severity").equals("warning");
            findings.add(
                    new Finding(
                            isWarning ? Finding.Status.WARNING : Finding.Status.ERROR,
                            field(problem, "kind"),
                            message.contains(subject) ? message : subject + ": " + message,
                            field(problem, "fix")));
            unexplained.removeIf(reason -> reason.contains(message));
        }
        for (String reason : unexplained) {
            findings.add(Finding.error("not_ready", reason, "see docs/guides/troubleshooting.md"));
        }
        return new RouterHealth(waitingFor.isEmpty(), findings);
    }

    private static String field(@Nullable Object problem, String name) {
        return Values.text(Values.get(problem, name));
    }
}
