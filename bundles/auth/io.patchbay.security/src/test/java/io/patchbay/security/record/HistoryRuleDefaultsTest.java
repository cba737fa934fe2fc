package io.patchbay.security.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.spi.realm.RealmRules;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

class HistoryRuleDefaultsTest {
    @ParameterizedTest
    @CsvSource({
        "exact, , 10000, true",
        "exact, 2147483647, 2147483647, true",
        "prefix, , 2147483647, false",
        "wildcard, , 2147483647, false",
        "prefix, 10000, 10000, true"
    })
    void limitsPatternsInBytesOnly(String match, Long configured, int expected, boolean isWritten) {
        var rule = new HashMap<String, Object>(Map.of("uri", "user", "match", match));
        if (configured != null) {
            rule.put("events_max", configured);
        }

        RealmRules rules =
                RealmRulesCodec.read(ConfigReader.of("realm", Map.of("history", List.of(rule))));
        var written = new HashMap<String, Object>();
        RealmRulesCodec.write(rules, written);

        assertThat(rules.history().getFirst().events()).isEqualTo(expected);
        assertThat(written.get("history").toString().contains("events_max")).isEqualTo(isWritten);
        assertThat(RealmRulesCodec.read(ConfigReader.of("realm", written)).history())
                .isEqualTo(rules.history());
    }
}
