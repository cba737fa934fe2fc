package io.patchbay.spi.management;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Schema;
import io.patchbay.wamp.Payload;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The effect of an operation that removes access. One without effect still succeeds, as in Bondy,
 * and is committed, so that it wins over a concurrent change on another node.
 *
 * @param message what did not take effect, or an empty string if everything did
 * @param results the positional results of the procedure
 */
public record Outcome(boolean isChanged, String message, List<Object> results) {
    /** The type of the keyword arguments of {@link #toPayload}. */
    public static final Schema SCHEMA =
            Schema.object("Outcome")
                    .describedAs(
                            "Present if a request did not take full effect; over WAMP, as keyword arguments")
                    .optional(Schema.BOOLEAN, "changed")
                    .optional(Schema.STRING, "message");

    public static final Outcome CHANGED = new Outcome(true, "", List.of());

    /**
     * @param message the explanation if nothing has changed
     */
    public static Outcome of(boolean isChanged, String message) {
        return isChanged ? CHANGED : new Outcome(false, message, List.of());
    }

    /**
     * Returns the effect of removing names from a list.
     *
     * @param list describes the list, such as "the groups of user 'alice'"
     */
    public static Outcome ofRemoval(List<String> names, Collection<String> current, String list) {
        boolean isChanged = names.stream().anyMatch(current::contains);
        for (String name : names) {
            if (!current.contains(name)) {
                String nearest =
                        ConfigReader.closest(name, current)
                                .map(closest -> "; the nearest is '" + closest + "'")
                                .orElse("");
                String message = "'%s' is not among %s%s".formatted(name, list, nearest);
                return new Outcome(isChanged, message, List.of());
            }
        }
        return of(isChanged, "no name was given");
    }

    /** Returns a handler that responds with the effect of an operation that removes access. */
    public static ManagementProcedure.Handler reporting(
            Function<ManagementCall, CompletionStage<Outcome>> operation) {
        return call -> operation.apply(call).thenApply(Outcome::toPayload);
    }

    /** Returns a copy with one positional result. */
    public Outcome withResult(Object result) {
        return new Outcome(isChanged, message, List.of(result));
    }

    /** Omits the keywords after a full effect, because clients then return the result unwrapped. */
    public Payload toPayload() {
        return Payload.of(
                results,
                message.isEmpty() ? Map.of() : Map.of("changed", isChanged, "message", message));
    }
}
