package io.patchbay.gateway;

import static io.patchbay.api.management.ManagementProcedure.onMaster;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.store.WriteOrigin;
import io.patchbay.gateway.ApiRecords.Loaded;
import io.patchbay.gateway.openapi.OpenApiExport;
import io.patchbay.gateway.openapi.OpenApiImport;
import io.patchbay.gateway.spec.Api;
import io.patchbay.gateway.spec.InvalidSpec;
import io.patchbay.gateway.spec.Version;
import io.patchbay.wamp.Payload;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code bondy.http_gateway.api.*}. */
final class ApiProcedures {
    private static final Logger LOG = LoggerFactory.getLogger(ApiProcedures.class);
    private static final String FAMILY = "http_gateway.api.";
    private static final String ID = "id";
    private static final String SPEC = "spec";
    private static final String REVISION = "revision";
    private static final String VERSION = "version";
    private static final String WARNINGS = "warnings";

    private final Apis apis;
    private final ApiRecords records;
    private final Realms realms;

    ApiProcedures(Apis apis, ApiRecords records, Realms realms) {
        this.apis = apis;
        this.records = records;
        this.realms = realms;
    }

    Collection<ManagementProcedure> all() {
        return List.of(
                onMaster(FAMILY + "load", this::load, SPEC),
                onMaster(FAMILY + "validate", this::validate, SPEC),
                onMaster(FAMILY + "get", this::get, ID),
                onMaster(FAMILY + "info", this::info, ID),
                onMaster(FAMILY + "openapi", this::describe, ID).optionally(VERSION),
                onMaster(FAMILY + "list", this::list),
                onMaster(FAMILY + "delete", this::delete, ID),
                onMaster(FAMILY + "history", this::history, ID),
                onMaster(FAMILY + "rollback", this::rollback, ID, REVISION));
    }

    private CompletionStage<Payload> load(ManagementCall call) {
        return load(specification(call), call.caller().identity().authid());
    }

    /** An OpenAPI document that says what becomes of requests will do. */
    private static Map<String, Object> specification(ManagementCall call) {
        Map<String, Object> document = call.dict(SPEC);
        try {
            return document.containsKey("openapi")
                    ? new OpenApiImport(document).specification()
                    : document;
        } catch (InvalidSpec e) {
            throw refused(e);
        }
    }

    private CompletionStage<Payload> load(Map<String, Object> spec, String author) {
        Api api = checked(spec);
        return store(api, spec, author, WriteOrigin.USER)
                .thenApply(
                        loaded -> {
                            Map<String, Object> summary = loaded.summary();
                            summary.put(WARNINGS, warnings(api));
                            return Payload.of(summary);
                        });
    }

    /** It is served here once the stage is complete. */
    CompletionStage<Loaded> store(
            Api api, Map<String, Object> spec, String author, WriteOrigin origin) {
        warnings(api).forEach(warning -> LOG.warn("API {}: {}", api.id(), warning));
        return records.put(api.id(), spec, author, origin)
                .thenApply(
                        loaded -> {
                            apis.refresh(false);
                            return loaded;
                        });
    }

    private static List<String> warnings(Api api) {
        return api.unknown().stream().map(member -> member + " has no meaning here").toList();
    }

    private Api checked(Map<String, Object> spec) {
        try {
            Api api = apis.check(spec);
            realms.check(api);
            return api;
        } catch (InvalidSpec e) {
            throw refused(e);
        }
    }

    private static RuntimeException refused(InvalidSpec why) {
        return ManagementError.because(
                ManagementError.INVALID_VALUE, String.valueOf(why.getMessage()), why.pointer());
    }

    private CompletionStage<Payload> validate(ManagementCall call) {
        Api api = checked(specification(call));
        var paths = new ArrayList<String>();
        api.versions()
                .forEach(
                        version ->
                                version.resources()
                                        .forEach(
                                                resource ->
                                                        paths.add(
                                                                version.basePaths()
                                                                                .getFirst()
                                                                                .toString()
                                                                        + resource.path())));
        return CompletableFuture.completedStage(
                Payload.of(
                        Map.of(
                                ID,
                                api.id(),
                                "valid",
                                true,
                                "paths",
                                paths,
                                WARNINGS,
                                warnings(api))));
    }

    private CompletionStage<Payload> get(ManagementCall call) {
        return CompletableFuture.completedStage(Payload.of(found(call.string(ID)).source()));
    }

    private Loaded found(String id) {
        return records.get(id).orElseThrow(() -> missing("there is no API '" + id + "'"));
    }

    private static RuntimeException missing(String message) {
        return ManagementError.because(ManagementError.NOT_FOUND, message, ID);
    }

    /** As an OpenAPI document that can be loaded again. */
    private CompletionStage<Payload> describe(ManagementCall call) {
        Api api = checked(found(call.string(ID)).spec());
        Version described =
                api.versions().stream()
                        .filter(
                                version ->
                                        !call.has(VERSION)
                                                || version.name().equals(call.string(VERSION)))
                        .findFirst()
                        .orElseThrow(() -> missing("there is no such version"));
        return CompletableFuture.completedStage(
                Payload.of(new OpenApiExport(api, described, true).document()));
    }

    private CompletionStage<Payload> info(ManagementCall call) {
        String id = call.string(ID);
        return CompletableFuture.completedStage(Payload.of(listed(id, found(id))));
    }

    private CompletionStage<Payload> list(ManagementCall call) {
        var all = new TreeMap<String, Object>();
        for (String id : records.all().keySet()) {
            records.get(id).ifPresent(loaded -> all.put(id, listed(id, loaded)));
        }
        return CompletableFuture.completedStage(call.listed(List.copyOf(all.values())));
    }

    private Map<String, Object> listed(String id, Loaded loaded) {
        var entry = new LinkedHashMap<>(loaded.summary());
        String fault = apis.faults().get(id);
        entry.put("served", fault == null);
        if (fault != null) {
            entry.put("fault", fault);
        }
        return entry;
    }

    private CompletionStage<Payload> delete(ManagementCall call) {
        String id = call.string(ID);
        found(id);
        return records.remove(id)
                .thenApply(
                        done -> {
                            apis.refresh(false);
                            return Payload.EMPTY;
                        });
    }

    private CompletionStage<Payload> history(ManagementCall call) {
        List<Map<String, Object>> entries =
                records.history(call.string(ID)).stream().map(Loaded::summary).toList();
        if (entries.isEmpty()) {
            throw missing("there was no API '" + call.string(ID) + "'");
        }
        return CompletableFuture.completedStage(Payload.of((Object) entries));
    }

    /** What was loaded then is loaded again, as a new revision. */
    private CompletionStage<Payload> rollback(ManagementCall call) {
        long revision = call.id(REVISION);
        Loaded then =
                records.history(call.string(ID)).stream()
                        .filter(loaded -> loaded.revision() == revision)
                        .findFirst()
                        .orElseThrow(() -> missing("there is no revision " + revision));
        return load(then.spec(), call.caller().identity().authid());
    }
}
