package io.patchbay.bridge.convert;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ConversionMemory;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.expression.EvaluationException;
import io.patchbay.expression.ExpressionCompiler;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.expression.Template;
import io.patchbay.json.Json;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Converts the outcome of a call to a reply, according to the {@code reply} section of an action.
 * Thread-safe, apart from the encoding that is passed in.
 */
public final class ReplyConverter {
    /** The header that marks an error reply and holds the error URI. */
    public static final String ERROR_HEADER = "wamp-error";

    private static final String TOPIC_PREFIX = "topic_prefix";
    private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

    private final Template topicPrefix;
    private final @Nullable Template value;
    private final Duration timeout;
    private final int maxPending;

    ReplyConverter(ConfigReader reply, Map<String, Object> variables)
            throws InvalidExpressionException {
        reply.rejectUnknownKeys(List.of(TOPIC_PREFIX, "timeout", "max_pending", "value"));
        var requestScope = new ExpressionCompiler(variables, Set.of("record"));
        topicPrefix =
                requestScope.compile(
                        reply.getString(TOPIC_PREFIX), "/action/reply/" + TOPIC_PREFIX);
        boolean readsOtherFields =
                requestScope.referencedPaths().stream()
                        .anyMatch(path -> !path.matches("record\\.(topic|headers(\\..*)?)"));
        if (readsOtherFields || reply.getString(TOPIC_PREFIX).isEmpty()) {
            throw reply.invalid(
                    TOPIC_PREFIX, "non-empty text that reads only record.topic and record.headers");
        }
        value =
                reply.has("value")
                        ? new ExpressionCompiler(variables, Set.of("result"))
                                .compile(reply.value("value"), "/action/reply/value")
                        : null;
        reply.requireDurationUnit("timeout");
        timeout = reply.getDuration("timeout", Duration.ofSeconds(10));
        if (timeout.isZero() || timeout.compareTo(MAX_TIMEOUT) > 0) {
            throw reply.invalid("timeout", "a duration above 0 and up to 1h");
        }
        maxPending = reply.getInt("max_pending", 1000, 1, 100_000);
    }

    public Duration timeout() {
        return timeout;
    }

    public int maxPending() {
        return maxPending;
    }

    /**
     * Checks that the mapping may publish a reply to the topic that the requester chose.
     *
     * @throws ConversionException if it may not
     */
    public void checkReplyTopic(BridgeRecord request, String replyTopic)
            throws ConversionException {
        var fields =
                Map.of("topic", request.topic(), "headers", RecordFields.toMap(request.headers()));
        String prefix;
        try {
            prefix = PayloadEncoding.Text.stringify(topicPrefix.evaluate(Map.of("record", fields)));
        } catch (EvaluationException e) {
            throw new ConversionException(e.pointer() + ": " + e.getMessage());
        }
        if (prefix.isEmpty() || !replyTopic.startsWith(prefix)) {
            throw new ConversionException("the reply topic does not begin with reply.topic_prefix");
        }
    }

    /**
     * Creates the reply for a result. May block, as the encoding may.
     *
     * @throws ConnectorException if memory is short
     */
    public BridgeRecord result(String topic, Payload result, PayloadEncoding encoding)
            throws ConversionException {
        var memory = ConversionMemory.outbound();
        try (memory) {
            Object content = valueOf(result, memory.newBudget());
            Json.chargeOutput(content, memory.newOutputBudget());
            byte[] payload = encoding.write(topic, content);
            return reply(topic, List.of(), payload, encoding.contentType());
        } catch (EvaluationException e) {
            throw new ConversionException(e.pointer() + ": " + e.getMessage());
        } catch (RuntimeException e) {
            memory.throwIfRefused();
            throw new ConversionException(
                    "failed to encode the result: " + ErrorMessages.describe(e));
        }
    }

    private @Nullable Object valueOf(Payload result, DecodeBudget budget) {
        DecodedPayload decoded = LosslessDecoder.decode(result, budget, Format::newReader);
        List<Object> args = decoded.args();
        Map<String, Object> kwargs = decoded.kwargs();
        var fields = new LinkedHashMap<String, Object>();
        fields.put("args", args);
        fields.put("kwargs", kwargs);
        if (value != null) {
            return value.evaluate(Map.of("result", fields), budget);
        }
        if (args.size() > 1 || !kwargs.isEmpty()) {
            return fields;
        }
        return args.isEmpty() ? null : args.getFirst();
    }

    /**
     * Creates an error reply. It is always JSON, because an encoding may not be able to hold it.
     */
    public static BridgeRecord error(String topic, Uri error, Payload details) {
        byte[] payload;
        try {
            payload = errorJson(error, details);
        } catch (DecodeLimitException e) {
            payload = errorJson(error, WampException.of(e).payload());
        } catch (RuntimeException e) {
            payload = errorJson(error, Payload.of("the arguments of the error are not valid JSON"));
        }
        return reply(
                topic,
                List.of(RecordHeader.of(ERROR_HEADER, error.toString())),
                payload,
                "application/json");
    }

    private static byte[] errorJson(Uri error, Payload details) {
        var json = new LinkedHashMap<String, Object>();
        json.put("error", error.toString());
        try (var memory = ConversionMemory.outbound()) {
            DecodedPayload decoded =
                    LosslessDecoder.decode(details, memory.newBudget(), Format::newReader);
            json.put("args", decoded.args());
            json.put("kwargs", decoded.kwargs());
            return Json.write(json, memory.newOutputBudget());
        }
    }

    private static BridgeRecord reply(
            String topic, List<RecordHeader> headers, byte[] payload, String contentType) {
        return new BridgeRecord(
                "reply",
                topic,
                null,
                headers,
                payload,
                contentType,
                System.currentTimeMillis(),
                Dict.EMPTY);
    }
}
