package io.patchbay.gateway.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.http.UrlBuilder;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;

class ServicePathTemplateTest {
    @Test
    void expandsRepeatedVariable() {
        var arguments = new HashMap<String, Object>(Map.of("id", "a/$1", "other", 1));

        assertThat(
                        new ServicePathTemplate("/{{id}}/x/{{ id }}", true)
                                .expand(UrlBuilder.RELATIVE, arguments))
                .hasToString("/a%2F%241/x/a%2F%241");
        assertThat(arguments).containsOnlyKeys("other");
    }
}
