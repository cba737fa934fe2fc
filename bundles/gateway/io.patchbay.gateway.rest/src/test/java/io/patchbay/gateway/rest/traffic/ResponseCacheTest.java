package io.patchbay.gateway.rest.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.testkit.TestClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

class ResponseCacheTest {
    private static final HttpResponse OK = HttpResponse.of(200);

    private long now;
    private ResponseCache cache = cacheReading();

    private ResponseCache cacheReading(String... paths) {
        return new ResponseCache(
                Duration.ofSeconds(60), CacheScope.of(true, List.of(paths), false), () -> now);
    }

    private static HttpResponse put(
            ResponseCache cache, HttpRequest request, HttpResponse response, Map<?, ?> upstream) {
        return cache.put(request, response, upstream, cache.generation(request));
    }

    private static HttpRequest request(String... namesAndValues) {
        var headers = new HashMap<String, List<String>>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            headers.put(namesAndValues[i], List.of(namesAndValues[i + 1]));
        }
        return new HttpRequest("GET", "/x", Map.of(), headers, new byte[0], TestClient.local());
    }

    @Test
    void limitsTheTotalSizeOfAllOperations() {
        var large = new HttpResponse(200, Map.of(), new byte[60_000], Optional.empty());
        long fitting = ResponseCache.MAX_BYTES / large.body().length;
        List<ResponseCache> operations =
                Stream.generate(this::cacheReading).limit(2 * fitting).toList();

        operations.forEach(operation -> put(operation, request(), large, Map.of()));

        assertThat(operations.stream().flatMap(each -> each.get(request()).stream()).count())
                .isBetween(fitting / 2, fitting);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "x-other | 1 | 60",
                "cache-control | max-age=600 | 60",
                "cache-control | max-age=10 | 10",
                "cache-control | max-age=10, s-maxage=20 | 20",
                "age | 45 | 15",
                "expires | Thu, 01 Jan 2026 00:00:30 GMT | 30"
            })
    void servesResponseWhileItIsFresh(String header, String value, long freshS) {
        put(cache, request(), OK, Map.of(header, value, "date", "Thu, 01 Jan 2026 00:00:00 GMT"));

        now += Duration.ofSeconds(freshS).toNanos() - 1;
        assertThat(cache.get(request()).orElseThrow().headers().get("age"))
                .containsExactly(header.equals("age") ? "59" : Long.toString(freshS - 1));
        now++;
        assertThat(cache.get(request())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "set-cookie | id=1 | private, max-age=60",
                        "cache-control | Private | private, max-age=60",
                        "cache-control | private=\"a, b\" | private, max-age=60",
                "cache-control | no-store | private, no-store",
                        "cache-control | no-cache | public, no-cache, max-age=60",
                        "cache-control | max-age=soon | public, max-age=0",
                "expires | 0 | public, max-age=0", "vary | * | private, max-age=60",
                        "vary | X-Forwarded-For | private, max-age=60"
            })
    void doesNotReuseResponseThatTemplateOrUpstreamRestricts(
            String header, String value, String cacheControl) {
        HttpResponse own = put(cache, request(), OK.withHeader(header, value), Map.of());
        assertThat(cache.get(request())).isEmpty();
        HttpResponse forwarded = put(cache, request(), OK, Map.of(header, value));
        assertThat(cache.get(request())).isEmpty();

        assertThat(own.headers().get("cache-control")).containsExactly(cacheControl);
        assertThat(forwarded.headers().get("cache-control")).containsExactly(cacheControl);
    }

    @Test
    void requestWithCredentialsOrBodyBypassesCache() {
        for (HttpRequest special :
                List.of(request("authorization", "ann"), request("content-length", "2"))) {
            cache = cacheReading();
            assertThat(put(cache, special, OK, Map.of()).headers().get("cache-control"))
                    .containsExactly("private, max-age=60");
            assertThat(cache.get(request())).isEmpty();

            put(cache, request(), OK, Map.of());
            assertThat(cache.get(special)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "request.headers.x-tenant, '', public",
        "request.headers, '', private",
        "request.path, X-Tenant, public"
    })
    void separatesResponsesByHeadersThatAffectThem(String path, String vary, String scope) {
        cache = cacheReading(path);
        HttpResponse response =
                put(cache, request("x-tenant", "a"), OK.withHeader("vary", vary), Map.of());

        assertThat(cache.get(request("x-tenant", "a", "x-request-id", "1"))).isPresent();
        assertThat(cache.get(request("x-tenant", "b"))).isEmpty();
        assertThat(cache.get(request())).isEmpty();
        assertThat(response.headers().get("cache-control").getFirst()).startsWith(scope);
        assertThat(response.headers().get("vary").getFirst().contains("x-tenant"))
                .isEqualTo(scope.equals("public"));
    }

    @ParameterizedTest
    @CsvSource({"request", "request.peername", "security.session"})
    void doesNotShareResponseThatDependsOnClient(String path) {
        cache = cacheReading(path);
        put(cache, request(), OK, Map.of());

        assertThat(cache.get(request())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "cache-control, no-cache, false",
        "pragma, no-cache, false",
        "cache-control, max-age=5, false",
        "cache-control, max-age=20, true",
        "cache-control, min-fresh=55, false"
    })
    void honorsRequestDirectives(String header, String value, boolean isHit) {
        put(cache, request(), OK, Map.of());
        now += Duration.ofSeconds(10).toNanos();

        assertThat(cache.get(request(header, value)).isPresent()).isEqualTo(isHit);
    }

    @Test
    void doesNotStoreResponseToNoStoreRequest() {
        put(cache, request("cache-control", "no-store"), OK, Map.of());

        assertThat(cache.get(request())).isEmpty();
    }

    @Test
    void invalidatesAllVariantsOfPath() {
        put(cache, request("accept", "a/b"), OK, Map.of());

        cache.invalidate(request());

        assertThat(cache.get(request("accept", "a/b"))).isEmpty();
    }

    @Test
    void doesNotServeResponseThatWasRequestedBeforeInvalidation() {
        long generation = cache.generation(request());
        cache.invalidate(request());

        cache.put(request(), OK, Map.of(), generation);

        assertThat(cache.get(request())).isEmpty();
    }

    @Test
    void answersOnlySuccessfulResponsesWithNotModified() {
        HttpRequest conditional = request("if-none-match", "\"1\"");

        assertThat(
                        ResponseCache.applyIfNoneMatch(
                                        conditional, OK.withHeader("etag", "W/\"1\""))
                                .status())
                .isEqualTo(304);
        assertThat(
                        ResponseCache.applyIfNoneMatch(
                                        conditional,
                                        HttpResponse.of(404).withHeader("etag", "\"1\""))
                                .status())
                .isEqualTo(404);
    }

    @Test
    void doesNotStoreResponseWhoseUpstreamSetsSeveralCookies() {
        put(cache, request(), OK, Map.of("set-cookie", List.of("a=1", "b=2")));

        assertThat(cache.get(request())).isEmpty();
    }
}
