package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Schema.STRING;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.wamp.Dict;

import org.osgi.service.component.annotations.Component;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Provides {@code bondy.audit.list}, which reads the end of the audit log of every node. */
@Component(immediate = true)
public final class AuditLogProcedures implements ManagementProcedures {

    private static final String LINES = "lines";
    private static final String ENTRIES = "entries";
    private static final String UNANSWERED = "unanswered_nodes";
    private static final String LIMIT = "limit";

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1000;
    private static final int TAIL_BYTES = 512 * 1024;

    private final Path file = Path.of(System.getProperty("patchbay.base", "."), "log/audit.log");

    private record Entry(Instant time, Map<Object, Object> members) {}

    @Override
    public Collection<ManagementProcedure> procedures() {
        Schema entry =
                Schema.object("AuditEntry")
                        .required(STRING, "time", "node", "procedure", "outcome", "authid")
                        .with("additionalProperties", true);
        return List.of(
                onMaster(
                                "audit.list",
                                "List the latest entries of the audit logs of all nodes",
                                Parameter.limit(MAX_LIMIT),
                                Parameter.SEARCH)
                        .onEveryNode((call, results) -> merge(results, limit(call)))
                        .returns(
                                Schema.object("AuditEntries")
                                        .required(entry.list(), ENTRIES)
                                        .required(STRING.list(), UNANSWERED))
                        .route("GET /audit_log")
                        .runs(
                                call ->
                                        CompletableFuture.supplyAsync(
                                                () -> answer(call), Thread::startVirtualThread)));
    }

    private static long limit(ManagementCall call) {
        return call.longKwarg(LIMIT, MAX_LIMIT, DEFAULT_LIMIT);
    }

    private Map<String, Object> answer(ManagementCall call) {
        List<String> lines =
                readTail().lines().toList().reversed().stream()
                        .filter(call.searchFilter())
                        .limit(limit(call))
                        .toList();
        return Map.of(LINES, lines);
    }

    private String readTail() {
        try (InputStream input = Files.newInputStream(file)) {
            input.skipNBytes(Math.max(0, Files.size(file) - TAIL_BYTES));
            return new String(input.readNBytes(TAIL_BYTES), UTF_8);
        } catch (NoSuchFileException e) {
            return ""; // the node logs only to its console
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Object> merge(NodeResults answers, long limit) {
        var entries = new ArrayList<Entry>();
        for (Map.Entry<String, Dict> answer : answers.byNode().entrySet()) {
            if (answer.getValue().get(LINES) instanceof List<?> lines) {
                for (Object line : lines) {
                    parse(answer.getKey(), String.valueOf(line)).ifPresent(entries::add);
                }
            }
        }
        entries.sort(Comparator.comparing(Entry::time).reversed());
        return Map.of(
                ENTRIES,
                entries.stream().limit(limit).map(Entry::members).toList(),
                UNANSWERED,
                answers.unanswered());
    }

    /** Returns empty for an incomplete line, such as the first one of the tail. */
    private static Optional<Entry> parse(String node, String line) {
        try {
            if (Json.read(line.getBytes(UTF_8)) instanceof Map<?, ?> json
                    && json.get("time") instanceof String time) {
                var members = new LinkedHashMap<Object, Object>(json);
                members.put("node", node);
                return Optional.of(new Entry(Instant.parse(time), members));
            }
            return Optional.empty();
        } catch (InvalidJsonException | DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
