package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Schema.STRING;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.spi.cluster.NodeQueries;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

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
import java.util.concurrent.CompletionStage;

/** Provides {@code bondy.audit.list}, which reads the end of the audit log of every node. */
@Component(immediate = true)
public final class AuditLogProcedures implements ManagementProcedures {
    private static final Uri QUERY = Uri.of("bondy.audit.list");
    private static final String LINES = "lines";
    private static final String ENTRIES = "entries";
    private static final String UNANSWERED = "unanswered_nodes";
    private static final String LIMIT = "limit";
    private static final String SEARCH = "search";
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1000;
    private static final int TAIL_BYTES = 512 * 1024;

    private final Path file = Path.of(System.getProperty("patchbay.base", "."), "log/audit.log");
    private final NodeQueries nodes;
    private final ListenerRegistration registration;

    private record Entry(Instant time, Map<Object, Object> members) {}

    @Activate
    public AuditLogProcedures(@Reference NodeQueries nodes) {
        this.nodes = nodes;
        this.registration =
                nodes.register(
                        QUERY,
                        (realm, query) ->
                                CompletableFuture.supplyAsync(
                                        () -> answer(query), Thread::startVirtualThread));
    }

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
                        .replicated()
                        .returns(
                                Schema.object("AuditEntries")
                                        .required(entry.list(), ENTRIES)
                                        .required(STRING.list(), UNANSWERED))
                        .route("GET /audit_log")
                        .runs(this::list));
    }

    private CompletionStage<?> list(ManagementCall call) {
        long limit = call.longKwarg(LIMIT, MAX_LIMIT, DEFAULT_LIMIT);
        Map<String, Object> query = Map.of(LIMIT, limit, SEARCH, call.stringKwarg(SEARCH, ""));
        return nodes.askAll(call.caller(), call.realm(), QUERY, query)
                .thenApplyAsync(answers -> merge(answers, limit), Thread::startVirtualThread);
    }

    private Map<String, Object> answer(Dict query) {
        List<String> lines =
                readTail().lines().toList().reversed().stream()
                        .filter(ManagementCall.searchFilter(query.string(SEARCH, "")))
                        .limit(query.integer(LIMIT, DEFAULT_LIMIT))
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

    private static Map<String, Object> merge(NodeQueries.Answers answers, long limit) {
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

    @Deactivate
    void deactivate() {
        registration.close();
    }
}
