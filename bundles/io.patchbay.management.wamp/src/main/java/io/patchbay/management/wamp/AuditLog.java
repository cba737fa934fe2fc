package io.patchbay.management.wamp;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.json.Json;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Writes one JSON line for each completed or rejected call of a procedure that is not read-only.
 * Only identifying values are logged; other fields are listed by name, because they may contain
 * secrets. Thread-safe.
 */
final class AuditLog {
    static final String LOGGER_NAME = "io.patchbay.audit";

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER_NAME);

    /** The last URI components of read-only procedures, which are not audited. */
    private static final Set<String> READ_ONLY_VERBS =
            Set.of(
                    "authorize",
                    "check",
                    "check_spec",
                    "conflicts",
                    "connections",
                    "explain",
                    "get",
                    "grants",
                    "history",
                    "info",
                    "is_enabled",
                    "list",
                    "match",
                    "members",
                    "openapi",
                    "ping",
                    "self",
                    "status",
                    "summary",
                    "usage",
                    "validate",
                    "verify");

    /** The arguments and fields whose values identify the target and are safe to log. */
    private static final Set<String> IDENTIFYING_FIELDS =
            Set.of(
                    "alias",
                    "authid",
                    "cidr",
                    "client_id",
                    "filename",
                    "groups",
                    "id",
                    "level",
                    "logger",
                    "name",
                    "path",
                    "permissions",
                    "roles",
                    "uri",
                    "username",
                    "usernames");

    private AuditLog() {}

    /** Logs a call that was rejected before its arguments were parsed. */
    static void logRejected(ManagementProcedure procedure, Session caller, WampException failure) {
        write(procedure, caller, new LinkedHashMap<>(), failure);
    }

    /** Logs a completed call. The failure is {@code null} on success. */
    static void logCompleted(
            ManagementProcedure procedure, ManagementCall call, @Nullable Throwable failure) {
        var details = new LinkedHashMap<String, Object>();
        details.put("target_realm", call.realm().toString());
        new TreeMap<>(call.arguments()).forEach((name, value) -> addArgument(details, name, value));
        write(procedure, call.caller(), details, failure);
    }

    private static void addArgument(
            Map<String, Object> details, String name, @Nullable Object value) {
        if (value instanceof Map<?, ?> data) {
            data.forEach((key, field) -> addIfIdentifying(details, String.valueOf(key), field));
            details.put("fields", data.keySet().stream().map(String::valueOf).sorted().toList());
        } else if (name.equals("session") && value instanceof Long) {
            details.put("target_session", value);
        } else {
            addIfIdentifying(details, name, value);
        }
    }

    private static void addIfIdentifying(
            Map<String, Object> details, String name, @Nullable Object value) {
        if (IDENTIFYING_FIELDS.contains(name)
                && (value instanceof String || value instanceof List<?>)) {
            details.put(name, value);
        }
    }

    private static void write(
            ManagementProcedure procedure,
            Session caller,
            Map<String, Object> details,
            @Nullable Throwable failure) {
        String name = procedure.name();
        if (READ_ONLY_VERBS.contains(name.substring(name.lastIndexOf('.') + 1))) {
            return;
        }
        var entry = new LinkedHashMap<String, Object>();
        entry.put("time", Instant.now().toString());
        entry.put("procedure", ProcedureNameResolver.PREFIX + name);
        entry.put("outcome", failure == null ? "done" : reason(failure));
        entry.put("authid", caller.identity().authid());
        entry.put("authrole", caller.identity().authrole());
        entry.put("authmethod", caller.identity().authmethod());
        entry.put("realm", caller.realm().toString());
        entry.put("session", caller.id());
        entry.put("transport", caller.connection().transport());
        entry.put("remote", caller.connection().remote().toString());
        entry.putAll(details);
        LOG.info("{}", new String(Json.write(entry), StandardCharsets.UTF_8));
    }

    private static String reason(Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        return cause instanceof WampException wampException
                ? wampException.error().toString()
                : "failed";
    }
}
