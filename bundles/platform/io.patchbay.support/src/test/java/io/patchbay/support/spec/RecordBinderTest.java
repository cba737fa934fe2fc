package io.patchbay.support.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class RecordBinderTest {
    record Pool(
            @WhenAbsent(value = "2", min = 1, max = 9) int size,
            @WhenAbsent("1KiB") long maxBytes) {}

    record Server(String hostName, Optional<String> password) {
        Server {
            RecordBinder.require(password.orElse("").length() < 4, "password", "a short text");
        }
    }

    @IgnoredKeys("legacy")
    record Document(
            @WhenAbsent("30s") Duration timeout,
            @WhenAbsent("off") boolean enabled,
            Pool pool,
            List<Server> servers,
            Map<String, String> headers) {}

    private static final RecordBinder<Document> BINDER = new RecordBinder<>(Document.class);

    private static Document bind(String json, UnknownKeyPolicy policy) throws InvalidJsonException {
        return BINDER.bind(
                ConfigReader.of("a.json", Json.read(json.replace('`', '"').getBytes(UTF_8))),
                policy);
    }

    @Test
    void appliesDefaultsAndUnits() throws InvalidJsonException {
        assertThat(
                        bind(
                                "{`timeout`: `1d`, `enabled`: null, `legacy`: {`a`: 1}}",
                                UnknownKeyPolicy.REJECT))
                .isEqualTo(
                        new Document(
                                Duration.ofDays(1), false, new Pool(2, 1024), List.of(), Map.of()));
    }

    @Test
    void toleratesUnknownKeysInStoredDocuments() throws InvalidJsonException {
        assertThat(
                        bind(
                                        "{`pool`: {`sise`: [], `size`: 3}, `headers`: {`a`: [1], `b`: {}}}",
                                        UnknownKeyPolicy.WARN)
                                .pool()
                                .size())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{`timeot`: 1}|/timeot is an unknown key; the closest valid key is `timeout`",
                "{`pool`: {`size`: 1, `max_bytes`: 1, `x`: 1}}|/pool/x is an unknown key",
                "{`servers`: [{`hostname`: `a`}]}|/servers/0/hostname is an unknown key",
                "{`servers`: [{}]}|/servers/0/host_name is missing",
                "{`servers`: [null]}|/servers is invalid",
                "{`servers`: [``]}|/servers/0 is ``, expected an object",
                "{`servers`: {}}|/servers is an object, expected an array",
                "{`servers`: [{`host_name`: `a`, `password`: `long`}]}|/servers/0/password is invalid",
                "{`pool`: 3}|/pool is 3, expected an object",
                "{`pool`: {`size`: 1.5}}|/pool/size is 1.5, expected an integer from 1 to 9",
                "{`headers`: {`a`: {}}}|/headers/a is an object, expected a string",
                "{`enabled`: 1}|/enabled is 1, expected true or false"
            })
    void reportsSourcePathAndValue(String json, String message) {
        assertThatThrownBy(() -> bind(json, UnknownKeyPolicy.REJECT))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("a.json: " + message.replace('`', '"'));
    }
}
