package io.patchbay.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.convert.InboundConverter;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.convert.OutboundConverter;
import io.patchbay.bridge.convert.PayloadEncoding;
import io.patchbay.bridge.convert.TemplateContext;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Previews how a mapping converts an event or record, without sending anything. */
final class MappingDryRun {
    private static final Logger LOG = LoggerFactory.getLogger(MappingDryRun.class);

    private final MappingSpec spec;
    private final TemplateContext templateContext;
    private final LoopDetector loopDetector;
    private final FormatLookup formats;
    private final MappingStats stats = new MappingStats();

    MappingDryRun(
            MappingSpec spec,
            TemplateContext templateContext,
            String origin,
            FormatLookup formats) {
        this.spec = spec;
        this.templateContext = templateContext;
        this.loopDetector = new LoopDetector(() -> origin, spec.link());
        this.formats = formats;
    }

    /**
     * Compiles the mapping to detect permanent errors. Ignores dependencies that are currently
     * unavailable.
     */
    void validate() throws InvalidExpressionException {
        try {
            if (spec.match() == null) {
                inboundConverter(encoding());
            } else {
                outboundConverter();
            }
        } catch (IllegalStateException e) {
            LOG.debug(
                    "Mapping {}: skipping validation because a dependency is unavailable",
                    spec.name(),
                    e);
        }
    }

    private OutboundConverter outboundConverter() throws InvalidExpressionException {
        return new OutboundConverter(spec, templateContext, loopDetector, formats, stats);
    }

    private String encoding() {
        return spec.reader("/from", toStringMap(spec.from()))
                .getChoice("encoding", PayloadEncoding.NAMES);
    }

    private InboundConverter inboundConverter(String encoding) throws InvalidExpressionException {
        return new InboundConverter(spec, encoding, templateContext, loopDetector, formats, stats);
    }

    /**
     * Converts a sample event or record.
     *
     * @param sample the fields that expressions can read; missing fields get default values
     */
    Map<String, Object> preview(Map<String, Object> sample)
            throws InvalidExpressionException, ConversionException {
        return spec.match() == null
                ? previewInbound(sample)
                : previewOutbound(spec.match(), sample);
    }

    private Map<String, Object> previewOutbound(MappingSpec.Match match, Map<String, Object> sample)
            throws InvalidExpressionException, ConversionException {
        OutboundConverter converter = outboundConverter();
        var event =
                new QueuedEvent(
                        String.valueOf(sample.getOrDefault("topic", match.topic())),
                        1,
                        System.currentTimeMillis(),
                        Dict.of(toStringMap(sample.get("details"))),
                        Payload.of(toList(sample.get("args")), toStringMap(sample.get("kwargs"))));
        BridgeRecord record = converter.convert("dry-run", event);
        if (record == null) {
            return Map.of("would_send", false);
        }
        var result = new LinkedHashMap<String, Object>();
        result.put("would_send", true);
        result.put("topic", record.topic());
        if (record.key() != null) {
            result.put("key", record.key());
        }
        result.put("headers", record.headers());
        result.put("value", formatPayload(record));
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
                ? new String(record.payload(), UTF_8)
                : Base64.getEncoder().encodeToString(record.payload());
    }

    private Map<String, Object> previewInbound(Map<String, Object> sample)
            throws InvalidExpressionException, ConversionException {
        String encoding = encoding();
        InboundConverter converter = inboundConverter(encoding);
        byte[] payload = PayloadEncoding.forName(encoding, formats).write(sample.get("value"));
        var headers = new LinkedHashMap<String, String>();
        toStringMap(sample.get("headers"))
                .forEach((name, value) -> headers.put(name, value.toString()));
        Object key = sample.get("key");
        InboundConverter.Request request =
                converter.convert(
                        new BridgeRecord(
                                "dry-run",
                                String.valueOf(sample.getOrDefault("topic", "topic")),
                                key == null ? null : key.toString(),
                                headers,
                                payload,
                                null,
                                System.currentTimeMillis(),
                                Dict.of(toStringMap(sample.get("details")))));
        if (request == null) {
            return Map.of("would_send", false);
        }
        return Map.of(
                "would_send",
                true,
                request.isCall() ? "procedure" : "topic",
                request.target().toString(),
                "args",
                request.payload().args(),
                "kwargs",
                request.payload().kwargs(),
                "options",
                request.options().asMap());
    }

    private static List<Object> toList(@Nullable Object value) {
        return value instanceof List<?> list ? List.copyOf(list) : List.of();
    }

    private static Map<String, Object> toStringMap(@Nullable Object value) {
        var object = new LinkedHashMap<String, Object>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((name, item) -> object.put(String.valueOf(name), item));
        }
        return object;
    }
}
