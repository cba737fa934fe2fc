package io.patchbay.security.operation;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.WampException;
import io.patchbay.json.Json;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reads the {@code data} argument of management operations. */
final class RequestData {
    private RequestData() {}

    static ConfigReader reader(Map<String, Object> data) {
        return ConfigReader.of("data", data);
    }

    /** Returns a copy of the request data without the derived fields. */
    static Map<String, Object> withoutFields(Map<String, Object> data, Set<String> derived) {
        var remaining = new LinkedHashMap<>(data);
        remaining.keySet().removeAll(derived);
        return remaining;
    }

    /**
     * Rejects derived fields that differ from their computed values. A caller can thus send back a
     * view unchanged, but an attempt to set such a field is not silently ignored.
     *
     * @param view the view of the record after the operation, which is returned
     */
    static Map<String, Object> checkDerived(
            Map<String, Object> data, Set<String> derived, Map<String, Object> view) {
        for (String field : derived) {
            // Canonical JSON makes the Java type of numbers irrelevant.
            if (data.containsKey(field)
                    && !Arrays.equals(
                            Json.canonical(data.get(field)), Json.canonical(view.get(field)))) {
                throw reader(data)
                        .invalid(field, "\"" + view.get(field) + "\" (derived from other fields)");
            }
        }
        return view;
    }

    /** Overlays request data on the current fields, rejecting changes to immutable fields. */
    static ConfigReader merge(
            Map<String, Object> current, Map<String, Object> data, Set<String> immutableFields) {
        for (String field : data.keySet()) {
            Object previous = current.get(field);
            if (immutableFields.contains(field)
                    && previous != null
                    && !previous.equals(data.get(field))) {
                throw reader(data).invalid(field, "\"" + previous + "\" (cannot be changed)");
            }
        }
        var merged = new LinkedHashMap<>(current);
        merged.putAll(data);
        return reader(merged);
    }

    /** Runs a step that precedes the transaction, and returns a rejection as a failed stage. */
    static <T> CompletionStage<T> prepare(Supplier<CompletionStage<T>> step) {
        try {
            return step.get();
        } catch (ConfigException e) {
            return CompletableFuture.failedStage(Rejections.of(e));
        } catch (WampException e) {
            return CompletableFuture.failedStage(e);
        }
    }
}
