package io.patchbay.cli.instance;

import io.patchbay.cli.admin.AdminClient;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.LocalInstance;
import io.patchbay.json.JsonValues;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What a running local router reports about itself.
 *
 * @param findings its problems, followed by any other reasons why it is not ready
 * @param invalidFiles the names of the files that it reports as invalid
 */
record RouterHealth(boolean isReady, List<Finding> findings, Set<String> invalidFiles) {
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
            return new RouterHealth(instance.isReady(), List.of(unknown), Set.of());
        }
    }

    /** Combines the responses of {@code /problems} and {@code /ready}. */
    static RouterHealth of(@Nullable Object problems, @Nullable Object readiness) {
        var findings = new ArrayList<Finding>();
        var invalidFiles = new HashSet<String>();
        List<?> waitingFor = JsonValues.asArray(JsonValues.get(readiness, "waitingFor"));
        var unexplained = new ArrayList<>(waitingFor.stream().map(Values::text).toList());
        for (String reason : unexplained) {
            // The other components do not know that this is final, and would advise waiting.
            if (reason.contains("this node was decommissioned")) {
                return new RouterHealth(
                        false, List.of(Finding.error("not_ready", reason, "")), Set.of());
            }
        }
        for (Object problem : JsonValues.asArray(problems)) {
            String message =
                    JsonValues.get(problem, "message") instanceof String text
                            ? text
                            : "only the account that runs the router gets the details";
            String subject = Values.text(problem, "subject");
            String since =
                    JsonValues.get(problem, "since") instanceof String time
                            ? " (since " + time + ")"
                            : "";
            boolean isWarning = Values.text(problem, "severity").equals("warning");
            findings.add(
                    new Finding(
                            isWarning ? Finding.Status.WARNING : Finding.Status.ERROR,
                            Values.text(problem, "kind"),
                            withSubject(subject, message) + since,
                            Values.text(problem, "fix")));
            unexplained.removeIf(reason -> reason.contains(message));
            if (Values.text(problem, "kind").matches("config_(invalid|rejected)")) {
                invalidFiles.add(subject);
            }
        }
        for (String reason : unexplained) {
            findings.add(Finding.error("not_ready", reason, "see docs/guides/troubleshooting.md"));
        }
        return new RouterHealth(waitingFor.isEmpty(), findings, invalidFiles);
    }

    /** Only a prefix counts as naming the subject, because a name can also be an ordinary word. */
    private static String withSubject(String subject, String message) {
        boolean isNamed =
                subject.isEmpty()
                        || message.matches("(?s)(\\S*/)?" + Pattern.quote(subject) + ":.*");
        return isNamed ? message : subject + ": " + message;
    }

    /** Returns whether the router already reports the file that an offline check has rejected. */
    boolean covers(Finding offline) {
        return offline.status() == Finding.Status.ERROR
                && invalidFiles.stream().anyMatch(offline.message()::contains);
    }
}
