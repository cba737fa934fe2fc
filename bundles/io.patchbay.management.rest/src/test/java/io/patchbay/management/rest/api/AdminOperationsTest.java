package io.patchbay.management.rest.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

class AdminOperationsTest {
    @Test
    void everyOperationIsReachable() {
        for (AdminOperation operation : AdminOperations.ALL) {
            var matches = AdminOperations.find(operation.path().toString());
            assertThat(matches.get(operation.method()).endpoint()).isSameAs(operation);
        }
    }

    @Test
    void bindsParameterWithEncodedSlash() {
        var match = AdminOperations.find("/realms/com.acme/users/c%2Fd").get("GET");

        assertThat(match.bindings()).isEqualTo(Map.of("realm", "com.acme", "user", "c%2Fd"));
        assertThat(match.endpoint().path().toOpenApiPath())
                .isEqualTo("/realms/{realm}/users/{user}");
    }

    @Test
    void ignoresTrailingSlash() {
        assertThat(AdminOperations.find("/realms/")).containsOnlyKeys("GET", "POST");
        assertThat(AdminOperations.find("/realms/demo/security_enabled/")).containsKey("DELETE");
    }

    @ParameterizedTest
    @CsvSource({"/realms//users", "/realms/com.acme/other", "/"})
    void doesNotMatchEmptyOrUnknownSegments(String path) {
        assertThat(AdminOperations.find(path)).isEmpty();
    }

    @Test
    void everyProcedureHasResultType() {
        Map<?, ?> results = AdminOpenApi.results();

        assertThat(AdminOperations.ALL)
                .extracting(AdminOperation::procedure)
                .filteredOn(procedure -> !results.containsKey(procedure))
                .as("procedures missing from results.json; see AdminOpenApi.results()")
                .isEmpty();
    }
}
