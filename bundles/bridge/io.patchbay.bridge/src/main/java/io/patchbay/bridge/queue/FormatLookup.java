package io.patchbay.bridge.queue;

import io.patchbay.wamp.format.Format;

import java.util.Optional;

/** Looks up the serialization formats that are currently installed. Thread-safe. */
@FunctionalInterface
public interface FormatLookup {
    /** Returns the format with the given name, for example {@code msgpack}. */
    Optional<Format> find(String name);

    /** Returns the format with the given name, or throws {@link SerializerUnavailableException}. */
    default Format require(String name) {
        return find(name).orElseThrow(() -> new SerializerUnavailableException(name));
    }
}
