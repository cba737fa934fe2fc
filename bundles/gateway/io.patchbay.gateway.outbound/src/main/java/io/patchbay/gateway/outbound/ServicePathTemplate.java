package io.patchbay.gateway.outbound;

import io.patchbay.support.http.UrlBuilder;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL path with variables taken from a call's keyword arguments, such as {@code /users/{{id}}}.
 * Immutable.
 *
 * @param allowsSlashes whether the service keeps an encoded slash within a segment
 */
record ServicePathTemplate(String text, boolean allowsSlashes) {
    private static final Pattern VARIABLE = Pattern.compile("\\{\\{\\s*([\\w.-]+)\\s*}}");

    /**
     * Appends the expanded template to a URL, and removes the used arguments from the map.
     *
     * @throws IllegalArgumentException if an argument is missing or could leave its segment
     */
    UrlBuilder expand(UrlBuilder base, Map<String, Object> arguments) {
        var values = new HashMap<String, Object>();
        Matcher variable = VARIABLE.matcher(text);
        UrlBuilder url = base;
        int end = 0;
        while (variable.find()) {
            String name = variable.group(1);
            Object value = values.computeIfAbsent(name, arguments::remove);
            if (value == null) {
                throw new IllegalArgumentException("keyword argument '" + name + "' is missing");
            }
            url = url.append(text.substring(end, variable.start()));
            url = url.value(value.toString(), allowsSlashes);
            end = variable.end();
        }
        return url.append(text.substring(end));
    }
}
