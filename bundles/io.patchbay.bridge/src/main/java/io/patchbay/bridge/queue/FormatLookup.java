package io.patchbay.bridge.queue;

import io.patchbay.wamp.format.Format;

import java.util.Optional;
import java.util.function.Function;

/** Looks up the serialization formats that are currently installed. Thread-safe. */
@FunctionalInterface
public interface FormatLookup {
    /** Returns the format with the given name, for example {@code msgpack}. */
    Optional<Format> find(String name);

    /**
     * Returns the format with the given name, or throws the exception made from an error message.
     */
    default <E extends Exception> Format require(String name, Function<String, E> exception)
            throws E {
        return find(name)
                .orElseThrow(() -> exception.apply("serializer " + name + " is unavailable"));
    }
}
