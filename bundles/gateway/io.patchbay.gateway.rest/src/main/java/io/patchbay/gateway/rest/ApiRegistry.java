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
import io.patchbay.support.health.Cause;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.support.spec.Quarantine;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.wamp.Uri;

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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compiles the stored specifications into a route table. A change builds a new table and swaps it
 * in atomically; in-flight requests continue with the old one. A specification that cannot be
 * deployed on this node, or does not fit into {@link MemoryPolicy#APIS}, is logged and remains
 * stored. Reads are thread-safe, and updates are serialized.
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
    private final MemoryAccount memory = NodeMemory.SHARED.root().openUnsheddable("the APIs");
    private final Predicate<Uri> isRealmMissing;
    private volatile Map<String, CompileResult> compiled = Map.of();
    private volatile ApiRouteTable routeTable = new ApiRouteTable();
    private volatile Map<String, String> errors = Map.of();
    private volatile @Nullable Catalog catalog;

    /**
     * @param api the compiled API, or {@code null} if compilation failed
     * @param origins its upstream servers
     */
    private record CompileResult(
            byte[] source, @Nullable CompiledApi api, List<String> origins, String error) {
        long bytes() {
            return api == null ? 0 : api.estimatedBytes();
        }
    }

    ApiRegistry(
            ApiSpecRepository repository,
            Supplier<Map<String, GatewayActionHandler>> actionTypes,
            Supplier<Collection<LoginEndpoints>> loginProviders,
            GatewayExchange.Services services,
            UpstreamClients clients,
            IntSupplier nodeCount,
            Predicate<Uri> isRealmMissing,
            Consumer<Boolean> setRouteEnabled) {
        this.isRealmMissing = isRealmMissing;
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

    /** Returns the errors of APIs that are not fully served by this node, by API ID. */
    Map<String, String> errors() {
        var all = new HashMap<>(errors);
        compiled.forEach(
                (id, result) -> {
                    if (result.api != null && isRealmMissing.test(result.api.realm())) {
                        all.put(id, Cause.missingRealm(result.api.realm()));
                    }
                });
        return all;
    }

    /** Updates the problems. Must be called periodically, because realms come and go. */
    synchronized void reportErrors() {
        problems.replaceAll(ProblemKind.API_FAILED, errors());
    }

    /** Returns the status of the upstream servers of an API. */
    List<Map<String, Object>> upstreams(String id) {
        CompileResult result = compiled.get(id);
        return result == null
                ? List.of()
                : result.origins.stream().map(clients.health()::status).toList();
    }

    /** Rebuilds the route table from the store, compiling only the specifications that changed. */
    void refresh() {
        refresh(Set.of());
    }

    /**
     * Like {@link #refresh()}. Also compiles the APIs whose action types were replaced, and those
     * that have failed, because a plug-in or memory may have become available.
     *
     * @param staleIds further APIs to compile
     */
    synchronized void refresh(Set<String> staleIds) {
        var results = new TreeMap<String, CompileResult>();
        var newErrors = new HashMap<String, String>();
        repository.corruptIds().forEach(id -> newErrors.put(id, "its record is corrupt"));
        Map<String, byte[]> sources = repository.all();
        Collection<GatewayActionHandler> types = actionTypes.get().values();
        // The APIs that are being served keep their memory.
        compiled.forEach(
                (id, result) -> {
                    if (result.api != null
                            && Arrays.equals(result.source, sources.get(id))
                            && !staleIds.contains(id)
                            && actions(result.api).map(Action::type).allMatch(types::contains)) {
                        results.put(id, result);
                    }
                });
        long bytes = bytesOf(results.values());
        for (Map.Entry<String, byte[]> stored : sources.entrySet()) {
            if (!results.containsKey(stored.getKey())) {
                CompileResult result = compileStored(stored.getValue(), bytes);
                bytes += result.bytes();
                results.put(stored.getKey(), result);
                if (result.api == null) {
                    newErrors.put(stored.getKey(), result.error);
                }
            }
        }
        memory.adjust(bytes - memory.bytes());
        ApiRouteTableBuilder routes = addRoutes(results.values());
        routeTable = routes.table();
        clients.retain(
                results.values().stream()
                        .flatMap(result -> Stream.ofNullable(result.api))
                        .flatMap(ApiRegistry::forwardActions)
                        .toList(),
                results.values().stream()
                        .flatMap(result -> result.origins.stream())
                        .collect(Collectors.toSet()));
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
        reportErrors();
        setRouteEnabled.accept(results.values().stream().anyMatch(result -> result.api != null));
    }

    private static long bytesOf(Collection<CompileResult> results) {
        return results.stream().mapToLong(CompileResult::bytes).sum();
    }

    /** Throws a {@link ConfigException} unless APIs of this estimated size fit into the budget. */
    static void requireRoom(long bytes) {
        long limit = MemoryPolicy.APIS.bytes();
        if (bytes > limit) {
            throw new ConfigException(
                    "the APIs would take about %d MiB, but this node's heap allows %d MiB; remove APIs or operations, or increase the heap"
                            .formatted(Math.ceilDiv(bytes, 1 << 20), limit >> 20));
        }
    }

    private static Stream<ForwardTemplates> forwardActions(CompiledApi api) {
        return actions(api).flatMap(action -> action.forward().stream());
    }

    private static Stream<Action> actions(CompiledApi api) {
        return api.versions().stream()
                .flatMap(version -> version.resources().stream())
                .flatMap(resource -> resource.operations().values().stream())
                .flatMap(operation -> operation.action().stream());
    }

    /** Stops reporting problems, and closes the idle upstream connections. */
    void close() {
        clients.close();
        memory.close();
        problems.close();
    }

    private CompileResult compileStored(byte[] source, long usedBytes) {
        try {
            return Quarantine.attempt(
                    () -> {
                        Map<String, Object> spec = SpecRevision.decode(source).spec();
                        requireRoom(usedBytes + ApiCompiler.estimateBytes(spec));
                        CompiledApi api = compile(spec, UnknownKeyPolicy.WARN);
                        List<String> origins =
                                forwardActions(api)
                                        .flatMap(it -> it.origins().stream())
                                        .distinct()
                                        .toList();
                        return new CompileResult(source, api, origins, "");
                    });
        } catch (ConfigException e) {
            return new CompileResult(source, null, List.of(), String.valueOf(e.getMessage()));
        }
    }

    CompiledApi compile(Map<String, Object> spec, UnknownKeyPolicy unknownKeys) {
        requireRoom(ApiCompiler.estimateBytes(spec));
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
     * Rejects new API revisions that do not fit beside each other and the APIs that are not being
     * removed, because of their paths or their size.
     */
    synchronized void checkConflicts(List<CompiledApi> apis, List<String> removedIds) {
        var others = new HashMap<>(compiled);
        removedIds.forEach(others::remove);
        apis.forEach(api -> others.remove(api.id()));
        if (!apis.isEmpty()) {
            requireRoom(
                    bytesOf(others.values())
                            + apis.stream().mapToLong(CompiledApi::estimatedBytes).sum());
        }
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
