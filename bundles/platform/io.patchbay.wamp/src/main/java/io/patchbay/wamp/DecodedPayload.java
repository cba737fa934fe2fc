package io.patchbay.wamp;

import java.util.List;
import java.util.Map;

/**
 * The values of a {@link Payload}, of the types that {@link Payload#of(List, Map)} lists. They may
 * be shared and must not be modified.
 *
 * @param args the positional arguments, or an empty list
 * @param kwargs the keyword arguments, or an empty map
 */
public record DecodedPayload(List<Object> args, Map<String, Object> kwargs) {
    /** Returns whether there are neither positional nor keyword arguments. */
    public boolean isEmpty() {
        return args.isEmpty() && kwargs.isEmpty();
    }

    /** Returns a payload that holds these values. */
    public Payload toPayload() {
        return Payload.of(args, kwargs);
    }
}
