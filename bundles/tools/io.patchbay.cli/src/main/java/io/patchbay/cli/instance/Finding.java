package io.patchbay.cli.instance;

import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Terminal;
import io.patchbay.json.Json;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of one check.
 *
 * @param fix what the operator should do; empty if nothing is wrong
 */
record Finding(Status status, String subject, String message, String fix) {
    enum Status {
        OK,
        WARNING,
        ERROR
    }

    static Finding ok(String subject, String message) {
        return new Finding(Status.OK, subject, message, "");
    }

    static Finding warning(String subject, String message, String fix) {
        return new Finding(Status.WARNING, subject, message, fix);
    }

    static Finding error(String subject, String message, String fix) {
        return new Finding(Status.ERROR, subject, message, fix);
    }

    /** Prints findings, and sets the exit code to 1 if one is an error. */
    static void report(Invocation invocation, List<Finding> findings) {
        Terminal terminal = invocation.terminal();
        if (invocation.has(Option.JSON)) {
            terminal.println(Json.indented(findings.stream().map(Finding::toJson).toList()));
        } else {
            findings.forEach(finding -> finding.print(invocation));
        }
        boolean hasFailed = findings.stream().anyMatch(finding -> finding.status == Status.ERROR);
        invocation.setExitCode((hasFailed ? ExitCode.FAILURE : ExitCode.SUCCESS).value());
    }

    void print(Invocation invocation) {
        Terminal terminal = invocation.terminal();
        terminal.println("%-8s %-14s %s".formatted(label(), subject, invocation.advise(message)));
        if (!fix.isEmpty()) {
            terminal.println("%-8s %-14s Fix: %s".formatted("", "", invocation.advise(fix)));
        }
    }

    private String label() {
        return status.name().toLowerCase(Locale.ROOT);
    }

    Map<String, String> toJson() {
        return new TreeMap<>(
                Map.of("status", label(), "check", subject, "message", message, "fix", fix));
    }
}
