package io.patchbay.management.rest.api;

import static io.patchbay.management.rest.api.RouteMatchingTest.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.TargetUri;
import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

class AdminApiTest {
    private static final List<ManagementOperation> OPERATIONS =
            List.of(operation("GET /realms", 200), operation("POST /services/leave_cluster", 200));

    /** No test request has credentials, so no session service is needed. */
    private final AdminApi api = new AdminApi(null);

    AdminApiTest() {
        api.catalog = () -> OPERATIONS;
    }

    private static HttpRequest request(
            String method, String path, Map<String, List<String>> headers) {
        return new HttpRequest(
                method,
                new TargetUri("http", "admin.example", 18081, path, ""),
                path,
                Map.of(),
                headers,
                new byte[0],
                TestClient.local(),
                HttpExchange.NONE);
    }

    private int status(String method, Map<String, List<String>> headers) {
        String path = method.equals("GET") ? "/realms" : "/services/leave_cluster";
        return api.handle(request(method, path, headers)).toCompletableFuture().join().status();
    }

    @ParameterizedTest
    @CsvSource({
        "origin, https://evil.example",
        "origin, http://admin.example",
        "origin, 'null'",
        "sec-fetch-site, cross-site",
        "sec-fetch-site, same-site",
    })
    void rejectsCrossOriginWrites(String header, String value) {
        var headers = Map.of(header, List.of(value));

        assertThat(status("POST", headers)).isEqualTo(403);
        assertThat(status("GET", headers))
                .as("passes the CSRF check but requires authentication")
                .isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({
        "origin, http://admin.example:18081",
        "origin, https://admin.example:18081",
        "sec-fetch-site, same-origin",
        "sec-fetch-site, none",
        "user-agent, curl",
    })
    void sameOriginAndNonBrowserRequestsPassCsrfCheck(String header, String value) {
        assertThat(status("POST", Map.of(header, List.of(value)))).isEqualTo(401);
    }

    private static <T> T stub(Class<T> type, Map<String, Object> results) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> results.get(method.getName())));
    }

    @Test
    void listsOnlyKindsAndSeveritiesOfProblemsWithoutLogin() {
        try (var problems = new ProblemReporter()) {
            problems.raise(ProblemKind.BRIDGE_LINK_DOWN, "secret-link", "secret message");

            HttpResponse response =
                    api.handle(request("GET", "/problems", Map.of())).toCompletableFuture().join();

            assertThat(response.body())
                    .asString()
                    .contains("{\"kind\":\"bridge_link_down\",\"severity\":\"error\"}")
                    .doesNotContain("secret");
        }
    }

    @Test
    void refusesUploadOfTenantWithoutReadingIt() {
        LocalSession tenant =
                stub(
                        LocalSession.class,
                        Map.of(
                                "id", 1L,
                                "realm", Uri.of("shop"),
                                "identity", Identity.ofUser("ann", "password"),
                                "connection", TestClient.local()));
        var tenantApi =
                new AdminApi(stub(LocalSessions.class, Map.of("join", completedStage(tenant))));
        List<ManagementOperation> operations =
                List.of(
                        ManagementProcedure.onMaster("bundle.install", "Install a bundle")
                                .maxBodyBytes(48 << 20)
                                .route("POST /bundles")
                                .answers(call -> "")
                                .operation());
        tenantApi.catalog = () -> operations;
        var upload =
                new HttpRequest(
                        "POST",
                        new TargetUri("http", "admin.example", 18081, "/bundles", ""),
                        "/bundles",
                        Map.of(),
                        Map.of("authorization", List.of("Basic YW5uOnNlY3JldA==")),
                        new byte[0],
                        TestClient.local(),
                        stub(HttpExchange.class, Map.of("readBody", new CompletableFuture<>())));

        assertThat(tenantApi.handle(upload))
                .isCompletedWithValueMatching(response -> response.status() == 403);
    }

    @Test
    void returnsEncodedLocationOfCreatedResource() {
        AdminRoute add =
                new AdminRoutes(List.of(operation("POST /realms/{realm}/users", 201)))
                        .all()
                        .getFirst();
        HttpRequest request = request("POST", "/realms/a%2Fb/users", Map.of());

        HttpResponse response =
                AdminApi.response(add, request, Payload.of(Map.of("username", "c/d e")));

        assertThat(response.headers())
                .containsEntry("location", List.of("/realms/a%2Fb/users/c%2Fd%20e"));
    }

    @ParameterizedTest
    @CsvSource({
        "bondy.error.already_exists, 409",
        "wamp.error.no_such_realm, 404",
        "bondy.error.not_found, 404",
        "wamp.error.not_authorized, 403",
        "bondy.error.too_many_requests, 429",
        "wamp.error.system_shutdown, 503",
        "bondy.error.invalid_value, 400"
    })
    void mapsWampErrorToResponse(String error, int status) {
        HttpResponse response =
                AdminApiException.of(new WampException(Uri.of(error), Payload.of("text")))
                        .toResponse();

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.headers()).containsEntry("content-type", List.of("application/json"));
        assertThat(response.body())
                .asString()
                .contains("\"code\":\"" + error + "\",\"message\":\"text\"");
    }

    @Test
    void servesRoutesOfInstalledOperations() {
        api.catalog = () -> List.of();
        assertThat(status("GET", Map.of())).isEqualTo(404);

        api.catalog = () -> OPERATIONS;
        assertThat(status("GET", Map.of())).isEqualTo(401);

        api.catalog = null;
        assertThat(status("GET", Map.of())).isEqualTo(503);
    }

    @Test
    void refusesUploadThatTheHeapCanNeverHold() {
        long limit = MemoryPolicy.DOCUMENT.bytes();
        AdminApi.checkUploadSize(limit);

        assertThatThrownBy(() -> AdminApi.checkUploadSize(limit + 1))
                .isInstanceOfSatisfying(
                        AdminApiException.class,
                        e -> assertThat(e.toResponse().status()).isEqualTo(413));
    }
}
