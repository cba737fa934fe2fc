package io.patchbay.management.rest.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.http.PercentEncoding;

import org.junit.jupiter.api.Test;

import java.util.Map;

class PathTemplateTest {
    private final PathTemplate template = new PathTemplate("/realms/{realm}/users/{user}");

    @Test
    void extractsNamedParameters() {
        assertThat(template.parameterNames()).containsExactly("realm", "user");
        assertThat(template.match("/realms/com.acme/users/joe"))
                .contains(Map.of("realm", "com.acme", "user", "joe"));
    }

    @Test
    void decodesPercentEncodedParameters() {
        assertThat(template.match("/realms/com.acme/users/c%2Fd%20e+f"))
                .contains(Map.of("realm", "com.acme", "user", "c/d e+f"));
        assertThat(PercentEncoding.encode("c/d e+f")).isEqualTo("c%2Fd%20e%2Bf");
    }

    @Test
    void doesNotMatchOtherPaths() {
        for (String path :
                new String[] {
                    "/realms/com.acme/users",
                    "/realms/com.acme/users/",
                    "/realms/com.acme/groups/joe",
                    "/realms//users/joe",
                    "/realms/com.acme/users/joe/grants",
                    "realms/com.acme/users/joe",
                    ""
                }) {
            assertThat(template.match(path)).as(path).isEmpty();
        }
    }
}
