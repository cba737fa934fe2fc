package io.patchbay.bridge.convert;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.spec.EncodingSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ConversionMemory;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.expression.EvaluationException;
import io.patchbay.expression.ExpressionCompiler;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.expression.Template;
import io.patchbay.json.Json;
import io.patchbay.support.http.UrlBuilder;
import io.patchbay.support.spec.SecretReferences;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueReader;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Converts WAMP events to broker records according to a mapping. Not thread-safe. */
public final class OutboundConverter {
    private static final String EVENT = "event";
    private static final List<String> FIELDS =
            List.of(
                    "realm",
                    "topic",
                    "publication_id",
                    "details",
                    "args",
                    "kwargs",
                    "ingestion_timestamp");
    private static final String OPTIONS = "options";
    private static final String TOMBSTONES = "tombstones";

    private final String realm;
    private final ConversionContext context;
    private final PayloadEncoding encoding;
    private final PayloadEncoding keyEncoding;
    private final boolean writesTombstones;
    private final @Nullable Template filter;
    private final @Nullable Template topic;
    private final Template key;
    private final Template value;
    private final Template headers;
    private final List<RecordHeader> secretHeaders = new ArrayList<>();
    private final Template dynamicOptions;
    private final Map<String, Object> constantOptions = new LinkedHashMap<>();

    /** The fields of the variable that the expressions read. */
    private final List<String> usedFields;

    private @Nullable Format format;
    private @Nullable ValueReader reader;

    /**
     * Compiles the mapping's templates.
     *
     * @throws InvalidExpressionException if a template is invalid
     * @throws ConfigException if the action is invalid
     * @throws IllegalStateException if its serializer is currently unavailable
     */
    public OutboundConverter(MappingSpec spec, ConversionContext context)
            throws InvalidExpressionException {
        this.realm = spec.match() == null ? "" : spec.match().realm();
        this.context = context;
        ConfigReader action = spec.reader("/action", spec.action());
        action.rejectUnknownKeys(List.of("type", "topic", "key", "value", "headers", OPTIONS));
        var expressions = new ExpressionCompiler(context.templates().variables(), Set.of(EVENT));
        filter = spec.filter() == null ? null : expressions.compile(spec.filter(), "/filter");
        topic =
                action.has("topic")
                        ? expressions.compile(action.getString("topic"), "/action/topic")
                        : null;
        key = expressions.compile(action.value("key"), "/action/key");
        Object valueTemplate = action.has("value") ? action.value("value") : "{{event}}";
        value = expressions.compile(valueTemplate, "/action/value");
        headers = expressions.compile(action.value("headers"), "/action/headers");
        for (Object part : splitHeaders(action.value("headers"))) {
            readHeaders(action, part, expressions.compile(part, "/action/headers"));
        }
        if (hasSecretReference(action.value("topic"))) {
            throw action.get("topic").error("cannot refer to a secret; use the link's settings");
        }
        ConfigReader options = action.getSection(OPTIONS);
        writesTombstones = options.getBoolean(TOMBSTONES, true);
        dynamicOptions = splitOptions(options.asMap(), expressions);
        encoding = context.open(EncodingSpec.ofValues(spec));
        keyEncoding = context.openKeyEncoding(spec);
        usedFields = TemplateContext.usedFields(expressions, EVENT, FIELDS);
    }

    /** Returns a template for each header, unless one expression produces them all. */
    private static List<?> splitHeaders(@Nullable Object source) {
        return switch (source) {
            case null -> List.of();
            case Map<?, ?> map ->
                    map.entrySet().stream()
                            .map(it -> Collections.singletonMap(it.getKey(), it.getValue()))
                            .toList();
            case List<?> list -> list.stream().map(Collections::singletonList).toList();
            default -> List.of(source);
        };
    }

    private void readHeaders(ConfigReader action, Object source, Template template) {
        if (template.isConstant()) {
            try {
                RecordFields.toHeaders(template.evaluate(Map.of())).stream()
                        .filter(header -> hasSecretReference(header.text()))
                        .forEach(secretHeaders::add);
            } catch (IllegalArgumentException e) {
                throw action.invalid("headers", "an object, or an array of names and values");
            }
        } else if (hasSecretReference(source)) {
            throw action.get("headers")
                    .error("has a secret in an expression; give it a header of its own");
        }
    }

    private static boolean hasSecretReference(@Nullable Object value) {
        return !SecretReferences.referencesIn(String.valueOf(value)).isEmpty();
    }

    /** Returns the constant headers that have secret references, as records contain them. */
    public List<RecordHeader> secretHeaders() {
        return secretHeaders;
    }

    /**
     * Evaluates the constant options once and returns a template for those that depend on the
     * event.
     */
    private Template splitOptions(Map<String, Object> options, ExpressionCompiler expressions)
            throws InvalidExpressionException {
        EncodingSpec.KEYS.forEach(options::remove);
        var dynamic = new LinkedHashMap<String, Object>();
        for (Map.Entry<String, Object> option : options.entrySet()) {
            String name = option.getKey();
            Template template = expressions.compile(option.getValue(), "/action/options/" + name);
            if (template.isConstant()) {
                constantOptions.put(name, template.evaluate(Map.of()));
            } else {
                dynamic.put(name, option.getValue());
            }
        }
        constantOptions.remove(TOMBSTONES);
        return expressions.compile(dynamic, "/action/options");
    }

    /** Returns the options that do not depend on the event. */
    public ConfigReader constantOptions() {
        return ConfigReader.of(constantOptions);
    }

    /** Converts an event, or returns {@code null} if the filter or loop detection discards it. */
    public @Nullable BridgeRecord convert(String id, QueuedEvent event) throws ConversionException {
        var memory = ConversionMemory.outbound();
        try (memory) {
            return convert(id, event, memory.newBudget(), memory.newOutputBudget());
        } catch (ConversionException e) {
            memory.throwIfRefused();
            throw e;
        }
    }

    private @Nullable BridgeRecord convert(
            String id, QueuedEvent event, DecodeBudget budget, DecodeBudget output)
            throws ConversionException {
        try {
            Map<String, Object> scope = Map.of(EVENT, templateFields(event, budget));
            if (filter != null && !PayloadEncoding.isTruthy(filter.evaluate(scope, budget))) {
                context.stats().filtered.increment();
                return null;
            }
            String targetTopic = targetTopic(event, scope, output);
            if (context.loopDetector().isLoop(event.details(), targetTopic)) {
                context.stats().looped.increment();
                return null;
            }
            Object keyValue = evaluateOutput(key, scope, output);
            List<RecordHeader> headerValues =
                    RecordFields.toHeaders(evaluateOutput(headers, scope, output));
            boolean isClear =
                    writesTombstones
                            && Boolean.TRUE.equals(
                                    event.details().get(InboundConverter.RETAINED_CLEAR));
            Object content = isClear ? null : evaluateOutput(value, scope, output);
            boolean isTombstone = content == null && writesTombstones;
            return new BridgeRecord(
                    id,
                    targetTopic,
                    keyValue == null ? null : keyEncoding.write(targetTopic, keyValue),
                    context.loopDetector()
                            .outboundHeaders(event.details(), headerValues, targetTopic),
                    isTombstone ? null : encoding.write(targetTopic, content),
                    isTombstone ? null : encoding.contentType(),
                    event.timestamp(),
                    toDict(evaluateOutput(dynamicOptions, scope, output)));
        } catch (EvaluationException e) {
            throw new ConversionException(e.pointer() + ": " + e.getMessage());
        } catch (ConnectorException e) {
            throw e; // the event is not at fault and stays queued
        } catch (RuntimeException e) {
            throw new ConversionException(
                    "failed to encode the event: " + ErrorMessages.describe(e));
        }
    }

    private String targetTopic(QueuedEvent event, Map<String, Object> scope, DecodeBudget output)
            throws ConversionException {
        if (topic == null) {
            return context.templates().uriToTopic().apply(Uri.of(event.topic()));
        }
        if (!context.templates().hasUrlTopics()) {
            return PayloadEncoding.Text.stringify(evaluateOutput(topic, scope, output));
        }
        UrlBuilder url = UrlBuilder.RELATIVE;
        for (Template.Part part : topic.evaluateParts(scope, output)) {
            try {
                url = part.isLiteral() ? url.append(part.text()) : url.value(part.text());
            } catch (IllegalArgumentException e) {
                throw new ConversionException("/action/topic: " + e.getMessage());
            }
        }
        return url.toString();
    }

    /** Evaluates a template, and charges for encoding the result. */
    static @Nullable Object evaluateOutput(
            Template template, Map<String, ?> scope, DecodeBudget budget) {
        Object result = template.evaluate(scope, budget);
        Json.chargeOutput(result, budget);
        return result;
    }

    private static Dict toDict(@Nullable Object options) {
        return options instanceof Map<?, ?> map && !map.isEmpty() ? Dict.copyOf(map) : Dict.EMPTY;
    }

    /** Returns the value of the {@code event} template variable. */
    private Map<String, Object> templateFields(QueuedEvent event, DecodeBudget budget) {
        var fields = LinkedHashMap.<String, Object>newLinkedHashMap(usedFields.size());
        DecodedPayload payload = null;
        for (String name : usedFields) {
            if (payload == null && (name.equals("args") || name.equals("kwargs"))) {
                boolean isLarge =
                        event.payload().heapSize() > PayloadEncoding.Document.MAX_REUSE_BYTES;
                payload =
                        LosslessDecoder.decode(
                                event.payload(),
                                budget,
                                isLarge ? Format::newReader : this::reader);
            }
            fields.put(
                    name,
                    switch (name) {
                        case "realm" -> realm;
                        case "topic" -> event.topic();
                        case "publication_id" -> event.publication();
                        case "details" -> event.details().asMap();
                        case "args" -> Objects.requireNonNull(payload).args();
                        case "kwargs" -> Objects.requireNonNull(payload).kwargs();
                        default -> event.timestamp();
                    });
        }
        return fields;
    }

    private ValueReader reader(Format payloadFormat) {
        if (reader == null || format != payloadFormat) {
            format = payloadFormat;
            reader = payloadFormat.newReader();
        }
        return reader;
    }
}
