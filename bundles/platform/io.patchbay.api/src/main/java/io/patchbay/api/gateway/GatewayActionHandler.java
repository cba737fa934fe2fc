package io.patchbay.api.gateway;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Validates and performs one type of action in REST API specifications, such as {@code wamp_call}.
 * Registered as an OSGi service; must be thread-safe.
 */
@ConsumerType
public interface GatewayActionHandler {
    /** Returns the value of {@code type} that selects this action in a specification. */
    String name();

    /** Returns the default values of optional fields by name. They may contain expressions. */
    Map<String, Object> defaults();

    /**
     * Returns the names of the fields that have no default. A field that is neither here nor in
     * {@link #defaults} is rejected as unknown.
     */
    default Set<String> fieldsWithoutDefault() {
        return Set.of();
    }

    /**
     * Validates an action when its specification is loaded.
     *
     * @param constantFields the fields whose values are known at load time, including defaults
     * @param dynamicFields the names of the fields that are evaluated per request
     * @return a map from the name of each invalid field to a description of the expected value;
     *     empty if the action is valid
     */
    Map<String, String> validate(Map<String, ?> constantFields, Set<String> dynamicFields);

    /**
     * Returns whether the action can read a streamed request body from {@code HttpExchange.body}.
     * If so, a body is streamed when the gateway does not validate its media type and no expression
     * of the operation reads it.
     */
    default boolean supportsStreaming() {
        return false;
    }

    /**
     * Identifies the upstream that handles the action, such as a procedure or a server. Operations
     * with the same upstream share failure tracking.
     *
     * @param action the action's fields, evaluated for a request
     * @return the upstream name, or an empty string if there is none
     */
    default String upstream(Map<String, ?> action) {
        return "";
    }

    /**
     * Performs the action. Called on an event loop; must not block. A failed stage is logged and
     * results in status 500.
     */
    CompletionStage<ActionResult> perform(ActionRequest request);
}
