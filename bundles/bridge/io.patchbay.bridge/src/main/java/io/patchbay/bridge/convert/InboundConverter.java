package io.patchbay.bridge.convert;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.internal.MasterRealm;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.spec.EncodingSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ConversionMemory;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.expression.EvaluationException;
import io.patchbay.expression.ExpressionCompiler;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.expression.Template;
import io.patchbay.json.JsonValues;
import io.patchbay.spi.trace.TraceHeaders;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Converts broker records to WAMP publications or calls according to a mapping. Not thread-safe.
 */
public final class InboundConverter {
    private static final String RECORD = "record";
    private static final List<String> FIELDS =
            List.of(
                    "id",
                    "topic",
                    "key",
                    "headers",
                    "header_list",
                    "value",
                    "timestamp",
                    "details");
    private static final String CALL = "wamp_call";
    private static final List<String> PUBLISH_KEYS =
            List.of("type", "realm", "topic", "args", "kwargs", "options");
    private static final List<String> CALL_KEYS =
            List.of("type", "realm", "procedure", "args", "kwargs", "options", "authid", "reply");
    private static final String RETAIN = "retain";
    private static final String TIMEOUT = "timeout";

    /** The timeout of a call without a {@code timeout} option. */
    private static final long CALL_TIMEOUT_MILLIS = 60_000;

    /** The publish option and event detail of an event that removes the retained event. */
    static final String RETAINED_CLEAR = "_retained_clear";

    /** The publish option that retains an event without delivering it. */
    private static final String RETAINED_RESTORE = "_retained_restore";

    private final ConversionContext context;
    private final String mappingName;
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
    private final Optional<String> authid;
    private final Optional<ReplyConverter> replies;
    private final boolean mirrorsRetained;

    /** The fields of the variable that the expressions read. */
    private final List<String> usedFields;

    /** Those that the filter reads. The others are decoded only for a record that passes it. */
    private final List<String> filterFields;

    /** The options of the last publication that depended only on the path of its record. */
    private Dict reusableOptions = Dict.EMPTY;

    /** The publication or call produced from a record. */
    public record Request(boolean isCall, Uri target, Dict options, Payload payload) {
        public LocalSession.Call startCall(LocalSession session) {
            return session.startCall(target, options, payload, (details, part) -> {});
        }

        /**
         * Waits for the call, and cancels it after its timeout. The router's own timer is not
         * sufficient, because it is off by default and a callee may take it over.
         */
        public CompletionStage<Void> awaitResult(LocalSession.Call call) {
            long requested = options.get(TIMEOUT) instanceof Number millis ? millis.longValue() : 0;

            return call.result()
                    .thenRun(() -> {})
                    .toCompletableFuture()
                    .orTimeout(
                            requested > 0 ? requested : CALL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .exceptionallyCompose(
                            failure -> {
                                if (!(failure instanceof TimeoutException)) {
                                    return CompletableFuture.failedFuture(failure);
                                }
                                call.cancel();
                                return CompletableFuture.failedFuture(
                                        new WampException(
                                                WampError.TIMEOUT,
                                                Payload.of("the call timed out")));
                            });
        }
    }

    public InboundConverter(MappingSpec spec, ConversionContext context)
            throws InvalidExpressionException {
        this.context = context;
        this.mappingName = spec.name();
        ConfigReader action = spec.reader("/action", spec.action());
        isCall = action.getChoice("type", "wamp_publish", CALL).equals(CALL);
        String targetKey = isCall ? "procedure" : "topic";
        action.rejectUnknownKeys(isCall ? CALL_KEYS : PUBLISH_KEYS);
        authid = action.findString("authid");
        if (action.has("reply") && authid.orElse("").isEmpty()) {
            throw action.invalid("authid", "the user whose permissions apply to requests");
        }
        replies =
                action.has("reply")
                        ? Optional.of(
                                new ReplyConverter(
                                        action.getSection("reply"),
                                        context.templates().variables()))
                        : Optional.empty();
        Object retain = action.getSection("options").value(RETAIN);
        mirrorsRetained = !isCall && retain != null && !Boolean.FALSE.equals(retain);
        var expressions = new ExpressionCompiler(context.templates().variables(), Set.of(RECORD));
        filter = spec.filter() == null ? null : expressions.compile(spec.filter(), "/filter");
        filterFields = TemplateContext.usedFields(expressions, RECORD, FIELDS);
        realm = MasterRealm.resolveAlias(action.getString("realm"));

        target =
                isCall || action.has(targetKey)
                        ? expressions.compile(action.getString(targetKey), "/action/" + targetKey)
                        : null;
        isConstantProcedure = isCall && target != null && target.isConstant();
        if (target != null) {
            validateTarget(action.get(targetKey), isConstantProcedure);
        }
        Object positional = action.has("args") ? action.value("args") : List.of("{{record.value}}");
        args = expressions.compile(positional, "/action/args");
        kwargs = expressions.compile(action.getSection("kwargs").asMap(), "/action/kwargs");
        options = expressions.compile(action.getSection("options").asMap(), "/action/options");

        if (args.isConstant() && !(args.evaluate(Map.of()) instanceof List)) {
            throw action.invalid("args", "an array");
        }
        if (isCall) {
            validateTimeout(action.getSection("options"), expressions);
        }
        encoding = context.open(EncodingSpec.ofValues(spec));
        keyEncoding = context.openKeyEncoding(spec);
        usedFields = TemplateContext.usedFields(expressions, RECORD, FIELDS);
    }

    /** Rejects a template whose fixed text makes the URI invalid or reserved for every record. */
    private static void validateTarget(ConfigReader template, boolean mayBeReserved) {
        String text = template.asString();
        if (text.contains("{{")) {
            text = text.strip();
            if (text.startsWith("\"") && text.endsWith("\"")) {
                text = text.substring(1, text.length() - 1);
            }
            String suffix = text.substring(text.lastIndexOf("}}") + 2);
            text = text.substring(0, text.indexOf("{{")) + "x" + suffix;
        }
        Uri sample = Uri.of(text);
        if (!sample.isValid(UriRule.LOOSE)) {
            throw template.invalid("a valid URI");
        }
        if (sample.isReserved() && !mayBeReserved) {
            throw template.invalid("a URI that is not reserved");
        }
    }

    /** Rejects a constant timeout for which the router would refuse every call. */
    private static void validateTimeout(ConfigReader options, ExpressionCompiler expressions)
            throws InvalidExpressionException {
        Object value = options.value(TIMEOUT);
        if (value == null) {
            return;
        }
        Template timeout = expressions.compile(value, "/action/options/" + TIMEOUT);
        if (timeout.isConstant()
                && !(timeout.evaluate(Map.of()) instanceof Number millis
                        && millis.longValue() >= 0)) {
            throw options.invalid(TIMEOUT, "a number of milliseconds without a unit");
        }
    }

    public PayloadEncoding encoding() {
        return encoding;
    }

    public PayloadEncoding keyEncoding() {
        return keyEncoding;
    }

    public boolean isCall() {
        return isCall;
    }

    public String mappingName() {
        return mappingName;
    }

    public String realm() {
        return realm;
    }

    /** Returns the user who makes the calls, or empty if they are not subject to authorization. */
    public Optional<String> authid() {
        return authid;
    }

    /** Returns the converter for replies, or empty if the mapping does not answer requests. */
    public Optional<ReplyConverter> replies() {
        return replies;
    }

    /** Returns whether the mapping may publish retained events. */
    public boolean mirrorsRetained() {
        return mirrorsRetained;
    }

    /** Converts a record, or returns {@code null} if the filter or loop detection discards it. */
    public @Nullable Request convert(BridgeRecord record, ConversionMemory memory)
            throws ConversionException {
        try {
            return decode(record, memory);
        } catch (ConversionException e) {
            memory.throwIfRefused();
            throw e;
        }
    }

    private @Nullable Request decode(BridgeRecord record, ConversionMemory memory)
            throws ConversionException {
        DecodeBudget budget = memory.newBudget();
        if (context.loopDetector().isLoop(record)) {
            Request restore = restoreRequest(record, budget);
            if (restore != null) {
                return restore;
            }
            memory.throwIfRefused();
            context.stats().looped.increment();
            return null;
        }
        try {
            Map<String, Object> scope = scopeUnlessFiltered(record, budget);
            if (scope == null) {
                context.stats().filtered.increment();
                return null;
            }
            return toRequest(record, scope, budget);
        } catch (EvaluationException e) {
            throw new ConversionException(e.pointer() + ": " + e.getMessage());
        } catch (ConnectorException e) {
            throw e; // the record is not at fault and is retried
        } catch (RuntimeException e) {
            throw new ConversionException(
                    "failed to decode the record: " + ErrorMessages.describe(e));
        }
    }

    /**
     * Converts a retained message that this cluster has sent. It must not be delivered again, but
     * the retained event may have been lost in a restart.
     *
     * @return {@code null} if the mapping would not retain the message
     */
    private @Nullable Request restoreRequest(BridgeRecord record, DecodeBudget budget) {
        if (!mirrorsRetained || !Boolean.TRUE.equals(record.options().get(RETAIN))) {
            return null;
        }
        try {
            Map<String, Object> scope = scopeUnlessFiltered(record, budget);
            if (scope == null) {

                return null;
            }
            Request request = toRequest(record, scope, budget);
            return Boolean.TRUE.equals(request.options().get(RETAIN))
                    ? new Request(
                            false,
                            request.target(),
                            request.options().with(RETAINED_RESTORE, true),
                            request.payload())
                    : null;
        } catch (ConversionException | RuntimeException e) {
            if (e instanceof ConnectorException unavailable) {
                throw unavailable;
            }
            return null; // the record is not in this mapping's format, and is only an echo
        }
    }

    private Request toRequest(BridgeRecord record, Map<String, Object> scope, DecodeBudget budget)
            throws ConversionException {
        Uri uri =
                target == null
                        ? context.templates().topicToUri().apply(record.topic())
                        : Uri.of(
                                PayloadEncoding.Text.stringify(
                                        OutboundConverter.evaluateOutput(target, scope, budget)));
        if (uri.isReserved() && !isConstantProcedure) {
            throw new ConversionException("the target URI '" + uri + "' is reserved");
        }
        Dict requestOptions = toOptions(record, scope, budget);
        boolean isClear =
                !isCall
                        && record.payload() == null
                        && Boolean.TRUE.equals(requestOptions.get(RETAIN));
        return new Request(
                isCall,
                uri,
                isClear ? requestOptions.with(RETAINED_CLEAR, true) : requestOptions,
                toPayload(scope, isClear, budget));
    }

    /** Returns the same instance as long as nothing changes, which keeps its computed size. */
    private Dict toOptions(BridgeRecord record, Map<String, Object> scope, DecodeBudget budget) {
        String path = isCall ? "" : context.loopDetector().inboundPath(record);
        boolean isReusable = options.isConstant() && record.lastHeader(TraceHeaders.PARENT) == null;
        if (isReusable && path.equals(reusableOptions.get(LoopDetector.DETAIL))) {
            return reusableOptions;
        }
        Map<String, Object> values = JsonValues.toMap(options.evaluate(scope, budget));
        if (!values.containsKey(TraceHeaders.PARENT_OPTION)) {
            values.putAll(
                    TraceHeaders.toOptions(
                            record.headerText(TraceHeaders.PARENT),
                            record.headerText(TraceHeaders.STATE)));
        }
        if (isCall) {
            return Dict.of(values);
        }
        values.put(LoopDetector.DETAIL, path);
        values.put("acknowledge", true); // or the session would copy the options to add it
        Dict result = Dict.of(values);
        reusableOptions = isReusable ? result : reusableOptions;
        return result;
    }

    /** A clear must take effect even if the templates read fields of its null value. */
    private Payload toPayload(Map<String, Object> scope, boolean isClear, DecodeBudget budget)
            throws ConversionException {
        try {
            if (!(args.evaluate(scope, budget) instanceof List<?> positional)) {
                throw new ConversionException("/action/args: the value is not an array");
            }
            return Payload.of(toList(positional), JsonValues.toMap(kwargs.evaluate(scope, budget)));
        } catch (EvaluationException | ConversionException e) {
            if (isClear) {
                return Payload.EMPTY;
            }
            throw e;
        }
    }

    /** Returns the {@code record} variable, or {@code null} if the filter discards the record. */
    @SuppressWarnings("NullAway") // document values may be null
    private @Nullable Map<String, Object> scopeUnlessFiltered(
            BridgeRecord record, DecodeBudget budget) throws ConversionException {
        var fields = LinkedHashMap.<String, Object>newLinkedHashMap(usedFields.size());
        Map<String, Object> scope = Map.of(RECORD, fields);
        for (String name : filterFields) {
            fields.put(name, field(name, record, budget));
        }
        if (filter != null && !PayloadEncoding.isTruthy(filter.evaluate(scope, budget))) {
            return null;
        }
        for (String name : usedFields) {
            // Added again, so that the order of the fields does not depend on the filter.
            fields.put(
                    name,
                    fields.containsKey(name) ? fields.remove(name) : field(name, record, budget));
        }
        return scope;
    }

    private @Nullable Object field(String name, BridgeRecord record, DecodeBudget budget)
            throws ConversionException {
        return switch (name) {
            case "id" -> record.id();
            case "topic" -> record.topic();
            case "key" ->
                    record.key() == null
                            ? null
                            : keyEncoding.read(record.topic(), record.key(), budget);
            case "headers" -> RecordFields.toMap(record.headers());
            case "header_list" -> RecordFields.toList(record.headers());
            case "value" ->
                    record.payload() == null
                            ? null
                            : encoding.read(record.topic(), record.payload(), budget);
            case "timestamp" -> record.timestamp();
            default -> record.options().asMap();
        };
    }

    @SuppressWarnings("unchecked") // every element is an Object
    private static List<Object> toList(List<?> values) {
        return (List<Object>) values;
    }
}
