package io.patchbay.launcher;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.JsonEscapeUtil;

import io.patchbay.api.internal.MasterRealm;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.StringJoiner;

/**
 * Formats a log event as one flat JSON object per line. Logback's own encoder nests each key-value
 * pair in an array, which log collectors cannot index.
 */
final class JsonLineLayout extends LayoutBase<ILoggingEvent> {
    @Override
    public String doLayout(ILoggingEvent event) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("time", event.getInstant());
        fields.put("level", event.getLevel());
        fields.put("logger", event.getLoggerName());
        fields.put("thread", event.getThreadName());
        fields.put("message", event.getFormattedMessage());
        if (event.getThrowableProxy() != null) {
            fields.put("exception", ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        if (event.getKeyValuePairs() != null) {
            event.getKeyValuePairs().forEach(pair -> fields.putIfAbsent(pair.key, pair.value));
        }
        var line = new StringJoiner(",", "{", "}\n");
        fields.forEach((name, value) -> line.add(toJson(name) + ':' + toJson(value)));
        return line.toString();
    }

    private static String toJson(@Nullable Object value) {
        boolean isLiteral =
                value == null
                        || value instanceof Long
                        || value instanceof Integer
                        || value instanceof Boolean
                        || (value instanceof Double number && Double.isFinite(number));
        String text = String.valueOf(value);
        return isLiteral
                ? text
                : '"'
                        + JsonEscapeUtil.jsonEscapeString(
                                MasterRealm.withAlias(SanitizingLayout.truncate(text)))
                        + '"';
    }
}
