package io.patchbay.gateway.rest.spec;

import io.patchbay.gateway.rest.traffic.BodySchema;
import io.patchbay.gateway.rest.traffic.CircuitBreakers;
import io.patchbay.gateway.rest.traffic.ConcurrencyLimiter;
import io.patchbay.gateway.rest.traffic.RateLimiter;
import io.patchbay.gateway.rest.traffic.ResponseCache;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * The rate limit, concurrency limit, circuit breaker, cache and body schema shared by all requests
 * for an operation.
 */
public record TrafficPolicy(
        Optional<RateLimiter> rate,
        Optional<ConcurrencyLimiter> concurrency,
        Optional<CircuitBreakers.Policy> breaker,
        Optional<ResponseCache> cache,
        Optional<BodySchema> schema) {

    /**
     * @param isPublic whether responses are the same for all clients and can be cached by the
     *     gateway
     * @param nodeCount supplies the current number of cluster nodes
     */
    static TrafficPolicy of(SpecScope scope, boolean isPublic, IntSupplier nodeCount)
            throws InvalidSpecException {
        return new TrafficPolicy(
                scope.has("rate_limit")
                        ? Optional.of(parseRateLimit(scope.getObject("rate_limit"), nodeCount))
                        : Optional.empty(),
                scope.has("concurrency")
                        ? Optional.of(new ConcurrencyLimiter(scope.getInt("concurrency", 1)))
                        : Optional.empty(),
                scope.has("circuit_breaker")
                        ? Optional.of(parseCircuitBreaker(scope.getObject("circuit_breaker")))
                        : Optional.empty(),
                scope.has("cache")
                        ? Optional.of(parseCache(scope.getObject("cache"), isPublic))
                        : Optional.empty(),
                scope.has("request_schema") ? Optional.of(parseSchema(scope)) : Optional.empty());
    }

    /** Returns whether no rate limit, concurrency limit or cache is configured. */
    public boolean isPassThrough() {
        return rate.isEmpty() && concurrency.isEmpty() && cache.isEmpty();
    }

    private static RateLimiter parseRateLimit(SpecNode node, IntSupplier nodeCount)
            throws InvalidSpecException {
        String by = node.getString("by", "address").toUpperCase(Locale.ROOT);
        for (RateLimiter.Scope candidate : RateLimiter.Scope.values()) {
            if (candidate.name().equals(by)) {
                return new RateLimiter(
                        node.getLong("requests", 1, 0),
                        Duration.ofSeconds(node.getLong("window_s", 1, 60)),
                        candidate,
                        node.getBoolean("shared", false) ? nodeCount : () -> 1,
                        System::nanoTime);
            }
        }
        throw node.invalid("by", "address, user, key or route");
    }

    private static CircuitBreakers.Policy parseCircuitBreaker(SpecNode node)
            throws InvalidSpecException {
        return new CircuitBreakers.Policy(
                (int) node.getLong("failures", 1, 5),
                Duration.ofMillis(node.getLong("pause_ms", 1, 10_000)));
    }

    private static ResponseCache parseCache(SpecNode node, boolean isPublic)
            throws InvalidSpecException {
        Duration maxAge = Duration.ofSeconds(node.getLong("max_age", 0, 0));
        return new ResponseCache(maxAge, isPublic, System::nanoTime);
    }

    private static BodySchema parseSchema(SpecScope scope) throws InvalidSpecException {
        Object document = scope.constantValue("request_schema");
        try {
            return new BodySchema(document == null ? true : document);
        } catch (IllegalArgumentException e) {
            throw new InvalidSpecException(
                    scope.node().pointerTo("request_schema"),
                    document,
                    String.valueOf(e.getMessage()));
        }
    }
}
