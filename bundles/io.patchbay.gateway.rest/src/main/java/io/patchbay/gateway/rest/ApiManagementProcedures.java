package io.patchbay.gateway.rest;

import static io.patchbay.api.management.ManagementProcedure.onMaster;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.gateway.rest.ApiSpecRepository.SpecRevision;
import io.patchbay.gateway.rest.openapi.OpenApiExporter;
import io.patchbay.gateway.rest.openapi.OpenApiImporter;
import io.patchbay.gateway.rest.spec.ApiVersion;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.wamp.Payload;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Implements the {@code bondy.http_gateway.api.*} management procedures. */
final class ApiManagementProcedures {
    private static final Logger LOG = LoggerFactory.getLogger(ApiManagementProcedures.class);
    private static final String PREFIX = "http_gateway.api.";
    private static final String ID = "id";
    private static final String SPEC = "spec";
    private static final String REVISION = "revision";
    private static final String VERSION = "version";
    private static final String WARNINGS = "warnings";

    private final ApiRegistry registry;
    private final ApiSpecRepository repository;
    private final RealmTracker realmTracker;

    ApiManagementProcedures(
            ApiRegistry registry, ApiSpecRepository repository, RealmTracker realmTracker) {
        this.registry = registry;
        this.repository = repository;
        this.realmTracker = realmTracker;
    }

    Collection<ManagementProcedure> all() {
        return List.of(
                onMaster(PREFIX + "load", this::load, SPEC),
                onMaster(PREFIX + "validate", this::validate, SPEC),
                onMaster(PREFIX + "get", this::get, ID),
                onMaster(PREFIX + "info", this::info, ID),
                onMaster(PREFIX + "openapi", this::exportOpenApi, ID).withOptionalArgs(VERSION),
                onMaster(PREFIX + "list", this::list),
                onMaster(PREFIX + "delete", this::delete, ID),
                onMaster(PREFIX + "history", this::history, ID),
                onMaster(PREFIX + "rollback", this::rollback, ID, REVISION));
    }

    private CompletionStage<Payload> load(ManagementCall call) {
        return load(
                specification(call), UnknownKeyPolicy.REJECT, call.caller().identity().authid());
    }

    /**
     * Returns the specification argument, converting it first if it is an OpenAPI document with
     * {@code x-wamp-*} extensions.
     */
    private static Map<String, Object> specification(ManagementCall call) {
        Map<String, Object> document = call.dictArg(SPEC);
        try {
            return document.containsKey("openapi")
                    ? new OpenApiImporter(document).specification()
                    : document;
        } catch (ConfigException e) {
            throw invalidSpec(e);
        }
    }

    private CompletionStage<Payload> load(
            Map<String, Object> spec, UnknownKeyPolicy unknownKeys, String author) {
        CompiledApi api = compileAndValidate(spec, unknownKeys);
        logWarnings(api);
        return thenRefresh(repository.put(api.id(), spec, author))
                .thenApply(stored -> loadResult(api, stored));
    }

    private static Payload loadResult(CompiledApi api, SpecRevision stored) {
        Map<String, Object> summary = stored.summary();
        summary.put(WARNINGS, warnings(api));
        return Payload.of(summary);
    }

    static void logWarnings(CompiledApi api) {
        warnings(api)
                .forEach(
                        warning ->
                                LOG.warn("Loading API {} with a warning: {}", api.id(), warning));
    }

    private <T> CompletionStage<T> thenRefresh(CompletionStage<T> commit) {
        return commit.thenApply(
                result -> {
                    registry.refresh(false);
                    return result;
                });
    }

    private static List<String> warnings(CompiledApi api) {
        return api.ignoredFields().stream()
                .map(pointer -> "ignoring unsupported field " + pointer)
                .toList();
    }

    private CompiledApi compileAndValidate(Map<String, Object> spec, UnknownKeyPolicy unknownKeys) {
        try {
            CompiledApi api = registry.compile(spec, unknownKeys);
            registry.checkConflicts(List.of(api), List.of());
            realmTracker.requireRealm(api);
            return api;
        } catch (ConfigException e) {
            throw invalidSpec(e);
        }
    }

    private static RuntimeException invalidSpec(ConfigException cause) {
        return ManagementError.exception(
                ManagementError.INVALID_VALUE, String.valueOf(cause.getMessage()), cause.path());
    }

    private CompletionStage<Payload> validate(ManagementCall call) {
        CompiledApi api = compileAndValidate(specification(call), UnknownKeyPolicy.REJECT);
        var paths = new ArrayList<String>();
        for (ApiVersion version : api.versions()) {
            String basePath = version.basePaths().getFirst().toString();
            version.resources().forEach(resource -> paths.add(basePath + resource.path()));
        }
        var result = Map.of(ID, api.id(), "valid", true, "paths", paths, WARNINGS, warnings(api));
        return completedStage(Payload.of(result));
    }

    private CompletionStage<Payload> get(ManagementCall call) {
        return completedStage(Payload.of(requireApi(call.stringArg(ID)).source()));
    }

    private SpecRevision requireApi(String id) {
        return repository.get(id).orElseThrow(() -> notFound("API '" + id + "' not found"));
    }

    private static RuntimeException notFound(String message) {
        return ManagementError.exception(ManagementError.NOT_FOUND, message, ID);
    }

    /** Exports an API version as an OpenAPI document that can be imported again. */
    private CompletionStage<Payload> exportOpenApi(ManagementCall call) {
        CompiledApi api =
                compileAndValidate(requireApi(call.stringArg(ID)).spec(), UnknownKeyPolicy.WARN);
        for (ApiVersion version : api.versions()) {
            if (!call.has(VERSION) || version.name().equals(call.stringArg(VERSION))) {
                return completedStage(
                        Payload.of(new OpenApiExporter(api, version, true).document()));
            }
        }
        throw notFound("API version not found");
    }

    private CompletionStage<Payload> info(ManagementCall call) {
        String id = call.stringArg(ID);
        return completedStage(Payload.of(statusEntry(id, requireApi(id))));
    }

    private CompletionStage<Payload> list(ManagementCall call) {
        var all = new TreeMap<String, Object>();
        for (String id : repository.all().keySet()) {
            repository.get(id).ifPresent(stored -> all.put(id, statusEntry(id, stored)));
        }
        return completedStage(call.listResult(List.copyOf(all.values())));
    }

    private Map<String, Object> statusEntry(String id, SpecRevision stored) {
        var entry = new LinkedHashMap<>(stored.summary());
        String error = registry.errors().get(id);
        entry.put("active", error == null);
        if (error != null) {
            entry.put("error", error);
        }
        return entry;
    }

    private CompletionStage<Payload> delete(ManagementCall call) {
        String id = call.stringArg(ID);
        requireApi(id);
        return thenRefresh(repository.remove(id)).thenApply(done -> Payload.EMPTY);
    }

    private CompletionStage<Payload> history(ManagementCall call) {
        List<Map<String, Object>> entries =
                repository.history(call.stringArg(ID)).stream().map(SpecRevision::summary).toList();
        if (entries.isEmpty()) {
            throw notFound("no history found for API '" + call.stringArg(ID) + "'");
        }
        return completedStage(Payload.of((Object) entries));
    }

    /** Reloads an earlier revision as a new revision. */
    private CompletionStage<Payload> rollback(ManagementCall call) {
        long revision = call.idArg(REVISION);
        SpecRevision target =
                repository.history(call.stringArg(ID)).stream()
                        .filter(stored -> stored.revision() == revision)
                        .findFirst()
                        .orElseThrow(() -> notFound("revision " + revision + " not found"));
        return load(target.spec(), UnknownKeyPolicy.WARN, call.caller().identity().authid());
    }
}
