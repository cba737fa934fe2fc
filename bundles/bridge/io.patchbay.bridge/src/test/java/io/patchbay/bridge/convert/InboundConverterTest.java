package io.patchbay.bridge.convert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.config.ConfigException;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ConversionMemory;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

class InboundConverterTest {
    private static InboundConverter converter(Map<String, Object> action)
            throws InvalidExpressionException {
        return converter(action, Map.of());
    }

    private static InboundConverter converter(Map<String, Object> action, Map<String, Object> more)
            throws InvalidExpressionException {
        var json = new HashMap<>(more);
        json.putAll(
                Map.of(
                        "name",
                        "test",
                        "link",
                        "mqtt",
                        "from",
                        Map.of("topics", "#"),
                        "action",
                        action));
        MappingSpec spec = MappingSpec.read(json);
        return new InboundConverter(
                spec,
                new ConversionContext(
                        TemplateContext.EMPTY,
                        new LoopDetector(() -> "o", "mqtt"),
                        name -> Optional.of(new JsonSerializer()),
                        new MappingStats()));
    }

    private static BridgeRecord record(String topic, String value) {
        return new BridgeRecord(
                "1", topic, null, List.of(), value.getBytes(UTF_8), null, 0, Dict.EMPTY);
    }

    /** External producers must not be able to forge meta events or call management procedures. */
    @ParameterizedTest
    @ValueSource(strings = {"wamp.session.on_join", "bondy.user.add"})
    void rejectsReservedUriDerivedFromRecord(String topic) throws Exception {
        InboundConverter publishing = converter(Map.of("type", "wamp_publish", "realm", "realm1"));
        InboundConverter calling =
                converter(
                        Map.of(
                                "type", "wamp_call",
                                "realm", "realm1",
                                "procedure", "{{record.topic}}"));

        for (InboundConverter converter : new InboundConverter[] {publishing, calling}) {
            assertThatThrownBy(() -> convert(converter, record(topic, "{}")))
                    .isInstanceOf(ConversionException.class)
                    .hasMessage("the target URI '" + topic + "' is reserved");
        }
    }

    @Test
    void decodesValueOnlyAfterTheFilterHasPassed() throws Exception {
        InboundConverter converter =
                converter(Map.of("realm", "realm1"), Map.of("filter", "{{record.topic}}"));

        assertThat(convert(converter, record("", "not JSON"))).isNull();
        assertThatThrownBy(() -> convert(converter, record("a", "not JSON")))
                .isInstanceOf(ConversionException.class);
    }

    @Test
    void doesNotReuseOptionsThatCameFromAnotherRecord() throws Exception {
        InboundConverter converter = converter(Map.of("realm", "realm1"));
        var parent =
                RecordHeader.of(
                        "traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
        var traced =
                new BridgeRecord(
                        "1", "a", null, List.of(parent), new byte[] {'1'}, null, 0, Dict.EMPTY);

        Dict plain = convert(converter, record("a", "1")).options();

        assertThat(convert(converter, traced).options()).isNotEqualTo(plain);
        assertThat(convert(converter, record("a", "1")).options()).isSameAs(plain);
        assertThat(convert(converter, record("b", "1")).options()).isNotEqualTo(plain);
    }

    @Test
    void rejectsArgsThatAreNotAnArray() throws Exception {
        InboundConverter converter =
                converter(Map.of("realm", "realm1", "args", "{{record.value}}"));

        assertThat(convert(converter, record("a", "[1, 2]")).payload().args()).hasSize(2);
        assertThatThrownBy(() -> convert(converter, record("a", "{}")))
                .isInstanceOf(ConversionException.class)
                .hasMessageContaining("/action/args");
        assertThatThrownBy(() -> converter(Map.of("realm", "realm1", "args", "text")))
                .isInstanceOf(ConfigException.class);
    }

    @Test
    void allowsReservedProcedureFixedByMapping() throws Exception {
        InboundConverter converter =
                converter(
                        Map.of(
                                "type", "wamp_call",
                                "realm", "realm1",
                                "procedure", "bondy.user.add"));

        assertThat(convert(converter, record("users", "{}")).target())
                .isEqualTo(Uri.of("bondy.user.add"));
    }

    @Test
    void clearsRetainedEventEvenIfTemplateReadsFieldOfTombstone() throws Exception {
        InboundConverter converter =
                converter(
                        Map.of(
                                "realm",
                                "realm1",
                                "args",
                                List.of("{{record.value.celsius}}"),
                                "options",
                                Map.of("retain", true)));
        var tombstone = new BridgeRecord("1", "a", null, List.of(), null, null, 0, Dict.EMPTY);

        assertThat(convert(converter, tombstone).options().asMap())
                .containsEntry("_retained_clear", true);
        assertThat(convert(converter, record("a", "{\"celsius\": 1}")).options().asMap())
                .doesNotContainKey("_retained_clear");
        assertThatThrownBy(() -> convert(converter, record("a", "null")))
                .isInstanceOf(ConversionException.class);
    }

    @Test
    void rejectsReplySectionWithoutUserOrTopicPrefix() {
        Map<String, Object> call = Map.of("type", "wamp_call", "realm", "realm1", "procedure", "a");
        Map<String, Map<String, Object>> invalid =
                Map.of(
                        "/action/authid", Map.of("reply", Map.of("topic_prefix", "r/")),
                        "/action/reply/topic_prefix", Map.of("authid", "u", "reply", Map.of()),
                        "reads only record.topic",
                                Map.of(
                                        "authid",
                                        "u",
                                        "reply",
                                        Map.of(
                                                "topic_prefix",
                                                "{{record.details.response_topic}}")));

        invalid.forEach(
                (message, keys) -> {
                    var action = new HashMap<>(call);
                    action.putAll(keys);
                    assertThatThrownBy(() -> converter(action))
                            .isInstanceOf(ConfigException.class)
                            .hasMessageContaining(message);
                });
    }

    /** Kafka and MQTT use an empty payload as a tombstone. */
    @Test
    void decodesEmptyPayloadAsNull() throws Exception {
        InboundConverter converter = converter(Map.of("type", "wamp_publish", "realm", "realm1"));

        assertThat(convert(converter, record("com.example", "")).payload().args())
                .isEqualTo(Collections.singletonList(null));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1e999",
                "[-1e999]",
                "1e-999",
                "1e9999999999",
                "{\"a\": 1, \"a\": null}",
                "\"\\ud800\"",
                "{\"\\ufffd\\udc00\": 1}"
            })
    void rejectsJsonThatDecodingWouldChange(String json) throws Exception {
        InboundConverter converter = converter(Map.of("realm", "realm1"));

        assertThatThrownBy(() -> convert(converter, record("a", json)))
                .isInstanceOf(ConversionException.class);
    }

    @Test
    void keepsDigitsThatADoubleWouldLose() throws Exception {
        InboundConverter converter =
                converter(Map.of("realm", "realm1", "args", "{{record.value}}"));
        String json =
                "[0.1, 0e-999, 0.30000000000000004, 99999999999999.99 , 3e-324, \"\\ufffd\uFFFD\\\\ufffd\"]";

        assertThat(convert(converter, record("a", json)).payload().args())
                .containsExactly(
                        0.1,
                        0.0,
                        0.30000000000000004,
                        new BigDecimal("99999999999999.99"),
                        new BigDecimal("3e-324"),
                        "\uFFFD\uFFFD\\ufffd");
    }

    @ParameterizedTest
    @ValueSource(strings = {"abc", "QQ", "QR==", "QQ==", ""})
    void keepsJsonStringThatBeginsWithNul(String rest) throws Exception {
        InboundConverter converter = converter(Map.of("realm", "realm1"));
        String json = "\"\\u0000" + rest + "\"";

        Object value = convert(converter, record("a", json)).payload().args().getFirst();

        assertThat(converter.encoding().write("a", value)).asString(UTF_8).isEqualTo(json);
    }

    @Test
    void decodesJsonBinaryValue() throws Exception {
        InboundConverter converter = converter(Map.of("realm", "realm1"));

        assertThat(convert(converter, record("a", "\"\\u0000QQ==\"")).payload().args())
                .containsExactly((Object) new byte[] {'A'});
    }

    @Test
    void keepsDigitsInReplies() throws Exception {
        InboundConverter converter =
                caller(Map.of("authid", "u", "reply", Map.of("topic_prefix", "r/")));
        ReplyConverter replies = converter.replies().orElseThrow();
        String number = "0.1234567890123456789012345";
        Payload payload = jsonPayload("[" + number + "]");

        assertThat(replies.result("r/1", payload, converter.encoding()).payload())
                .asString(UTF_8)
                .isEqualTo(number);
        assertThat(ReplyConverter.error("r/1", Uri.of("a.b"), payload).payload())
                .asString(UTF_8)
                .contains(number);
        assertThatThrownBy(
                        () -> replies.result("r/1", jsonPayload("[1e-999]"), converter.encoding()))
                .isInstanceOf(ConversionException.class);
    }

    @Test
    void rejectsInvalidConstantTimeout() throws Exception {
        for (Object timeout : List.of("5s", "5000", -1L)) {
            assertThatThrownBy(() -> caller(Map.of("options", Map.of("timeout", timeout))))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("/action/options/timeout");
        }
        for (Object timeout : List.of(0L, 5000, "{{record.value}}")) {
            InboundConverter converter = caller(Map.of("options", Map.of("timeout", timeout)));
            assertThat(convert(converter, record("a", "1")).options().has("timeout")).isTrue();
        }
    }

    private static InboundConverter caller(Map<String, Object> keys)
            throws InvalidExpressionException {
        var action = new HashMap<>(keys);
        action.putAll(Map.of("type", "wamp_call", "realm", "realm1", "procedure", "a"));
        return converter(action);
    }

    private static Payload jsonPayload(String args) {
        byte[] bytes = (args + "]").getBytes(UTF_8); // includes the end of the message
        return Payload.encoded(new JsonSerializer(), bytes, 0, bytes.length, 1);
    }

    private static InboundConverter.Request convert(InboundConverter converter, BridgeRecord record)
            throws ConversionException {
        try (var memory = ConversionMemory.inbound()) {
            return converter.convert(record, memory);
        }
    }

    @Test
    void convertsOneLargeRecordAtATimeWhileTheBudgetIsFull() throws Exception {
        InboundConverter converter = converter(Map.of("realm", "realm1"));
        BridgeRecord large = record("a", "[" + "[],".repeat(10_000) + "0]");
        MemoryAccount buffers = NodeMemory.SHARED.bridges().openUnsheddable("test");
        var published = new CompletableFuture<Void>();
        try {
            buffers.reserve(NodeMemory.SHARED.bridges().limit());
            try (var memory = ConversionMemory.inbound()) {
                assertThat(converter.convert(large, memory)).isNotNull();
                memory.keepOverdraftUntil(published);
            }

            assertThatThrownBy(() -> convert(converter, large))
                    .isInstanceOf(ConnectorException.class);
            assertThat(convert(converter, record("a", "[" + "[],".repeat(100) + "0]"))).isNotNull();
            published.complete(null);
            assertThat(convert(converter, large)).isNotNull();
        } finally {
            published.complete(null);
            buffers.close();
        }
    }
}
