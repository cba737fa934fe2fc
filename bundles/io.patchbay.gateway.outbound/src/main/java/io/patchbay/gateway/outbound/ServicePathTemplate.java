package io.patchbay.gateway.outbound;

import io.patchbay.api.session.WampException;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL path with variables taken from a call's keyword arguments, such as {@code /users/{{id}}}.
 * Immutable.
 */
record ServicePathTemplate(String text) {
    private static final Pattern VARIABLE = Pattern.compile("\\{\\{\\s*([\\w.-]+)\\s*}}");

    /**
     * Expands the template and removes the used arguments from the map.
     *
     * @throws WampException if an argument is missing, empty or a dot segment
     */
    String expand(Map<String, Object> arguments) {
        var values = new HashMap<String, Object>();
        Matcher variable = VARIABLE.matcher(text);
        var path = new StringBuilder();
        while (variable.find()) {
            String name = variable.group(1);
            Object value = values.computeIfAbsent(name, arguments::remove);
            String segment = value == null ? "" : value.toString();
            if (segment.isEmpty() || segment.equals(".") || segment.equals("..")) {
                String message = "keyword argument '%s' is missing or is not a valid path segment";
                throw new WampException(
                        WampError.INVALID_ARGUMENT, Payload.of(message.formatted(name)));
            }
            variable.appendReplacement(
                    path, Matcher.quoteReplacement(PercentEncoding.encode(segment)));
        }
        return variable.appendTail(path).toString();
    }
}
