package io.patchbay.gateway.rest.spec;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The request and response settings that are independent of the action.
 *
 * @param accepts the accepted request media types
 * @param provides the response media types in order of preference
 * @param schemes the allowed URL schemes; {@code http} permits connections without TLS
 * @param headers the constant response headers
 */
public record RequestPolicy(
        List<String> accepts,
        List<String> provides,
        List<String> schemes,
        SecurityScheme security,
        Map<String, Object> headers,
        ErrorStatusMapping statusCodes) {
    private static final Pattern MEDIA_TYPE = Pattern.compile("[^/\\s]+/[^/]+");
    private static final Pattern SCHEME = Pattern.compile("https?");

    static RequestPolicy of(SpecScope scope) {
        return new RequestPolicy(
                scope.getStringList("accepts", MEDIA_TYPE, "media types"),
                scope.getStringList("provides", MEDIA_TYPE, "media types"),
                scope.getStringList("schemes", SCHEME, "URL schemes (http or https)"),
                SecurityScheme.of(scope.getObject("security")),
                scope.constantHeaders(),
                scope.statusCodes());
    }
}
