package io.patchbay.expression;

import static io.patchbay.expression.ValueConversions.asText;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.expression.Operator.InvalidOperandException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.mqtt.TopicMapper;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The operators that read JSON text and convert MQTT topics. */
final class FormatOperators {
    /** No MQTT topic is longer. This also limits the memory that escaping needs. */
    private static final int MAX_TOPIC_LENGTH = 65_535;

    static final List<Operator> ALL =
            List.of(
                    Operator.charging(
                            "json:parse", (json, args, evaluation) -> parseJson(json, evaluation)),
                    Operator.of(
                            "mqtt:to_uri",
                            0,
                            0,
                            (topic, args) -> TopicMapper.toUri(asTopic(topic)).toString()),
                    Operator.of(
                            "mqtt:to_topic",
                            0,
                            0,
                            (uri, args) -> TopicMapper.toTopic(Uri.of(asTopic(uri)))));

    private FormatOperators() {}

    private static @Nullable Object parseJson(
            @Nullable Object input, EvaluationContext evaluation) {
        byte[] json = input instanceof byte[] bytes ? bytes : asText(input).getBytes(UTF_8);
        evaluation.chargeFor(json);
        try {
            return Json.readUntrusted(json, evaluation.budget());
        } catch (InvalidJsonException e) {
            // The parser's message quotes the input, which may be confidential.
            throw new InvalidOperandException("the text is not valid JSON");
        }
    }

    private static String asTopic(@Nullable Object input) {
        String text = asText(input);
        if (text.length() > MAX_TOPIC_LENGTH) {
            throw new InvalidOperandException(
                    "the topic has more than " + MAX_TOPIC_LENGTH + " characters");
        }
        return text;
    }
}
