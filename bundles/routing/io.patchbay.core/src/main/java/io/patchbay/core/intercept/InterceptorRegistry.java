package io.patchbay.core.intercept;

import io.patchbay.api.intercept.Interceptor;
import io.patchbay.core.intercept.InterceptorTable.Entry;
import io.patchbay.spi.deploy.RequiredPlugin;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.plugin.PluginGuard;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The bound and the required interceptors. A missing interceptor stays in the table, so that the
 * messages that it selected last are rejected and all others continue. If it has never selected
 * any, all messages are rejected. Thread-safe.
 */
public final class InterceptorRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(InterceptorRegistry.class);

    private final BooleanSupplier isStopping;
    private final Map<String, Provider> providers = new TreeMap<>();
    private final ProblemReporter problems = new ProblemReporter();
    private boolean isServing;
    private volatile InterceptorTable table = InterceptorTable.EMPTY;
    private volatile Optional<String> unmetCondition = Optional.empty();
    private volatile CompletableFuture<Boolean> started = CompletableFuture.completedFuture(true);

    private enum State {
        /** All interceptors have selected their messages. */
        ACTIVE,
        /** The bundle is being started or replaced. */
        DEPLOYING,
        /** The interceptors are registered, but one has not selected its messages yet. */
        SELECTING,
        /** An interceptor is missing until an operator acts. */
        FAILED
    }

    /** The interceptors of one bundle. */
    private static final class Provider {
        final String bundle;

        /** The deployer publishes a new requirement before it withdraws the old one. */
        final SequencedSet<RequiredPlugin> requirements = new LinkedHashSet<>();

        final Set<Interceptor> bound = new HashSet<>();
        final Map<Interceptor, Entry> active = new HashMap<>();
        final List<Entry> missing = new ArrayList<>();
        State state = State.ACTIVE;
        boolean rejectsAll;

        Provider(String bundle) {
            this.bundle = bundle;
        }

        /**
         * A first selection replaces that of the missing interceptor with the same name. If several
         * have that name, they stay missing until all interceptors of the bundle are active.
         */
        void activate(Interceptor interceptor, Entry entry) {
            boolean isFirstSelection = active.put(interceptor, entry) == null;
            List<Entry> sameName =
                    missing.stream().filter(old -> old.name.equals(entry.name)).toList();
            if (isFirstSelection && sameName.size() == 1) {
                missing.removeAll(sameName);
            }
        }

        int expectedCount() {
            return requirements.stream()
                    .mapToInt(RequiredPlugin::count)
                    .reduce(bound.size(), Math::max);
        }

        State nextState() {
            if (requirements.stream().anyMatch(RequiredPlugin::isDeploying)) {
                return State.DEPLOYING;
            }
            if (bound.size() < expectedCount()) {
                return State.FAILED;
            }
            return active.size() < bound.size() ? State.SELECTING : State.ACTIVE;
        }

        String describe() {
            String cause =
                    switch (state) {
                        case ACTIVE, DEPLOYING -> "it is being deployed";
                        case SELECTING -> "it has not selected its messages yet";
                        case FAILED -> requirements.getLast().problem();
                    };
            return "the interceptor of bundle %s is missing: %s".formatted(bundle, cause);
        }
    }

    public InterceptorRegistry(BooleanSupplier isStopping) {
        this.isStopping = isStopping;
    }

    /** Declares that the requirements that were known at startup have been added. */
    public synchronized void startServing() {
        isServing = true;
    }

    /**
     * @param bundle the symbolic name of the bundle that provides the interceptor
     */
    public void add(Interceptor service, String bundle) {
        Interceptor guarded = PluginGuard.guard(Interceptor.class, service);
        change(bundle, provider -> provider.bound.add(guarded));
        try {
            String name = guarded.name();
            int order = guarded.order();
            guarded.attach(
                    selectors -> {
                        var index = new SelectorIndex(selectors);
                        activate(guarded, new Entry(bundle, name, order, index, guarded));
                    });
        } catch (RuntimeException e) {
            PluginGuard.logFailure(LOG, "Interceptor failed to select its messages", guarded, e);
            remove(service);
        }
    }

    private void activate(Interceptor guarded, Entry entry) {
        change(
                entry.bundle,
                provider -> {
                    if (provider.bound.contains(guarded)) {
                        provider.activate(guarded, entry);
                    }
                });
    }

    public synchronized void remove(Interceptor service) {
        Interceptor guarded = PluginGuard.guard(Interceptor.class, service);
        for (Provider provider : providers.values()) {
            provider.bound.remove(guarded);
            Entry entry = provider.active.remove(guarded);
            if (entry != null) {
                provider.missing.add(entry.asMissing());
            }
        }
        update();
    }

    public void require(RequiredPlugin requirement) {
        change(requirement.bundle(), provider -> provider.requirements.add(requirement));
    }

    public void release(RequiredPlugin requirement) {
        change(requirement.bundle(), provider -> provider.requirements.remove(requirement));
    }

    private synchronized void change(String bundle, Consumer<Provider> change) {
        change.accept(providers.computeIfAbsent(bundle, Provider::new));
        update();
    }

    private void update() {
        var entries = new ArrayList<Entry>();
        var faults = new HashMap<String, String>();
        var reasons = new ArrayList<String>();
        boolean isStarting = false;
        for (Provider provider : providers.values()) {
            advance(provider);
            entries.addAll(provider.active.values());
            entries.addAll(provider.missing);
            if (provider.rejectsAll) {
                entries.add(
                        new Entry(
                                provider.bundle,
                                "",
                                Integer.MIN_VALUE,
                                SelectorIndex.EVERYTHING,
                                null));
            }
            boolean isOverdue = provider.state == State.FAILED || provider.state == State.SELECTING;
            // A first selection may wait for the store, which a joining node has yet to receive.
            boolean isAwaited = provider.rejectsAll && provider.state != State.FAILED;
            if (isOverdue && !isAwaited && !isStopping.getAsBoolean()) {
                faults.put(provider.bundle, provider.describe());
            }
            if (isOverdue || provider.rejectsAll) {
                reasons.add(provider.describe());
            }
            isStarting |= isAwaited;
        }
        providers.values().removeIf(provider -> provider.expectedCount() == 0);
        table = new InterceptorTable(entries);
        unmetCondition = reasons.stream().reduce((first, second) -> first + "; " + second);
        problems.replaceAll(ProblemKind.INTERCEPTOR_MISSING, faults);
        if (!isStarting) {
            started.complete(true);
        } else if (started.isDone()) {
            started = new CompletableFuture<>();
        }
    }

    private void advance(Provider provider) {
        State previous = provider.state;
        provider.state = provider.nextState();
        if (provider.state == State.ACTIVE) {
            provider.missing.clear();
        }
        boolean isUnknown =
                provider.active.size() + provider.missing.size() < provider.expectedCount();
        // An interceptor that is added to a serving node was not in effect before either.
        boolean isAddition = isServing && !provider.rejectsAll && provider.state != State.FAILED;
        provider.rejectsAll = isUnknown && !isAddition;
        if (provider.state == State.FAILED
                && previous != State.FAILED
                && !isStopping.getAsBoolean()) {
            LOG.error("Rejecting intercepted messages, because {}", provider.describe());
        }
    }

    /** Stops reporting problems. */
    public void close() {
        problems.close();
    }

    public InterceptorTable table() {
        return table;
    }

    /** Returns a future that is complete unless all messages wait for a starting interceptor. */
    public CompletableFuture<Boolean> started() {
        return started;
    }

    /** Returns why the node is not ready, or empty if it is. */
    public Optional<String> unmetCondition() {
        return unmetCondition;
    }
}
