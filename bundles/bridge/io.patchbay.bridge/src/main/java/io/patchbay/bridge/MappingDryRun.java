package io.patchbay.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.bridge.convert.ConversionContext;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.convert.ConverterLookup;
import io.patchbay.bridge.convert.InboundConverter;
import io.patchbay.bridge.convert.OutboundConverter;
import io.patchbay.bridge.convert.PayloadEncoding;
import io.patchbay.bridge.convert.RecordFields;
import io.patchbay.bridge.mapping.ConverterRegistry;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ConversionMemory;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.json.JsonValues;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Previews how a mapping converts an event or record, without sending anything. */
record MappingDryRun(MappingSpec spec, ConversionContext context, ConverterRegistry converters) {
    private static final Logger LOG = LoggerFactory.getLogger(MappingDryRun.class);

    /**
     * Compiles the mapping to detect permanent errors. Ignores dependencies that are currently
     * unavailable.
     */
    void validate() throws InvalidExpressionException {
        try {
            if (spec.match() == null) {
                new InboundConverter(spec, context);
            } else {
                new OutboundConverter(spec, context);
            }
        } catch (IllegalStateException | ConnectorException e) {
            LOG.debug(
                    "Mapping {}: skipping validation because a dependency is unavailable",
                    spec.name(),
                    e);
        }
    }

    /**
     * Converts a sample event or record.
     *
     * @param sample the fields that expressions can read; missing fields get default values
     */
    Map<String, Object> preview(Map<String, Object> sample)
            throws InvalidExpressionException, ConversionException {
        try (ConverterRegistry.Scope scope = converters.newScope(() -> true)) {
            return spec.match() == null
                    ? previewInbound(sample, with(it -> new SampleEncoding(scope.open(it))))
                    : previewOutbound(spec.match(), sample, with(scope));
        }
    }

    private ConversionContext with(ConverterLookup lookup) {
        return new ConversionContext(
                context.templates(),
                context.loopDetector(),
                context.formats(),
                context.stats(),
                lookup);
    }

    /**
     * Decodes a binary sample with the converter, and takes any other sample as already decoded,
     * because the converter of an inbound mapping may not know which schema to encode with.
     */
    private static final class SampleEncoding implements PayloadEncoding {
        private final PayloadEncoding converter;
        private @Nullable Object sample;

        SampleEncoding(PayloadEncoding converter) {
            this.converter = converter;
        }

        @Override
        public String contentType() {
            return converter.contentType();
        }

        @Override
        public byte[] write(String topic, @Nullable Object value) {
            sample = value;
            return new byte[0];
        }

        @Override
        public @Nullable Object read(String topic, byte[] data, DecodeBudget budget)
                throws ConversionException {
            return sample == null ? converter.read(topic, data, budget) : sample;
        }
    }

    private Map<String, Object> previewOutbound(
            MappingSpec.Match match, Map<String, Object> sample, ConversionContext conversion)
            throws InvalidExpressionException, ConversionException {
        var converter = new OutboundConverter(spec, conversion);
        String topic = String.valueOf(sample.getOrDefault("topic", match.topic()));
        List<Object> args =
                sample.get("args") instanceof List<?> list ? List.copyOf(list) : List.of();
        var payload = Payload.of(args, JsonValues.toMap(sample.get("kwargs")));
        Dict details = Dict.of(JsonValues.toMap(sample.get("details")));
        var event = new QueuedEvent(topic, 1, System.currentTimeMillis(), details, payload);
        BridgeRecord record = converter.convert("dry-run", event);
        if (record == null) {
            return Map.of("would_send", false);
        }
        var result = new LinkedHashMap<String, Object>();
        result.put("would_send", true);
        result.put("topic", record.topic());
        Object key = RecordFields.toValue(record.key());
        if (key != null) {
            result.put("key", key);
        }
        result.put("headers", RecordFields.toMap(record.headers()));
        if (record.payload() == null) {
            result.put("tombstone", true);
        } else {
            result.put("value", formatPayload(record));
        }
        result.put("content_type", String.valueOf(record.contentType()));
        var options = new LinkedHashMap<>(converter.constantOptions().asMap());
        options.putAll(record.options().asMap());
        result.put("options", options);
        return result;
    }

    private static String formatPayload(BridgeRecord record) {
        String type = String.valueOf(record.contentType());
        boolean isText = type.startsWith("text/") || type.endsWith("/json");
        return isText
                ? new String(record.payloadOrEmpty(), UTF_8)
                : Base64.getEncoder().encodeToString(record.payloadOrEmpty());
    }

    private Map<String, Object> previewInbound(
            Map<String, Object> sample, ConversionContext conversion)
            throws InvalidExpressionException, ConversionException {
        var converter = new InboundConverter(spec, conversion);
        String topic = String.valueOf(sample.getOrDefault("topic", "topic"));
        Object key = recordPart(sample, "key");
        Object value = recordPart(sample, "value");
        var record =
                new BridgeRecord(
                        "dry-run",
                        topic,
                        encode(converter.keyEncoding(), topic, key),
                        RecordFields.toHeaders(sample.get("headers")),
                        encode(converter.encoding(), topic, value),
                        null,
                        System.currentTimeMillis(),
                        Dict.of(JsonValues.toMap(sample.get("details"))));
        InboundConverter.Request request;
        try (var memory = ConversionMemory.inbound()) {
            request = converter.convert(record, memory);
        }
        if (request == null) {
            return Map.of("would_send", false);
        }
        return Map.ofEntries(
                Map.entry("would_send", true),
                Map.entry(request.isCall() ? "procedure" : "topic", request.target().toString()),
                Map.entry("args", request.payload().values().args()),
                Map.entry("kwargs", request.payload().values().kwargs()),
                Map.entry("options", request.options().without("acknowledge").asMap()));
    }

    /** Binary data is taken as what the broker would deliver. */
    private static byte @Nullable [] encode(
            PayloadEncoding encoding, String topic, @Nullable Object part)
            throws ConversionException {
        return part == null
                ? null
                : part instanceof byte[] bytes ? bytes : encoding.write(topic, part);
    }

    /** Returns the key or value of a sample. REST callers can give binary data only in Base64. */
    private static @Nullable Object recordPart(Map<String, Object> sample, String name)
            throws ConversionException {
        Object encoded = sample.get(name + "_base64");
        try {
            return encoded == null
                    ? sample.get(name)
                    : Base64.getDecoder().decode(encoded.toString());
        } catch (IllegalArgumentException e) {
            throw new ConversionException(name + "_base64 is not valid Base64");
        }
    }

    /** Prepares a dry run with the links and converters of a context. */
    static MappingDryRun of(MappingSpec spec, ValidationContext context) {
        return new MappingDryRun(
                spec, context.conversionContext(spec.link()), context.converters());
    }
}
