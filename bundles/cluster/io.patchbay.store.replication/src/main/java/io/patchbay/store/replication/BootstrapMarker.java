package io.patchbay.store.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.LocalStore;

import java.util.Optional;

/** A replicated record that names the initializing node until that node has stored the defaults. */
final class BootstrapMarker {
    private static final String MAP = "replication.bootstrap";
    private static final String KEY = "node";

    private BootstrapMarker() {}

    static Change put(String node) {
        return Change.put(MAP, KEY, node.getBytes(UTF_8));
    }

    static Change remove() {
        return Change.remove(MAP, KEY);
    }

    static Optional<String> read(LocalStore local) {
        return Optional.ofNullable(new LocalReplicaStorage(local).read(MAP, KEY))
                .map(value -> new String(value, UTF_8));
    }
}
