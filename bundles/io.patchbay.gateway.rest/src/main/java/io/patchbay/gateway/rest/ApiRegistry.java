package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.LoginEndpoints;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.gateway.rest.ApiSpecRepository.SpecRevision;
import io.patchbay.gateway.rest.openapi.OpenApiExporter;
import io.patchbay.gateway.rest.route.ApiRouteTable;
import io.patchbay.gateway.rest.route.PathEndpoint;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.ApiResource;
import io.patchbay.gateway.rest.spec.ApiVersion;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.gateway.rest.spec.SecurityScheme;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.PathPattern;
import io.patchbay.support.plugin.Plugins;
import io.patchbay.support.spec.UnknownKeyPolicy;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Compiles the stored specifications into a route table. A change builds a new table and swaps it
 * in atomically; in-flight requests continue with the old one. A specification that cannot be
 * deployed on this node is logged and remains stored. Reads are thread-safe, and updates are
 * serialized.
 */
final class ApiRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(ApiRegistry.class);

    private final ApiSpecRepository repository;
    private final Supplier<Map<String, GatewayActionHandler>> actionTypes;
    private final Supplier<Collection<LoginEndpoints>> loginProviders;
    private final GatewayExchange.Services services;
    private final IntSupplier nodeCount;
    private final Consumer<Boolean> setRouteEnabled;
    private Map<String, CompileResult> compiled = Map.of();
    private volatile ApiRouteTable routeTable = new ApiRouteTable();
    private volatile Map<String, String> errors = Map.of();

    /**
     * @param api the compiled API, or {@code null} if compilation failed
     */
    private record CompileResult(byte[] source, @Nullable CompiledApi api, String error) {}

    ApiRegistry(
            ApiSpecRepository repository,
            Supplier<Map<String, GatewayActionHandler>> actionTypes,
            Supplier<Collection<LoginEndpoints>> loginProviders,
            GatewayExchange.Services services,
            IntSupplier nodeCount,
            Consumer<Boolean> setRouteEnabled) {
        this.repository = repository;
        this.actionTypes = actionTypes;
        this.loginProviders = loginProviders;
        this.services = services;
        this.nodeCount = nodeCount;
        this.setRouteEnabled = setRouteEnabled;
    }

    ApiRouteTable routeTable() {
        return routeTable;
    }

    /** Returns the errors of APIs that are not fully deployed on this node, by API ID. */
    Map<String, String> errors() {
        return errors;
    }

    /**
     * Rebuilds the route table from the store, compiling the specifications that changed.
     *
     * @param recompileAll whether to compile unchanged specifications too, for example after the
     *     action types changed
     */
    synchronized void refresh(boolean recompileAll) {
        var results = new TreeMap<String, CompileResult>();
        var newErrors = new HashMap<String, String>();
        for (Map.Entry<String, byte[]> stored : repository.all().entrySet()) {
            CompileResult result = compiled.get(stored.getKey());
            if (recompileAll
                    || result == null
                    || !Arrays.equals(result.source, stored.getValue())) {
                result = compileStored(stored.getValue());
            }
            results.put(stored.getKey(), result);
            if (result.api == null) {
                newErrors.put(stored.getKey(), result.error);
            }
        }
        routeTable = buildRouteTable(results.values(), newErrors);
        for (Map.Entry<String, String> error : newErrors.entrySet()) {
            if (!error.getValue().equals(errors.get(error.getKey()))) {
                LOG.error(
                        "Failed to deploy API {}: {}; it remains stored",
                        error.getKey(),
                        error.getValue());
            }
        }
        compiled = results;
        errors = newErrors;
        setRouteEnabled.accept(results.values().stream().anyMatch(result -> result.api != null));
    }

    private CompileResult compileStored(byte[] source) {
        try {
            Map<String, Object> spec = SpecRevision.decode(source).spec();
            return new CompileResult(source, compile(spec, UnknownKeyPolicy.WARN), "");
        } catch (InvalidJsonException | RuntimeException e) {
            return new CompileResult(source, null, String.valueOf(e.getMessage()));
        }
    }

    CompiledApi compile(Map<String, Object> spec, UnknownKeyPolicy unknownKeys) {
        return new ApiCompiler(actionTypes.get(), nodeCount).compile(spec, unknownKeys);
    }

    /** Rejects path conflicts among new API revisions and with the other APIs. */
    synchronized void checkConflicts(List<CompiledApi> apis) {
        var others = new HashMap<>(compiled);
        apis.forEach(api -> others.remove(api.id()));
        var newErrors = new HashMap<String, String>();
        ApiRouteTable table = buildRouteTable(others.values(), new HashMap<>());
        for (CompiledApi api : apis) {
            add(api, table, newErrors);
            if (!newErrors.isEmpty()) {
                throw ConfigReader.at("API " + api.id(), "/versions", "")
                        .error("cannot be deployed: " + newErrors.get(api.id()));
            }
        }
    }

    private ApiRouteTable buildRouteTable(
            Collection<CompileResult> results, Map<String, String> newErrors) {
        var table = new ApiRouteTable();
        for (CompileResult result : results) {
            if (result.api != null) {
                add(result.api, table, newErrors);
            }
        }
        return table;
    }

    private void add(CompiledApi api, ApiRouteTable table, Map<String, String> newErrors) {
        boolean isWeighted =
                api.versions().stream()
                        .anyMatch(version -> version.source().containsKey("traffic"));
        var weightedEndpoints = new HashMap<String, WeightedEndpoint>();
        for (ApiVersion version : api.versions()) {
            var securitySchemes = new HashSet<SecurityScheme>();
            for (ApiResource resource : version.resources()) {
                for (ApiOperation operation : resource.operations().values()) {
                    securitySchemes.add(operation.requestPolicy().security());
                }
                var endpoint = new ResourceEndpoint(resource, services);
                for (PathPattern path : paths(version, resource.patterns())) {
                    WeightedEndpoint previous = weightedEndpoints.get(path.toString());
                    if (previous != null) {
                        previous.add(version, endpoint);
                        continue;
                    }
                    PathEndpoint served = endpoint;
                    if (isWeighted) {
                        var weighted = new WeightedEndpoint();
                        weighted.add(version, endpoint);
                        weightedEndpoints.put(path.toString(), weighted);
                        served = weighted;
                    }
                    Optional<PathPattern> existing = table.add(api.host(), path, served);
                    existing.ifPresent(
                            other -> newErrors.put(api.id(), conflictMessage(path, other)));
                }
            }
            securitySchemes.forEach(security -> addLogin(api, version, security, table, newErrors));
            addOpenApiRoute(api, version, table);
        }
    }

    private static List<PathPattern> paths(ApiVersion version, List<PathPattern> relativePaths) {
        return relativePaths.stream()
                .flatMap(path -> version.basePaths().stream().map(base -> base.append(path)))
                .toList();
    }

    /** Adds {@code /openapi.json}, unless the API defines that path itself. */
    private static void addOpenApiRoute(CompiledApi api, ApiVersion version, ApiRouteTable table) {
        byte[] document = Json.write(new OpenApiExporter(api, version, false).document());
        HttpResponse response = HttpResponse.of(200, "application/json", document);
        RequestHandling handling =
                RequestHandling.aggregated(request -> CompletableFuture.completedStage(response));
        for (PathPattern path : paths(version, PathPattern.parse("/openapi.json"))) {
            table.add(api.host(), path, (head, bindings) -> handling);
        }
    }

    private static String conflictMessage(PathPattern path, PathPattern existing) {
        return "path " + path + " conflicts with existing route " + existing;
    }

    /**
     * Adds the login endpoints of a security scheme. Existing routes are left in place, since all
     * paths share these endpoints.
     */
    private void addLogin(
            CompiledApi api,
            ApiVersion version,
            SecurityScheme security,
            ApiRouteTable table,
            Map<String, String> newErrors) {
        for (LoginEndpoints provider : loginProviders.get()) {
            if (provider.type().equals(security.type())) {
                try {
                    provider.endpoints(version.realm(), security.settings())
                            .forEach(
                                    (path, handler) ->
                                            addLogin(
                                                    api,
                                                    version,
                                                    path,
                                                    Plugins.guard(HttpHandler.class, handler),
                                                    table));
                } catch (IllegalArgumentException e) {
                    newErrors.put(api.id(), "invalid security settings: " + e.getMessage());
                } catch (RuntimeException e) {
                    Plugins.logFailure(
                            LOG, "Login endpoints of API " + api.id() + " failed", provider, e);
                    newErrors.put(api.id(), "the provider of its login endpoints failed: " + e);
                }
            }
        }
    }

    private static void addLogin(
            CompiledApi api,
            ApiVersion version,
            String path,
            HttpHandler handler,
            ApiRouteTable table) {
        RequestHandling handling = RequestHandling.aggregated(handler);
        for (PathPattern fullPath : paths(version, PathPattern.parse(path))) {
            table.add(api.host(), fullPath, (head, bindings) -> handling);
        }
    }
}
