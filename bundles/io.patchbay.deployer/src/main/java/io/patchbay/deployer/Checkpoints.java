package io.patchbay.deployer;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.deployer.repository.BundleJar;
import io.patchbay.deployer.repository.BundleRepository.Snapshot;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * What this node needs to undo its part of the latest rollouts. A client creates a checkpoint,
 * passes its ID with one change, and restores it if any node fails. Checkpoints do not survive a
 * restart. Thread-safe.
 */
final class Checkpoints {
    static final int CAPACITY = 8;

    private final LinkedHashMap<String, State> states = new LinkedHashMap<>();

    /** The state before a change. */
    sealed interface State {}

    /** No change has used the checkpoint. */
    record Unused() implements State {}

    /** The jars of a bundle, and the checksum of the running one or an empty string. */
    record Jars(Snapshot snapshot, String running) implements State {}

    /** The content of the file that selects the features. */
    record Features(String text) implements State {}

    synchronized String create() {
        String id = UUID.randomUUID().toString();
        states.put(id, new Unused());
        if (states.size() > CAPACITY) {
            states.pollFirstEntry();
        }
        return id;
    }

    /**
     * Must precede every change. Discards the checkpoints that would also undo this change.
     *
     * @param id the checkpoint, or an empty string outside a rollout
     */
    synchronized void beforeChange(String id, State state) {
        if (!id.isEmpty() && !(states.get(id) instanceof Unused)) {
            throw expired();
        }
        states.values().removeIf(other -> overlap(state, other));
        states.replace(id, state);
    }

    private static boolean overlap(State a, State b) {
        if (a instanceof Jars first && b instanceof Jars second) {
            return first.snapshot().name().equals(second.snapshot().name());
        }
        return a instanceof Features && b instanceof Features;
    }

    /**
     * Returns the state to restore. If there is none, a change that arrives late will be refused.
     *
     * @param type the kind of change that the caller is permitted to undo
     */
    synchronized <T extends State> Optional<T> toRestore(String id, Class<T> type) {
        if (states.remove(id, new Unused())) {
            return Optional.empty();
        }
        State state = states.get(id);
        if (state == null || !type.isInstance(state)) {
            throw expired();
        }
        return Optional.of(type.cast(state));
    }

    /** Returns the jars whose copies must be kept. */
    synchronized List<BundleJar> jars() {
        var jars = new ArrayList<BundleJar>();
        for (State state : states.values()) {
            if (state instanceof Jars saved) {
                jars.addAll(saved.snapshot().usable());
                Optional.ofNullable(saved.snapshot().previous()).ifPresent(jars::add);
            }
        }
        return jars;
    }

    private static WampException expired() {
        return ManagementError.exception(
                ManagementError.NOT_FOUND,
                "the checkpoint has expired, because the node has restarted or was changed again");
    }
}
