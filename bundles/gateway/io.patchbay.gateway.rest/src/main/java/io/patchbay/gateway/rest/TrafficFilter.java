package io.patchbay.gateway.rest;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.gateway.rest.spec.TrafficPolicy;
import io.patchbay.gateway.rest.traffic.RateLimiter;
import io.patchbay.gateway.rest.traffic.RateLimiter.Decision;
import io.patchbay.gateway.rest.traffic.RateLimiter.Scope;
import io.patchbay.gateway.rest.traffic.ResponseCache;
import io.patchbay.net.outbound.UpgradedConnection;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;

/**
 * Applies the rate limit, response cache and concurrency limit of an operation. Requests pass
 * straight through if none is configured.
 */
record TrafficFilter(TrafficPolicy policy) {
    private static final String TOO_MANY_REQUESTS = "bondy.error.too_many_requests";
    private static final String UNAVAILABLE = "wamp.error.unavailable";

    /** The rest of the request processing. */
    @FunctionalInterface
    interface Next {
        /**
         * @param cached the response to send instead of running the action, once the realm has
         *     admitted the client
         */
        CompletionStage<HttpResponse> handle(Optional<HttpResponse> cached);
    }

    CompletionStage<HttpResponse> filter(HttpRequest request, Next next) {

        if (policy.rate().isEmpty() || !appliesBeforeAuthentication(policy.rate().get().scope())) {
            return applyCache(request, next);
        }
        RateLimiter rateLimiter = policy.rate().get();
        String key =
                rateLimiter.scope() == Scope.ADDRESS
                        ? request.connection().address().map(InetAddress::getHostAddress).orElse("")
                        : "";
        Decision decision = rateLimiter.tryAcquire(key);
        return decision.isAllowed()
                ? applyCache(request, next)
                        .thenApply(result -> withRateLimitHeaders(result, rateLimiter, decision))
                : completedStage(tooManyRequests(rateLimiter, decision));
    }

    /**
     * Returns whether the rate limit key is available before authentication, which is not the case
     * for users and API keys.
     */
    static boolean appliesBeforeAuthentication(Scope scope) {
        return scope == Scope.ADDRESS || scope == Scope.ROUTE;
    }

    static HttpResponse withRateLimitHeaders(
            HttpResponse result, RateLimiter rateLimiter, Decision decision) {
        String state = "\"default\";r=" + decision.remaining() + ";t=" + decision.resetSeconds();
        return result.withHeader("ratelimit-policy", rateLimiter.policyHeader())
                .withHeader("ratelimit", state);
    }

    static HttpResponse tooManyRequests(RateLimiter rateLimiter, Decision decision) {
        HttpResponse result =
                GatewayException.response(429, TOO_MANY_REQUESTS, "too many requests");
        return withRateLimitHeaders(result, rateLimiter, decision)
                .withHeader("retry-after", Long.toString(decision.resetSeconds()));
    }

    private CompletionStage<HttpResponse> applyCache(HttpRequest request, Next next) {
        if (policy.cache().isEmpty() || !request.method().equals("GET")) {
            return applyConcurrencyLimit(request, next);
        }
        Optional<HttpResponse> cached = policy.cache().get().get(request);
        CompletionStage<HttpResponse> result =
                cached.isPresent() ? next.handle(cached) : applyConcurrencyLimit(request, next);
        return result.thenApply(response -> ResponseCache.applyIfNoneMatch(request, response));
    }

    private CompletionStage<HttpResponse> applyConcurrencyLimit(HttpRequest request, Next next) {
        if (policy.concurrency().isEmpty()) {
            return next.handle(Optional.empty());
        }
        Semaphore permits = policy.concurrency().get();
        return permits.tryAcquire()
                ? next.handle(Optional.empty())
                        .whenComplete((result, failure) -> release(permits, request, result))
                : completedStage(unavailable("too many concurrent requests"));
    }

    /** Releases the permit when the response ends, or its WebSocket tunnel closes. */
    private static void release(
            Semaphore permits, HttpRequest request, @Nullable HttpResponse response) {
        Optional<UpgradedConnection> tunnel = UpgradedConnection.of(response);
        if (tunnel.isPresent()) {
            tunnel.get().onClose(permits::release);
        } else if (response != null && response.stream().isPresent()) {
            request.exchange().onEnd(permits::release);
        } else {
            permits.release();
        }
    }

    static HttpResponse unavailable(String message) {
        return GatewayException.response(503, UNAVAILABLE, message).withHeader("retry-after", "1");
    }
}
