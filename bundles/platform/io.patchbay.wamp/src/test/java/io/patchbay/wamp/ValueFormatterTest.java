package io.patchbay.wamp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;

class ValueFormatterTest {
    @Test
    void formatsValuesLikeJson() {
        var map = new LinkedHashMap<String, Object>();
        map.put("a", new byte[3]);
        map.put("b", Arrays.asList("x", 1L, null, true));

        assertThat(ValueFormatter.format(map, 80))
                .isEqualTo("{\"a\": 3 bytes, \"b\": [\"x\", 1, null, true]}");
    }

    @Test
    void truncatesLongValues() {
        assertThat(ValueFormatter.format("x".repeat(50), 10)).isEqualTo("\"xxxxxxxxx…");
        List<Integer> many = Collections.nCopies(1_000_000, 1);
        assertThat(ValueFormatter.format(List.of(many, many), 10)).isEqualTo("[[1, 1, 1,…");
    }
}
