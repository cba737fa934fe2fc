package io.patchbay.cluster.link;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.cluster.Cluster.Listener;
import io.patchbay.spi.cluster.Node;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/** Holds the current membership view and notifies listeners of changes. Thread-safe. */
public final class MembershipListeners {
    /**
     * A snapshot of the membership state.
     *
     * @param discovering whether the initial discovery is still in progress
     * @param isolated whether too few nodes are reachable to serve clients
     */
    public record View(Set<Node> reachableNodes, boolean discovering, boolean isolated) {}

    private static final Logger LOG = LoggerFactory.getLogger(MembershipListeners.class);

    private final Executor executor;
    private final List<Registration> registrations = new CopyOnWriteArrayList<>();
    private volatile View view;
    private volatile Set<String> leaving = Set.of();

    /**
     * @param executor runs the notifications; must be serial
     */
    public MembershipListeners(Executor executor, View view) {
        this.executor = executor;
        this.view = view;
    }

    public View view() {
        return view;
    }

    public void update(View next) {
        view = next;
        executor.execute(() -> registrations.forEach(Registration::notifyIfChanged));
    }

    /** Returns the names of the nodes that are being decommissioned. */
    public Set<String> leaving() {
        return leaving;
    }

    public void setLeaving(Set<String> names) {
        leaving = names;
        executor.execute(() -> registrations.forEach(Registration::notifyIfChanged));
    }

    public ListenerRegistration watch(Listener listener) {
        var registration = new Registration(listener);
        registration.notifyIfChanged();
        registrations.add(registration);
        executor.execute(registration::notifyIfChanged); // covers a change during registration
        return registration;
    }

    private final class Registration implements ListenerRegistration {
        private final Listener listener;
        private @Nullable View lastNotified;
        private Set<String> lastLeaving = Set.of();

        Registration(Listener listener) {
            this.listener = listener;
        }

        synchronized void notifyIfChanged() {
            View current = view;
            if (!current.equals(lastNotified) || !leaving.equals(lastLeaving)) {
                lastLeaving = leaving;
                lastNotified = current;
                try {
                    listener.changed(current.reachableNodes());
                } catch (RuntimeException e) {
                    LOG.error("Cluster membership listener {} threw an exception", listener, e);
                }
            }
        }

        @Override
        public void close() {
            registrations.remove(this);
        }
    }
}
