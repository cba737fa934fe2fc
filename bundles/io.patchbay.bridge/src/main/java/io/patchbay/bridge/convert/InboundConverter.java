package io.patchbay.bridge.convert;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.LocalSession;
import io.patchbay.bridge.spec.EncodingSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.JsonValues;
import io.patchbay.expression.EvaluationException;
import io.patchbay.expression.ExpressionCompiler;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.expression.Template;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Converts broker records to WAMP publications or calls according to a mapping. Not thread-safe.
 */
public final class InboundConverter {
    private static final String RECORD = "record";
    private static final String CALL = "wamp_call";

    private final ConversionContext context;
    private final PayloadEncoding encoding;
    private final PayloadEncoding keyEncoding;
    private final boolean isCall;
    private final String realm;
    private final @Nullable Template filter;
    private final @Nullable Template target;

    /**
     * Whether the procedure is fixed by the mapping instead of derived from the record. Only then
     * may it be a reserved URI.
     */
    private final boolean isConstantProcedure;

    private final Template args;
    private final Template kwargs;
    private final Template options;

    /** The publication or call produced from a record. */
    public record Request(boolean isCall, Uri target, Dict options, Payload payload) {
        /** Sends the request. The stage fails if the router returns an error. */
        public CompletionStage<?> send(LocalSession session) {
            return isCall
                    ? session.call(target, options, payload)
                    : session.publish(target, options, payload);
        }
    }

    public InboundConverter(MappingSpec spec, ConversionContext context)
            throws InvalidExpressionException {
        this.context = context;
        ConfigReader action = spec.reader("/action", spec.action());
        isCall = action.getChoice("type", "wamp_publish", CALL).equals(CALL);
        String targetKey = isCall ? "procedure" : "topic";
        action.rejectUnknownKeys(List.of("type", "realm", targetKey, "args", "kwargs", "options"));
        var expressions = new ExpressionCompiler(context.templates().variables(), Set.of(RECORD));
        realm = action.getString("realm");
        target =
                isCall || action.has(targetKey)
                        ? expressions.compile(action.getString(targetKey), "/action/" + targetKey)
                        : null;
        isConstantProcedure = isCall && target != null && target.isConstant();
        if (!isCall && action.has(targetKey) && Uri.of(action.getString(targetKey)).isReserved()) {
            throw action.invalid(targetKey, "a URI that is not reserved");
        }
        Object positional = action.has("args") ? action.value("args") : List.of("{{record.value}}");
        args = expressions.compile(positional, "/action/args");
        kwargs = expressions.compile(action.getSection("kwargs").asMap(), "/action/kwargs");
        options = expressions.compile(action.getSection("options").asMap(), "/action/options");
        filter = spec.filter() == null ? null : expressions.compile(spec.filter(), "/filter");
        if (args.isConstant() && !(args.evaluate(Map.of()) instanceof List)) {
            throw action.invalid("args", "an array");
        }
        encoding = context.open(EncodingSpec.ofValues(spec));
        keyEncoding = context.openKeyEncoding(spec);
    }

    public PayloadEncoding encoding() {
        return encoding;
    }

    public PayloadEncoding keyEncoding() {
        return keyEncoding;
    }

    public String realm() {
        return realm;
    }

    /** Converts a record, or returns {@code null} if the filter or loop detection discards it. */
    public @Nullable Request convert(BridgeRecord record) throws ConversionException {
        if (context.loopDetector().isLoop(record)) {
            context.stats().looped.increment();
            return null;
        }
        try {
            Map<String, Object> scope = Map.of(RECORD, templateFields(record));
            if (filter != null && !PayloadEncoding.isTruthy(filter.evaluate(scope))) {
                context.stats().filtered.increment();
                return null;
            }
            return toRequest(record, scope);
        } catch (EvaluationException e) {
            throw new ConversionException(e.pointer() + ": " + e.getMessage());
        } catch (ConnectorException e) {
            throw e; // the record is not at fault and is retried
        } catch (RuntimeException e) {
            throw new ConversionException(
                    "failed to decode the record: " + ErrorMessages.describe(e));
        }
    }

    private Request toRequest(BridgeRecord record, Map<String, Object> scope)
            throws ConversionException {
        Uri uri =
                target == null
                        ? context.templates().topicToUri().apply(record.topic())
                        : Uri.of(PayloadEncoding.Text.stringify(target.evaluate(scope)));
        if (uri.isReserved() && !isConstantProcedure) {
            throw new ConversionException("the target URI '" + uri + "' is reserved");
        }
        Map<String, Object> requestOptions = JsonValues.toMap(options.evaluate(scope));
        if (!isCall) {
            String path = context.loopDetector().inboundPath(record);
            requestOptions.put(LoopDetector.DETAIL, path);
        }
        if (!(args.evaluate(scope) instanceof List<?> positional)) {
            throw new ConversionException("/action/args: the value is not an array");
        }
        var payload = Payload.of(toList(positional), JsonValues.toMap(kwargs.evaluate(scope)));
        return new Request(isCall, uri, Dict.of(requestOptions), payload);
    }

    /** Returns the value of the {@code record} template variable. */
    private Map<String, Object> templateFields(BridgeRecord record) throws ConversionException {
        var fields = LinkedHashMap.<String, Object>newLinkedHashMap(8);
        fields.put("id", record.id());
        fields.put("topic", record.topic());
        put(
                fields,
                "key",
                record.key() == null ? null : keyEncoding.read(record.topic(), record.key()));
        fields.put("headers", RecordFields.toMap(record.headers()));
        fields.put("header_list", RecordFields.toList(record.headers()));
        put(
                fields,
                "value",
                record.payload() == null ? null : encoding.read(record.topic(), record.payload()));
        fields.put("timestamp", record.timestamp());
        fields.put("details", record.options().asMap());
        return fields;
    }

    @SuppressWarnings("NullAway") // document values may be null
    private static void put(Map<String, Object> map, String name, @Nullable Object value) {
        map.put(name, value);
    }

    @SuppressWarnings("unchecked") // every element is an Object
    private static List<Object> toList(List<?> values) {
        return (List<Object>) values;
    }
}
