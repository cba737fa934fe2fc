package io.patchbay.gateway.rest;

import io.patchbay.api.contract.Catalog;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.LoginEndpoints;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.gateway.rest.openapi.OpenApiExporter;
import io.patchbay.gateway.rest.route.ApiRouteTable;
import io.patchbay.gateway.rest.route.PathEndpoint;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.ApiResource;
import io.patchbay.gateway.rest.spec.ApiVersion;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.gateway.rest.spec.SecurityScheme;
import io.patchbay.http.spi.PathPattern;
import io.patchbay.json.Json;
import io.patchbay.support.http.CorsPolicy;
import io.patchbay.support.plugin.PluginGuard;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Adds the resources, login endpoints and OpenAPI documents of APIs to a new route table. Not
 * thread-safe.
 */
final class ApiRouteTableBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(ApiRouteTableBuilder.class);

    private final GatewayExchange.Services services;
    private final Collection<LoginEndpoints> loginProviders;
    private final @Nullable Catalog catalog;
    private final ApiRouteTable table = new ApiRouteTable();
    private final Map<String, String> errors = new HashMap<>();

    ApiRouteTableBuilder(
            GatewayExchange.Services services,
            Collection<LoginEndpoints> loginProviders,
            @Nullable Catalog catalog) {
        this.services = services;
        this.loginProviders = loginProviders;
        this.catalog = catalog;
    }

    ApiRouteTable table() {
        return table;
    }

    /** Returns the last error of each API that could be added only partially, by API ID. */
    Map<String, String> errors() {
        return errors;
    }

    void add(CompiledApi api) {
        boolean isWeighted =
                api.versions().stream()
                        .anyMatch(version -> version.source().containsKey("traffic"));
        var weighted = new HashMap<PathPattern, WeightedEndpoint>();
        for (ApiVersion version : api.versions()) {
            var securitySchemes = new HashSet<SecurityScheme>();
            for (ApiResource resource : version.resources()) {
                for (ApiOperation operation : resource.operations().values()) {
                    securitySchemes.add(operation.requestPolicy().security());
                }
                var endpoint = new ResourceEndpoint(resource, services);
                for (PathPattern path : paths(version, resource.patterns())) {
                    if (isWeighted) {
                        weighted.computeIfAbsent(path, key -> addWeighted(api, key))
                                .add(version, endpoint);
                    } else {
                        addResource(api, path, endpoint);
                    }
                }
            }
            securitySchemes.forEach(security -> addLogin(api, version, security));
            addIfAbsent(api, version, "/openapi.json", new OpenApiHandler(api, version, catalog));
        }
    }

    /** Exports the document when it is first requested, because every change builds a new table. */
    private static final class OpenApiHandler implements HttpHandler {
        private final Supplier<Object> exporter;
        private @Nullable CompletableFuture<HttpResponse> response;

        OpenApiHandler(CompiledApi api, ApiVersion version, @Nullable Catalog catalog) {
            exporter =
                    () ->
                            new OpenApiExporter(api, version, false)
                                    .withContracts(catalog)
                                    .document();
        }

        @Override
        public synchronized CompletionStage<HttpResponse> handle(HttpRequest request) {
            if (response == null) {
                response =
                        CompletableFuture.supplyAsync(
                                () ->
                                        HttpResponse.of(
                                                200,
                                                "application/json",
                                                Json.write(exporter.get())),
                                Thread::startVirtualThread);
            }
            return response.copy();
        }
    }

    private WeightedEndpoint addWeighted(CompiledApi api, PathPattern path) {
        var endpoint = new WeightedEndpoint();
        addResource(api, path, endpoint);
        return endpoint;
    }

    private void addResource(CompiledApi api, PathPattern path, PathEndpoint endpoint) {
        PathPattern existing = table.add(api.host(), path, endpoint).orElse(null);
        if (existing != null) {
            errors.put(api.id(), "path " + path + " conflicts with existing route " + existing);
        }
    }

    /** Adds the login endpoints of a security scheme, which all paths of the version share. */
    private void addLogin(CompiledApi api, ApiVersion version, SecurityScheme security) {
        for (LoginEndpoints provider : loginProviders) {
            if (!provider.type().equals(security.type())) {
                continue;
            }
            try {
                var endpoints = provider.endpoints(version.realm(), security.settings());
                List<CorsPolicy> cors = corsPolicies(version, security.type());
                for (var endpoint : endpoints.entrySet()) {
                    HttpHandler handler = PluginGuard.guard(HttpHandler.class, endpoint.getValue());
                    addLoginEndpoint(
                            api, version, endpoint.getKey(), CorsPolicy.wrap(cors, handler));
                }
            } catch (IllegalArgumentException e) {
                errors.put(api.id(), "invalid security settings: " + e.getMessage());
            } catch (RuntimeException e) {
                PluginGuard.logFailure(
                        LOG, "Login endpoints of API " + api.id() + " failed", provider, e);
                errors.put(api.id(), "the provider of its login endpoints failed: " + e);
            }
        }
    }

    /** Returns the CORS policies of the paths that use the security type. */
    private static List<CorsPolicy> corsPolicies(ApiVersion version, String type) {
        var policies = new LinkedHashSet<CorsPolicy>();
        for (ApiResource resource : version.resources()) {
            for (ApiOperation operation : resource.operations().values()) {
                if (operation.requestPolicy().security().type().equals(type)) {
                    resource.cors()
                            .or(() -> corsOfHeaders(operation.requestPolicy().headers()))
                            .ifPresent(policies::add);
                }
            }
        }
        return List.copyOf(policies);
    }

    /** Bondy's specifications configure CORS through fixed response headers. */
    private static Optional<CorsPolicy> corsOfHeaders(Map<String, Object> headers) {
        if (!(headers.get("access-control-allow-origin") instanceof String origin)) {
            return Optional.empty();
        }
        String credentials = String.valueOf(headers.get("access-control-allow-credentials"));
        return Optional.of(
                new CorsPolicy(
                        Set.of(origin),
                        credentials.equals("true") && !origin.equals("*"),
                        String.valueOf(
                                headers.getOrDefault(
                                        "access-control-allow-headers",
                                        CorsPolicy.DEFAULT_HEADERS)),
                        CorsPolicy.DEFAULT_MAX_AGE_SECONDS));
    }

    private void addLoginEndpoint(
            CompiledApi api, ApiVersion version, String path, HttpHandler handler) {
        addIfAbsent(api, version, path, handler);
        if (path.startsWith(LoginEndpoints.WELL_KNOWN)) {
            RequestHandling handling = RequestHandling.aggregated(handler);
            PathPattern prefix = PathPattern.parse(path).getFirst();
            for (PathPattern base : version.basePaths()) {
                table.add(api.host(), prefix.append(base), (head, bindings) -> handling);
            }
        }
    }

    /** Adds a handler below each base path, leaving existing routes in place. */
    private void addIfAbsent(
            CompiledApi api, ApiVersion version, String path, HttpHandler handler) {
        RequestHandling handling = RequestHandling.aggregated(handler);
        for (PathPattern fullPath : paths(version, PathPattern.parse(path))) {
            table.add(api.host(), fullPath, (head, bindings) -> handling);
        }
    }

    private static List<PathPattern> paths(ApiVersion version, List<PathPattern> relativePaths) {
        return relativePaths.stream()
                .flatMap(path -> version.basePaths().stream().map(base -> base.append(path)))
                .toList();
    }
}
