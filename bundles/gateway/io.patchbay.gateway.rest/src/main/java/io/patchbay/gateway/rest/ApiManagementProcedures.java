package io.patchbay.gateway.rest;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.optional;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.anyOf;
import static io.patchbay.api.management.Schema.binary;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.object;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.gateway.rest.ApiSpecRepository.SpecRevision;
import io.patchbay.gateway.rest.openapi.DocumentParser;
import io.patchbay.gateway.rest.openapi.OpenApiExporter;
import io.patchbay.gateway.rest.openapi.OpenApiImporter;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.gateway.rest.spec.ApiVersion;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.DecodeBudget;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Implements the {@code bondy.http_gateway.api.*} management procedures. */
final class ApiManagementProcedures {
    private static final Logger LOG = LoggerFactory.getLogger(ApiManagementProcedures.class);
    private static final String PREFIX = "http_gateway.api.";
    private static final String ID = "id";
    private static final String SPEC = "spec";
    private static final String REQUEST = "request";
    private static final String REVISION = "revision";
    private static final String VERSION = "version";
    private static final String DETAILS = "details";
    private static final String WARNINGS = "warnings";

    /** Bounds the estimated heap size of the result of {@link #list}. */
    private static final long MAX_LIST_BYTES = MemoryPolicy.DOCUMENT.bytes();

    private static final int MAX_DOCUMENT_BYTES = 16 << 20;

    private static final Schema API_SPEC =
            object("ApiSpec")
                    .required(STRING, ID, "realm_uri")
                    .optional(STRING, "name", "host")
                    .required(OBJECT, "versions")
                    .with("additionalProperties", true);
    private static final Schema OPENAPI =
            object("OpenApiDocument")
                    .required(STRING, "openapi")
                    .required(OBJECT, "info", "paths")
                    .optional(OBJECT, "components")
                    .with("additionalProperties", true);
    private static final Schema UPSTREAM =
            object("UpstreamServer")
                    .required(STRING, "url")
                    .required(enumOf("unknown", "up", "failing"), "state")
                    .optional(STRING, "error");
    private static final Schema API_REVISION =
            object("ApiRevision")
                    .required(STRING, ID, "realm_uri", "author")
                    .required(INTEGER, REVISION, "ts")
                    .optional(STRING, "name", "host", "error")
                    .optional(OBJECT, "meta")
                    .optional(BOOLEAN, "active")
                    .optional(UPSTREAM.list(), "upstreams")
                    .optional(STRING.list(), WARNINGS);
    private static final Schema VALIDATION =
            object("ApiValidation")
                    .required(STRING, ID)
                    .required(BOOLEAN, "valid")
                    .required(STRING.list(), "paths", WARNINGS);

    private final ApiRegistry registry;
    private final ApiSpecRepository repository;
    private final RealmTracker realmTracker;
    private final Executor executor;

    /**
     * @param executor runs the calls in order. Compiling a large API takes seconds, and must delay
     *     neither other management procedures nor the store
     */
    ApiManagementProcedures(
            ApiRegistry registry,
            ApiSpecRepository repository,
            RealmTracker realmTracker,
            Executor executor) {
        this.executor = executor;
        this.registry = registry;
        this.repository = repository;
        this.realmTracker = realmTracker;
    }

    Collection<ManagementProcedure> procedures() {
        Parameter id = required(ID, STRING);
        Parameter spec = required(SPEC, anyOf(API_SPEC, OPENAPI, binary("application/yaml")));
        return List.of(
                onMaster(PREFIX + "load", "Load an API", spec, keyword(DETAILS, BOOLEAN))
                        .replicated()
                        .mayReturn(API_REVISION)
                        .maxBodyBytes(MAX_DOCUMENT_BYTES)
                        .route("POST /api_specs", 201)
                        .route("POST /services/load_api_spec")
                        .handledBy(queued(this::load)),
                onMaster(PREFIX + "validate", "Validate an API without loading it", spec)
                        .replicated()
                        .returns(VALIDATION)
                        .readOnly()
                        .maxBodyBytes(MAX_DOCUMENT_BYTES)
                        .route("POST /services/validate_api_spec")
                        .handledBy(queued(this::validate)),
                onMaster(
                                PREFIX + "request",
                                "Send a test request to the APIs of this node",
                                required(REQUEST, TrialExchange.REQUEST))
                        .onNode()
                        .returns(TrialExchange.RESPONSE)
                        .route("POST /services/send_api_request")
                        .handledBy(this::sendRequest),
                onMaster(PREFIX + "get", "Get the specification of an API", id)
                        .replicated()
                        .returns(API_SPEC)
                        .route("GET /api_specs/{api}")
                        .handledBy(queued(this::get)),
                onMaster(PREFIX + "info", "Get the current revision and status of an API", id)
                        .onNode()
                        .returns(API_REVISION)
                        .route("GET /api_specs/{api}/info")
                        .handledBy(queued(this::info)),
                onMaster(PREFIX + "openapi", "Export an API", id, optional(VERSION, STRING))
                        .replicated()
                        .returns(OPENAPI)
                        .route("GET /api_specs/{api}/openapi")
                        .handledBy(queued(this::exportOpenApi)),
                onMaster(PREFIX + "list", "List the specifications of all APIs")
                        .replicated()
                        .returns(API_SPEC.list())
                        .route("GET /api_specs")
                        .handledBy(queued(this::list)),
                onMaster(PREFIX + "status", "List the revision and status of all APIs")
                        .onNode()
                        .returns(API_REVISION.list())
                        .readOnly()
                        .handledBy(queued(this::status)),
                onMaster(PREFIX + "delete", "Delete an API, if it exists", id)
                        .replicated()
                        .returns(enumOf("ok"))
                        .route("DELETE /api_specs/{api}", 204)
                        .handledBy(queued(this::delete)),
                onMaster(PREFIX + "history", "List an API's last 20 revisions, newest first", id)
                        .replicated()
                        .returns(API_REVISION.list())
                        .route("GET /api_specs/{api}/history")
                        .handledBy(queued(this::history)),
                onMaster(PREFIX + "rollback", "Reload a revision", id, required(REVISION, INTEGER))
                        .replicated()
                        .returns(API_REVISION)
                        .route("PUT /api_specs/{api}/revision/{revision}")
                        .handledBy(queued(this::rollback)));
    }

    private CompletionStage<Payload> sendRequest(ManagementCall call) {
        ConfigReader document = ConfigReader.of(REQUEST, call.dictArg(REQUEST));
        TrialExchange.Request request;
        try {
            request = SettingsBinder.bind(TrialExchange.Request.class, document);
            document.rejectUnknownKeys();
        } catch (ConfigException e) {
            throw ManagementError.exception(ManagementError.INVALID_VALUE, e.getMessage(), REQUEST);
        }
        return new TrialExchange(request)
                .send(new GatewayRoute(registry::routeTable), call.caller().connection())
                .thenApply(response -> Payload.of((Object) response));
    }

    private ManagementProcedure.Handler queued(ManagementProcedure.Handler handler) {
        return call -> completedStage(call).thenComposeAsync(handler::handle, executor);
    }

    /**
     * Loads an API. Like Bondy, it returns nothing for a specification, unless the caller asks for
     * details. An OpenAPI document always has a result, so that the import warnings are not lost.
     */
    private CompletionStage<Payload> load(ManagementCall call) {
        Map<String, Object> document = document(call);
        boolean hasResult = call.booleanKwarg(DETAILS) || isOpenApi(document);
        var warnings = new ArrayList<String>();
        Map<String, Object> spec = withSecrets(specification(document, warnings));
        return load(spec, UnknownKeyPolicy.REJECT, call.caller().identity().authid(), warnings)
                .thenApply(result -> hasResult ? result : Payload.EMPTY);
    }

    /** Returns the specification argument, which may be JSON or YAML text. */
    private static Map<String, Object> document(ManagementCall call) {
        try {
            return switch (call.arguments().get(SPEC)) {
                case byte[] text -> DocumentParser.parse(text);
                case String text when text.contains("\n") || text.startsWith("{") ->
                        DocumentParser.parse(text.getBytes(StandardCharsets.UTF_8));
                case null, default -> call.dictArg(SPEC);
            };
        } catch (ConfigException e) {
            throw invalidSpec(e);
        }
    }

    private Map<String, Object> withSecrets(Map<String, Object> spec) {
        Optional<SpecRevision> current = repository.get(String.valueOf(spec.get(ID)));
        try {
            return ApiRedactor.restore(spec, current.map(SpecRevision::spec).orElse(Map.of()));
        } catch (ConfigException e) {
            throw invalidSpec(e);
        }
    }

    private static boolean isOpenApi(Map<String, Object> document) {
        return document.containsKey("openapi") || document.containsKey("swagger");
    }

    /** Converts an OpenAPI document, and adds the importer's warnings to the list. */
    private static Map<String, Object> specification(
            Map<String, Object> document, List<String> warnings) {
        if (!isOpenApi(document)) {
            return document;
        }
        try {
            var importer = new OpenApiImporter(document);
            Map<String, Object> spec = importer.specification();
            warnings.addAll(importer.warnings());
            return spec;
        } catch (ConfigException e) {
            throw invalidSpec(e);
        }
    }

    private CompletionStage<Payload> load(
            Map<String, Object> spec,
            UnknownKeyPolicy unknownKeys,
            String author,
            List<String> warnings) {
        CompiledApi api = compileAndValidate(spec, unknownKeys);
        logWarnings(api);
        warnings.addAll(warnings(api));
        return thenRefresh(repository.put(api.id(), spec, author))
                .thenApply(stored -> loadResult(stored, warnings));
    }

    private static Payload loadResult(SpecRevision stored, List<String> warnings) {
        Map<String, Object> summary = stored.summary();
        summary.put(WARNINGS, warnings);
        return Payload.of(summary);
    }

    static void logWarnings(CompiledApi api) {
        warnings(api)
                .forEach(
                        warning ->
                                LOG.warn("Loading API {} with a warning: {}", api.id(), warning));
    }

    private <T> CompletionStage<T> thenRefresh(CompletionStage<T> commit) {
        return commit.thenApplyAsync(
                result -> {
                    registry.refresh();
                    return result;
                },
                executor);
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
        var warnings = new ArrayList<String>();
        CompiledApi api =
                compileAndValidate(
                        withSecrets(specification(document(call), warnings)),
                        UnknownKeyPolicy.REJECT);
        warnings.addAll(warnings(api));
        var paths = new ArrayList<String>();
        for (ApiVersion version : api.versions()) {
            String basePath = version.basePaths().getFirst().toString();
            version.resources().forEach(resource -> paths.add(basePath + resource.path()));
        }
        var result = Map.of(ID, api.id(), "valid", true, "paths", paths, WARNINGS, warnings);
        return completedStage(Payload.of(result));
    }

    private CompletionStage<Payload> get(ManagementCall call) {
        return completedStage(
                Payload.of(ApiRedactor.redact(requireApi(call.stringArg(ID)).source())));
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
                        Payload.of(
                                ApiRedactor.redact(
                                        new OpenApiExporter(api, version, true)
                                                .withContracts(registry.catalog())
                                                .document())));
            }
        }
        throw notFound("API version not found");
    }

    private CompletionStage<Payload> info(ManagementCall call) {
        String id = call.stringArg(ID);
        return completedStage(Payload.of(statusEntry(id, requireApi(id), registry.errors())));
    }

    /** Returns the specifications of all APIs, as Bondy does. */
    private CompletionStage<Payload> list(ManagementCall call) {
        var specs = new ArrayList<Object>();
        long bytes = 0;
        for (String id : new TreeSet<>(repository.all().keySet())) {
            Optional<SpecRevision> stored = repository.get(id);
            if (stored.isPresent()) {
                bytes += DecodeBudget.sizeOf(stored.get().spec());
                if (bytes > MAX_LIST_BYTES) {
                    throw ManagementError.exception(
                            ManagementError.INVALID_VALUE,
                            "the specifications are too large for one result; call bondy.http_gateway.api.status and get them one by one");
                }
                specs.add(ApiRedactor.redact(stored.get().source()));
            }
        }
        return completedStage(call.listResult(specs));
    }

    /** Returns the result of {@link #info} for all APIs. */
    private CompletionStage<Payload> status(ManagementCall call) {
        var all = new TreeMap<String, Object>();
        Map<String, String> errors = registry.errors();
        for (String id : repository.all().keySet()) {
            repository.get(id).ifPresent(stored -> all.put(id, statusEntry(id, stored, errors)));
        }
        errors.forEach(
                (id, error) ->
                        all.putIfAbsent(id, Map.of(ID, id, "active", false, "error", error)));
        return completedStage(call.listResult(List.copyOf(all.values())));
    }

    private Map<String, Object> statusEntry(
            String id, SpecRevision stored, Map<String, String> errors) {
        var entry = new LinkedHashMap<>(stored.summary());
        String error = errors.get(id);
        entry.put("upstreams", registry.upstreams(id));
        entry.put("active", error == null);
        if (error != null) {
            entry.put("error", error);
        }
        return entry;
    }

    /** Deletes an API. As in Bondy, the result is {@code ok} even if the ID is unknown. */
    private CompletionStage<Payload> delete(ManagementCall call) {
        String id = call.stringArg(ID);
        Payload result = Payload.of("ok");
        // The removal of an absent API wins over a creation that this node has not received.
        return ApiCompiler.isValidId(id)
                ? thenRefresh(repository.remove(id)).thenApply(done -> result)
                : completedStage(result);
    }

    private CompletionStage<Payload> history(ManagementCall call) {
        String id = call.stringArg(ID);
        List<Map<String, Object>> entries =
                repository.history(id).stream()
                        .flatMap(revision -> repository.get(id, revision).stream())
                        .map(SpecRevision::summary)
                        .toList();
        if (entries.isEmpty()) {
            throw notFound("no history found for API '" + id + "'");
        }
        return completedStage(Payload.of((Object) entries));
    }

    /** Reloads an earlier revision as a new revision. */
    private CompletionStage<Payload> rollback(ManagementCall call) {
        long revision = call.idArg(REVISION);
        SpecRevision target =
                repository
                        .get(call.stringArg(ID), revision)
                        .orElseThrow(() -> notFound("revision " + revision + " not found"));
        return load(
                target.spec(),
                UnknownKeyPolicy.WARN,
                call.caller().identity().authid(),
                new ArrayList<>());
    }
}
