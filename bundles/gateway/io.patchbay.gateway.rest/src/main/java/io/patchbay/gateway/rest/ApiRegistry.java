package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.contract.Catalog;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.api.http.LoginEndpoints;
import io.patchbay.gateway.rest.ApiSpecRepository.SpecRevision;
import io.patchbay.gateway.rest.action.ForwardTemplates;
import io.patchbay.gateway.rest.action.UpstreamClients;
import io.patchbay.gateway.rest.route.ApiRouteTable;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.gateway.rest.spec.ApiOperation.Action;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.spec.Quarantine;
import io.patchbay.support.spec.UnknownKeyPolicy;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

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
    private final UpstreamClients clients;
    private final IntSupplier nodeCount;
    private final Consumer<Boolean> setRouteEnabled;
    private final ApiFileSecrets fileSecrets = new ApiFileSecrets();
    private final ProblemReporter problems = new ProblemReporter();
    private volatile Map<String, CompileResult> compiled = Map.of();
    private volatile ApiRouteTable routeTable = new ApiRouteTable();
    private volatile Map<String, String> errors = Map.of();
    private volatile @Nullable Catalog catalog;

    /**
     * @param api the compiled API, or {@code null} if compilation failed
     */
    private record CompileResult(byte[] source, @Nullable CompiledApi api, String error) {}

    ApiRegistry(
            ApiSpecRepository repository,
            Supplier<Map<String, GatewayActionHandler>> actionTypes,
            Supplier<Collection<LoginEndpoints>> loginProviders,
            GatewayExchange.Services services,
            UpstreamClients clients,
            IntSupplier nodeCount,
            Consumer<Boolean> setRouteEnabled) {
        this.repository = repository;
        this.actionTypes = actionTypes;
        this.loginProviders = loginProviders;
        this.services = services;
        this.clients = clients;
        this.nodeCount = nodeCount;
        this.setRouteEnabled = setRouteEnabled;
    }

    /** Returns the IDs of all stored APIs. */
    Set<String> ids() {
        return compiled.keySet();
    }

    ApiFileSecrets fileSecrets() {
        return fileSecrets;
    }

    /** Returns the source of types for OpenAPI documents, or {@code null} if there is none. */
    @Nullable Catalog catalog() {
        return catalog;
    }

    /** Sets the catalog for the next {@link #refresh}. */
    void setCatalog(@Nullable Catalog current) {
        catalog = current;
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
        repository.corruptIds().forEach(id -> newErrors.put(id, "its record is corrupt"));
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
        ApiRouteTableBuilder routes = addRoutes(results.values());
        routeTable = routes.table();
        clients.retain(
                results.values().stream()
                        .flatMap(result -> Stream.ofNullable(result.api))
                        .flatMap(ApiRegistry::forwardActions)
                        .toList());
        newErrors.putAll(routes.errors());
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
        problems.replaceAll(ProblemKind.API_FAILED, newErrors);
        setRouteEnabled.accept(results.values().stream().anyMatch(result -> result.api != null));
    }

    private static Stream<ForwardTemplates> forwardActions(CompiledApi api) {
        return api.versions().stream()
                .flatMap(version -> version.resources().stream())
                .flatMap(resource -> resource.operations().values().stream())
                .flatMap(operation -> operation.action().flatMap(Action::forward).stream());
    }

    /** Stops reporting problems, and closes the idle upstream connections. */
    void close() {
        clients.close();
        problems.close();
    }

    private CompileResult compileStored(byte[] source) {
        try {
            CompiledApi api =
                    Quarantine.attempt(
                            () ->
                                    compile(
                                            SpecRevision.decode(source).spec(),
                                            UnknownKeyPolicy.WARN));
            return new CompileResult(source, api, "");
        } catch (ConfigException e) {
            return new CompileResult(source, null, String.valueOf(e.getMessage()));
        }
    }

    CompiledApi compile(Map<String, Object> spec, UnknownKeyPolicy unknownKeys) {
        CompiledApi api =
                new ApiCompiler(actionTypes.get(), nodeCount)
                        .compile(fileSecrets.resolve(spec), unknownKeys);
        if (unknownKeys == UnknownKeyPolicy.REJECT) {
            // A stored API is deployed regardless, and its client reports a file that is missing.
            forwardActions(api).forEach(clients::validate);
        }
        return api;
    }

    /**
     * Rejects path conflicts among new API revisions and with the other APIs that are not being
     * removed.
     */
    synchronized void checkConflicts(List<CompiledApi> apis, List<String> removedIds) {
        var others = new HashMap<>(compiled);
        removedIds.forEach(others::remove);
        apis.forEach(api -> others.remove(api.id()));
        ApiRouteTableBuilder routes = addRoutes(others.values());
        for (CompiledApi api : apis) {
            routes.add(api);
            String error = routes.errors().get(api.id());
            if (error != null) {
                throw ConfigReader.at("API " + api.id(), "/versions", "")
                        .error("cannot be deployed: " + error);
            }
        }
    }

    private ApiRouteTableBuilder addRoutes(Collection<CompileResult> results) {
        var routes = new ApiRouteTableBuilder(services, loginProviders.get(), catalog);
        for (CompileResult result : results) {
            if (result.api != null) {
                routes.add(result.api);
            }
        }
        return routes;
    }
}
