package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

class RequestVariablesTest {
    private static final Map<String, Object> CONTEXT =
            Map.of(
                    "request",
                            Map.of(
                                    "path",
                                    "/a/1%2F2",
                                    "bindings",
                                    Map.of("id", "1/2"),
                                    "body",
                                    Map.of("names", List.of("a/b ?", 7L)),
                                    "host",
                                    "localhost"),
                    "security", Map.of("authid", "jane/admin", "session", 1L));

    private static Map<String, ?> pathContext(String... referencedPaths) {
        return RequestVariables.pathContext(
                CONTEXT, "/a/1%2F2", Map.of("id", "1%2F2"), Set.of(referencedPaths));
    }

    @Test
    void encodesValuesAsSinglePathSegments() {
        assertThat(pathContext("request.bindings.id", "request.body.names", "security.authid"))
                .isEqualTo(
                        Map.of(
                                "request",
                                        Map.of(
                                                "bindings", Map.of("id", "1%2F2"),
                                                "body",
                                                        Map.of(
                                                                "names",
                                                                List.of("a%2Fb%20%3F", 7L))),
                                "security", Map.of("authid", "jane%2Fadmin")));
    }

    @Test
    void preservesRequestPath() {
        assertThat(pathContext("request.path"))
                .isEqualTo(Map.of("request", Map.of("path", "/a/1%2F2")));
    }
}
