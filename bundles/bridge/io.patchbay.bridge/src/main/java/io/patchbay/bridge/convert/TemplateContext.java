package io.patchbay.bridge.convert;

import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.expression.ExpressionCompiler;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The variables and topic conversions available to a mapping's templates.
 *
 * @param variables the variables other than the event or record
 * @param uriToTopic converts a WAMP topic URI to a broker topic
 * @param topicToUri converts a broker topic to a WAMP topic URI
 * @param hasUrlTopics the value of {@link BrokerConnection#hasUrlTopics}
 */
public record TemplateContext(
        Map<String, Object> variables,
        Function<Uri, String> uriToTopic,
        Function<String, Uri> topicToUri,
        boolean hasUrlTopics) {
    /** A context without variables that leaves topic names unchanged. */
    public static final TemplateContext EMPTY =
            new TemplateContext(Map.of(), Uri::toString, Uri::of, false);

    /**
     * Creates the context for a link.
     *
     * @param connection the connection, or {@code null} if it is not open
     */
    public static TemplateContext of(
            @Nullable BrokerConnection connection, Map<String, Object> broker) {
        var variables = new HashMap<>(connection == null ? Map.of() : connection.context());
        variables.put("broker", broker);
        return connection == null
                ? new TemplateContext(variables, EMPTY.uriToTopic, EMPTY.topicToUri, false)
                : new TemplateContext(
                        variables,
                        connection::topicOf,
                        connection::uriOf,
                        connection.hasUrlTopics());
    }

    /**
     * Returns those fields of a variable that the compiled expressions read, in the given order.
     */
    static List<String> usedFields(
            ExpressionCompiler expressions, String variable, List<String> fields) {
        Set<String> paths = expressions.referencedPaths();
        return fields.stream()
                .filter(
                        field ->
                                paths.stream()
                                        .anyMatch(
                                                path ->
                                                        path.equals(variable)
                                                                || (path + ".")
                                                                        .startsWith(
                                                                                variable + "."
                                                                                        + field
                                                                                        + ".")))
                .toList();
    }
}
