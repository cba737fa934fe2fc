package io.patchbay.management.wamp;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.json.Json;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.log.LogFields;
import io.patchbay.support.log.LogThrottle;
import io.patchbay.support.log.SecurityEventLog;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Writes one JSON line for each successful call of a procedure that is not read-only. Only
 * identifying values are logged; other fields are listed by name, because they may contain secrets.
 * Failed calls go to the rate-limited security event log instead, so that they cannot displace the
 * record of a change. For the same reason, a tenant's entries beyond a rate go to an overflow log.
 * Thread-safe.
 */
final class AuditLog {
    static final String LOGGER_NAME = "io.patchbay.audit";

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER_NAME);
    private static final Logger OVERFLOW_LOG = LoggerFactory.getLogger(LOGGER_NAME + ".overflow");

    private static final int MAX_ENTRIES_PER_TENANT_AND_MINUTE = 60;
    private static final int MAX_TENANT_ENTRIES_PER_MINUTE = 600;

    /** The number of characters after which a string or a list is cut. */
    private static final int MAX_VALUE_LENGTH = 1024;

    /** The quotes and the comma of a list element. */
    private static final int ELEMENT_OVERHEAD = 3;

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

    /** The operations whose result completes the description of their target. */
    private static final Set<String> DESCRIBED_BY_RESULT = Set.of("trace.start", "trace.stop");

    private final SecurityEventLog failureLog;
    private final LogThrottle tenantThrottle =
            new LogThrottle(MAX_ENTRIES_PER_TENANT_AND_MINUTE, MAX_TENANT_ENTRIES_PER_MINUTE);

    AuditLog(SecurityEventLog failureLog) {
        this.failureLog = failureLog;
    }

    /** Logs a call that was rejected before its arguments were parsed. */
    void logRejected(ManagementOperation operation, Session caller, Throwable failure) {
        if (!operation.isReadOnly()) {
            failureLog.managementCallFailed(caller, operation.uri(), null, reason(failure));
        }
    }

    /**
     * Logs a completed call. The failure is {@code null} on success.
     *
     * @param isPartial whether the call took effect on only some nodes, even if it has failed
     */
    void logCompleted(
            ManagementOperation operation,
            ManagementCall call,
            @Nullable Payload result,
            @Nullable Throwable failure,
            boolean isPartial) {
        if (operation.isReadOnly()) {
            return;
        }
        var target = new LinkedHashMap<String, Object>();
        target.put("target_realm", abbreviate(call.realm().toString()));
        if (call.caller() instanceof ForwardedCaller forwarded) {
            target.put("via", forwarded.via());
        } else if (call.keywords().get(ManagementOperation.NODE) instanceof String node) {
            target.put("target_node", abbreviate(node));
        }
        new TreeMap<>(call.arguments()).forEach((name, value) -> addArgument(target, name, value));
        if (result != null
                && DESCRIBED_BY_RESULT.contains(operation.name())
                && result.values().args().getFirst() instanceof Map<?, ?> members) {
            members.forEach(
                    (key, value) ->
                            addIfIdentifying(target::putIfAbsent, String.valueOf(key), value));
        }
        if (failure == null || isPartial) {
            write(operation, call.caller(), target, isPartial ? "partial" : outcome(result));
        } else {
            failureLog.managementCallFailed(
                    call.caller(), operation.uri(), target, reason(failure));
        }
    }

    /** An operation that removes access has the keyword {@code changed} unless it fully applied. */
    private static String outcome(@Nullable Payload result) {
        if (result != null
                && result.format() == null
                && result.values().kwargs().get("changed") instanceof Boolean isChanged) {
            return isChanged ? "partial" : "unchanged";
        }
        return "done";
    }

    /**
     * A positional argument names the actual target, so a field of the same name does not replace
     * it.
     */
    private static void addArgument(
            Map<String, Object> target, String name, @Nullable Object value) {
        if (value instanceof Map<?, ?> data) {
            data.forEach(
                    (key, field) ->
                            addIfIdentifying(target::putIfAbsent, String.valueOf(key), field));
            target.put(
                    "fields",
                    abbreviate(data.keySet().stream().map(String::valueOf).sorted().toList()));
        } else {
            addIfIdentifying(target::put, name, value);
        }
    }

    private static void addIfIdentifying(
            BiConsumer<String, Object> target, String name, @Nullable Object value) {
        if (name.equals("session") && value instanceof Long) {
            target.accept("target_session", value);
        } else if (name.equals("payloads") && value instanceof Boolean) {
            target.accept(name, value);
        }
        if (!IDENTIFYING_FIELDS.contains(name)) {
            return;
        }
        String key = name.equals("authid") ? "target_authid" : name;
        if (value instanceof String text) {
            target.accept(key, abbreviate(text));
        } else if (value instanceof List<?> list) {
            target.accept(key, abbreviate(list));
        }
    }

    private static String abbreviate(String text) {
        return text.length() <= MAX_VALUE_LENGTH
                ? text
                : text.substring(0, MAX_VALUE_LENGTH) + "...";
    }

    /** Returns the leading strings of a list, followed by the number of omitted elements. */
    private static List<String> abbreviate(List<?> list) {
        var kept = new ArrayList<String>();
        int length = 0;
        for (Object element : list) {
            if (length < MAX_VALUE_LENGTH && element instanceof String text) {
                kept.add(abbreviate(text));
                length += text.length() + ELEMENT_OVERHEAD;
            }
        }
        if (kept.size() < list.size()) {
            kept.add("... " + (list.size() - kept.size()) + " more");
        }
        return kept;
    }

    private void write(
            ManagementOperation operation,
            Session caller,
            Map<String, Object> target,
            String outcome) {
        var entry = new LinkedHashMap<String, Object>();
        entry.put("time", Instant.now().toString());
        entry.put("procedure", operation.uri());
        entry.put("outcome", outcome);
        entry.put("authid", abbreviate(caller.identity().authid()));
        entry.put("authrole", abbreviate(caller.identity().authrole()));
        entry.put("authmethod", caller.identity().authmethod());
        entry.put("realm", caller.realm().toString());
        entry.put("session", caller.id());
        entry.put("transport", caller.connection().transport());
        entry.put("remote", LogFields.address(caller.connection()));
        target.forEach(entry::putIfAbsent);
        boolean isWithinRate =
                caller.realm().equals(RealmDirectory.MASTER)
                        || tenantThrottle.tryAcquire(caller.realm(), System.nanoTime());
        Logger log = isWithinRate ? LOG : OVERFLOW_LOG;
        log.info("{}", new String(Json.write(entry), StandardCharsets.UTF_8));
    }

    private static String reason(Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        return cause instanceof WampException wampException
                ? wampException.error().toString()
                : "failed";
    }
}
