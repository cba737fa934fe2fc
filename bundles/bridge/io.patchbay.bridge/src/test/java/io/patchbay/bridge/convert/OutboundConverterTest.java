package io.patchbay.bridge.convert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.config.ConfigException;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.queue.QueuedEventCodec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.json.Json;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.ByteSink;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class OutboundConverterTest {
    private static final FormatLookup FORMATS =
            name -> name.equals("json") ? Optional.of(new JsonSerializer()) : Optional.empty();
    private static final QueuedEvent EVENT =
            new QueuedEvent(
                    "com.example.order.paid",
                    7,
                    1000,
                    Dict.EMPTY,
                    Payload.of(List.of(1L, "two"), Map.of("total", 30L)));

    private final MappingStats stats = new MappingStats();
    private boolean hasUrlTopics;

    private OutboundConverter converter(Map<String, Object> action, Object filter)
            throws InvalidExpressionException {
        var json = new HashMap<String, Object>();
        json.put("name", "test");
        json.put("link", "kafka");
        json.put("match", Map.of("realm", "com.example", "topic", "com.example.order.paid"));
        json.put("filter", filter);
        json.put("action", action);
        Map<String, Object> variables = Map.of("kafka", Map.of("topics", Map.of("orders", "o-1")));
        var templateContext = new TemplateContext(variables, Uri::toString, Uri::of, hasUrlTopics);
        return new OutboundConverter(
                MappingSpec.read(json),
                new ConversionContext(
                        templateContext, new LoopDetector(() -> "o", "kafka"), FORMATS, stats));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            quoteCharacter = '`',
            value = {
                "a/{{event.args |> last}}/b # a/two/b",
                "{{event.topic |> replace('.', '?')}} # com%3Fexample%3Forder%3Fpaid",
                "a?b={{event.topic |> replace('.', '&')}} # a?b=com%26example%26order%26paid",
                "{{event.kwargs.absent |> default('a/b')}} # a/b",
                "{{event.kwargs.total |> greater(1) |> if('a/b', 'c')}} # a/b",
                "{{kafka.topics |> get({{event.topic}}, 'a/b')}} # a/b"
            })
    void encodesOnlyEventValuesInUrlTopic(String topic, String expected) throws Exception {
        hasUrlTopics = true;

        assertThat(converter(Map.of("topic", topic), null).convert("id", EVENT).topic())
                .isEqualTo(expected);
    }

    @Test
    void rejectsEventValueThatLeavesItsSegmentOfUrlTopic() throws Exception {
        hasUrlTopics = true;
        var converter = converter(Map.of("topic", "a/{{event.topic |> replace('.', '/')}}"), null);

        assertThatThrownBy(() -> converter.convert("id", EVENT))
                .isInstanceOf(ConversionException.class)
                .hasMessageContaining("slash");
    }

    @Test
    void convertsEventWithBondyAction() throws Exception {
        OutboundConverter converter =
                converter(
                        Map.of(
                                "type",
                                "produce_sync",
                                "topic",
                                "{{kafka.topics |> get(orders)}}",
                                "key",
                                "\"{{event.topic}}/{{event.publication_id}}\"",
                                "value",
                                "{{event}}",
                                "options",
                                Map.of(
                                        "client_id",
                                        "default",
                                        "partitioner",
                                        Map.of("algorithm", "fnv32a", "value", "{{event.topic}}"),
                                        "encoding",
                                        "json")),
                        null);

        BridgeRecord record = converter.convert("id", EVENT);

        assertThat(record.topic()).isEqualTo("o-1");
        assertThat(record.key()).asString(UTF_8).isEqualTo("com.example.order.paid/7");
        assertThat(record.contentType()).isEqualTo("application/json");
        assertThat(record.timestamp()).isEqualTo(1000);
        assertThat(Json.read(record.payload()))
                .isEqualTo(
                        Map.of(
                                "realm",
                                "com.example",
                                "topic",
                                "com.example.order.paid",
                                "publication_id",
                                7,
                                "details",
                                Map.of(),
                                "args",
                                List.of(1, "two"),
                                "kwargs",
                                Map.of("total", 30),
                                "ingestion_timestamp",
                                1000));
        assertThat(record.options().dict("partitioner").get("value"))
                .isEqualTo("com.example.order.paid");
        assertThat(converter.constantOptions().asMap()).isEqualTo(Map.of("client_id", "default"));
    }

    @Test
    void sendsWholeEventToSameTopicByDefault() throws Exception {
        BridgeRecord record = converter(Map.of(), null).convert("id", EVENT);

        assertThat(record.topic()).isEqualTo("com.example.order.paid");
        assertThat(record.key()).isNull();
        assertThat(new String(record.payload(), UTF_8)).contains("\"total\":30");
    }

    @Test
    void appliesFilter() throws Exception {
        String filter = "{{event.kwargs.total |> greater(%d)}}";

        assertThat(converter(Map.of(), filter.formatted(20)).convert("id", EVENT)).isNotNull();
        assertThat(converter(Map.of(), filter.formatted(40)).convert("id", EVENT)).isNull();
        assertThat(stats.filtered.sum()).isEqualTo(1);
    }

    @Test
    void discardsEventReturningToSourceTopic() throws Exception {
        OutboundConverter converter = converter(Map.of("topic", "{{event.args |> nth(2)}}"), null);
        String path = new LoopDetector(() -> "o", "kafka").inboundPath(consumedFrom("two"));
        Dict details = Dict.of(LoopDetector.DETAIL, path);

        QueuedEvent looping = new QueuedEvent("t", 1, 1, details, Payload.of(1L, "two"));
        QueuedEvent forwarded = new QueuedEvent("t", 1, 1, details, Payload.of(1L, "three"));

        assertThat(converter.convert("id", looping)).isNull();
        assertThat(stats.looped.sum()).isEqualTo(1);
        assertThat(converter.convert("id", forwarded).headerText(LoopDetector.HEADER))
                .startsWith(path + ",");
    }

    @Test
    void rejectsInvalidActionOnConstruction() {
        assertThatThrownBy(() -> converter(Map.of("topic", "{{evnt.topic}}"), null))
                .isInstanceOf(InvalidExpressionException.class)
                .hasMessageContaining("/action/topic");
        assertThatThrownBy(() -> converter(Map.of("tpoic", "x"), null))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("tpoic");
    }

    private static BridgeRecord consumedFrom(String topic) {
        return new BridgeRecord("id", topic, null, List.of(), null, null, 0, Dict.EMPTY);
    }

    private static QueuedEvent event(Object argument) {
        return new QueuedEvent("com.example.order.paid", 7, 1000, Dict.EMPTY, Payload.of(argument));
    }

    @Test
    void keepsDigitsOfADecimalThroughTheQueue() throws Exception {
        String digits = "12345678901234567890.12";
        var codec = new QueuedEventCodec(FORMATS);
        ByteSink stored = codec.write(event(new BigDecimal(digits)));
        QueuedEvent loaded =
                codec.read(Arrays.copyOf(stored.array(), stored.length())).orElseThrow();

        assertThat(
                        converter(Map.of("value", "{{event.args |> head}}"), null)
                                .convert("1", loaded)
                                .payload())
                .asString(UTF_8)
                .isEqualTo(digits);
    }

    @Test
    void rejectsValueThatTheEncodingWouldChange() throws Exception {
        String value = "{{event.args |> head}}";
        OutboundConverter json = converter(Map.of("value", value), null);
        OutboundConverter text =
                converter(Map.of("value", value, "options", Map.of("encoding", "string")), null);

        assertThatThrownBy(() -> json.convert("1", event(Map.of("a", List.of(Double.NaN)))))
                .isInstanceOf(ConversionException.class)
                .hasMessageContaining("NaN");
        assertThatThrownBy(() -> text.convert("1", event(new byte[] {-1})))
                .isInstanceOf(ConversionException.class)
                .hasMessageContaining("UTF-8");
    }

    @Test
    void takesOnlyConstantHeadersAsSecretReferences() throws Exception {
        var object = Map.of("key", "Bearer $[secret:a]", "x", "{{event.topic}}", "y", "z");
        var list = List.of(Map.of("name", "key", "value", "Bearer $[secret:a]"));
        for (Object headers : List.of(object, list)) {
            OutboundConverter converter = converter(Map.of("headers", headers), null);
            assertThat(converter.secretHeaders())
                    .containsExactly(RecordHeader.of("key", "Bearer $[secret:a]"))
                    .isSubsetOf(converter.convert("1", EVENT).headers());
        }
        List<Map<String, Object>> invalid =
                List.of(
                        Map.of("headers", Map.of("x", "$[env:{{event.topic}}]")),
                        Map.of(
                                "headers",
                                List.of(Map.of("name", "{{event.topic}}", "value", "$[env:A]"))),
                        Map.of("topic", "orders?code=$[secret:a]"));
        for (Map<String, Object> action : invalid) {
            assertThatThrownBy(() -> converter(action, null))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("secret");
        }
    }
}
