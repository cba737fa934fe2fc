package io.patchbay.bridge.queue;

import io.patchbay.wamp.format.Format;

import java.util.Optional;

/** Looks up the serialization formats that are currently installed. Thread-safe. */
@FunctionalInterface
public interface FormatLookup {
    /** Returns the format with the given name, for example {@code msgpack}. */
    Optional<Format> find(String name);
}
