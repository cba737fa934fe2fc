package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.gateway.rest.traffic.CacheScope;
import io.patchbay.gateway.rest.traffic.CircuitBreakerRegistry;
import io.patchbay.gateway.rest.traffic.RateLimitBuckets;
import io.patchbay.gateway.rest.traffic.RateLimiter;
import io.patchbay.gateway.rest.traffic.ResponseCache;
import io.patchbay.jsonschema.CompiledSchema;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.IntSupplier;

/**
 * The rate limit, concurrency limit, circuit breaker, cache and body schema shared by all requests
 * for an operation.
 */
public record TrafficPolicy(
        Optional<RateLimiter> rate,
        Optional<Semaphore> concurrency,
        Optional<CircuitBreakerRegistry.Policy> breaker,
        Optional<ResponseCache> cache,
        Optional<CompiledSchema> schema) {

    /**
     * @param cacheScope what the responses of the operation depend on
     * @param nodeCount supplies the current number of cluster nodes
     */
    static TrafficPolicy of(
            SpecScope scope, NamedSchemas schemas, CacheScope cacheScope, IntSupplier nodeCount) {
        return new TrafficPolicy(
                scope.findObject("rate_limit").map(node -> parseRateLimit(node, nodeCount)),
                scope.has("concurrency")
                        ? Optional.of(new Semaphore(scope.getInt("concurrency", 1)))
                        : Optional.empty(),
                scope.findObject("circuit_breaker").map(TrafficPolicy::parseCircuitBreaker),
                scope.findObject("cache")
                        .map(node -> SpecScope.maxAge(node, 0))
                        .map(maxAge -> new ResponseCache(maxAge, cacheScope, System::nanoTime)),
                scope.has("request_schema")
                        ? Optional.of(parseSchema(scope, schemas))
                        : Optional.empty());
    }

    private static RateLimiter parseRateLimit(ConfigReader node, IntSupplier nodeCount) {
        String by = node.get("by").asString("address").toUpperCase(Locale.ROOT);
        for (RateLimiter.Scope candidate : RateLimiter.Scope.values()) {
            if (candidate.name().equals(by)) {
                return new RateLimiter(
                        node.getLong("requests", 1, Long.MAX_VALUE),
                        Duration.ofSeconds(node.getLong("window_s", 60, 1, Long.MAX_VALUE)),
                        candidate,
                        node.get("shared").asBoolean(false) ? nodeCount : () -> 1,
                        RateLimitBuckets.SHARED);
            }
        }
        throw node.invalid("by", "address, user, key or route");
    }

    private static CircuitBreakerRegistry.Policy parseCircuitBreaker(ConfigReader node) {
        return new CircuitBreakerRegistry.Policy(
                (int) node.getLong("failures", 5, 1, Long.MAX_VALUE),
                Duration.ofMillis(node.getLong("pause_ms", 10_000, 1, Long.MAX_VALUE)));
    }

    private static CompiledSchema parseSchema(SpecScope scope, NamedSchemas schemas) {
        Object document = scope.constantValue("request_schema");
        try {
            return schemas.compile(document == null ? true : document);
        } catch (IllegalArgumentException e) {
            throw scope.invalid("request_schema", document, String.valueOf(e.getMessage()));
        }
    }
}
