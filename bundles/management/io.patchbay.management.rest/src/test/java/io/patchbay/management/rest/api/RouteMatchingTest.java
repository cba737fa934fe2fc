package io.patchbay.management.rest.api;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.optional;
import static io.patchbay.api.management.Schema.STRING;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.patchbay.api.management.ManagementOperation;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

class RouteMatchingTest {
    private final AdminRoutes routes =
            routes(
                    "GET /realms",
                    "POST /realms",
                    "DELETE /realms/{realm}",
                    "DELETE /realms/{realm}/security_enabled",
                    "GET /realms/{realm}/users",
                    "DELETE /realms/{realm}/users",
                    "GET /realms/{realm}/users/{user}",
                    "DELETE /realms/{realm}/users/{user}");

    /** Declares one operation for each route. */
    private static AdminRoutes routes(String... requests) {
        return new AdminRoutes(
                Stream.of(requests).map(request -> operation(request, 200)).toList());
    }

    static ManagementOperation operation(String request, int status) {
        return onMaster("some.run", "Run", optional("a", STRING), optional("b", STRING))
                .route(request, status)
                .answers(call -> "")
                .operation();
    }

    @ParameterizedTest
    @CsvSource({"GET /b, true", "POST /a, false", "DELETE /a, false"})
    void auditsOperationUnlessAllRoutesUseGet(String second, boolean isReadOnly) {
        var declaration = onMaster("some.run", "Run").route("GET /a").route(second);

        assertThat(declaration.answers(call -> "").operation().isReadOnly()).isEqualTo(isReadOnly);
    }

    @Test
    void keepsFirstOfConflictingRoutes() {
        assertThat(routes("GET /items/{a}", "GET /items/{b}").all())
                .extracting(AdminRoute::path)
                .containsExactly("/items/{a}");
    }

    @ParameterizedTest
    @CsvSource({
        "GET /realms/{a}/users, false",
        "GET /realms/demo/users, false",
        "GET /problems, false",
        "GET /realms/demo/{a}, true",
        "POST /realms/demo/users, true"
    })
    void builtInRouteWinsOverPlugInInAnyOrder(String request, boolean isAccepted) {
        ManagementOperation builtIn = operation("GET /realms/{realm}/users", 200);
        ManagementOperation plugIn = operation(request, 200);

        for (var order : List.of(List.of(builtIn, plugIn), List.of(plugIn, builtIn))) {
            var both = new AdminRoutes(order, builtIn::equals);

            assertThat(both.find("/realms/demo/users").get("GET").endpoint().operation())
                    .isEqualTo(builtIn);
            assertThat(both.all()).hasSize(isAccepted ? 2 : 1);
        }
    }

    @Test
    void emptyParameterDoesNotSelectParentForDeletion() {
        assertThat(routes.find("/realms/demo/users/")).containsOnlyKeys("GET");
    }

    @ParameterizedTest
    @CsvSource({"PATCH /items", "GET", "GET items", "GET /items/", "GET /{a}/{b}/{c}"})
    void rejectsInvalidDeclaration(String request) {
        assertThatIllegalArgumentException().isThrownBy(() -> routes(request));
    }

    @Test
    void bindsParameterWithEncodedSlash() {
        var match = routes.find("/realms/com.acme/users/c%2Fd").get("GET");

        assertThat(match.bindings()).isEqualTo(Map.of("realm", "com.acme", "user", "c%2Fd"));
        assertThat(match.endpoint().path()).isEqualTo("/realms/{realm}/users/{user}");
    }

    @Test
    void ignoresTrailingSlash() {
        assertThat(routes.find("/realms/")).containsOnlyKeys("GET", "POST");
        assertThat(routes.find("/realms/demo/security_enabled/")).containsKey("DELETE");
    }

    @ParameterizedTest
    @CsvSource({"/realms//users", "/realms/com.acme/other", "/"})
    void doesNotMatchEmptyOrUnknownSegments(String path) {
        assertThat(routes.find(path)).isEmpty();
    }
}
