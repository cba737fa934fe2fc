package io.patchbay.support.plugin;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The providers of one extension point by name. Among providers with the same name, the highest
 * service ranking wins, then the highest bundle version, then the newest service. Removing the
 * winner selects the next one. Thread-safe; lookups take no lock.
 */
public final class Providers<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Providers.class);

    /** The service properties of a provider that no plug-in can replace. */
    public static final Map<String, Object> BUILT_IN =
            Map.of(Constants.SERVICE_RANKING, Long.MAX_VALUE);

    private static final Comparator<Entry<?>> PRECEDENCE =
            Comparator.<Entry<?>>comparingLong(Entry::ranking)
                    .thenComparing(Entry::version)
                    .thenComparingLong(Entry::serviceId);

    private record Entry<T>(
            String name,
            T provider,
            Object service,
            long ranking,
            Version version,
            long serviceId) {}

    private final Class<T> type;

    /** In ascending order of precedence. */
    private final List<Entry<T>> entries = new ArrayList<>();

    private volatile Map<String, T> selected = Map.of();

    public Providers(Class<T> type) {
        this.type = type;
    }

    /**
     * Adds a service, which lookups return {@linkplain PluginGuard#guard guarded}. If the function
     * that gets its name throws, the service is logged and ignored.
     *
     * @param properties the OSGi service properties
     */
    public void add(T service, Map<String, ?> properties, Function<T, String> name) {
        T guarded = PluginGuard.guard(type, service);
        addAll(service, properties, () -> Map.of(name.apply(guarded), guarded));
    }

    /** Like {@link #add}, for a service that contributes several providers, which it guards. */
    public void addAll(Object service, Map<String, ?> properties, Supplier<Map<String, T>> byName) {
        Map<String, T> providers;
        try {
            providers = byName.get();
        } catch (RuntimeException e) {
            PluginGuard.logFailure(LOG, "Ignoring a failed " + type.getSimpleName(), service, e);
            return;
        }
        long ranking = number(properties, Constants.SERVICE_RANKING);
        long id = number(properties, Constants.SERVICE_ID);
        Version version =
                PluginGuard.bundleOf(service).map(Bundle::getVersion).orElse(Version.emptyVersion);
        providers.forEach(
                (name, provider) ->
                        insert(new Entry<>(name, provider, service, ranking, version, id)));
    }

    private static long number(Map<String, ?> properties, String key) {
        return properties.get(key) instanceof Number number ? number.longValue() : 0;
    }

    @SuppressWarnings("ReferenceEquality") // a plug-in's equals method may fail
    private synchronized void insert(Entry<T> added) {
        // Declarative Services may bind a service twice if it appears during an activation.
        entries.removeIf(
                entry ->
                        entry.service == added.service
                                && entry.serviceId == added.serviceId
                                && entry.name.equals(added.name));
        entries.add(added);
        entries.sort(PRECEDENCE);
        select();
        List<String> candidates =
                entries.reversed().stream()
                        .filter(entry -> entry.name.equals(added.name))
                        .map(entry -> PluginGuard.describe(entry.service))
                        .toList();
        if (candidates.size() > 1) {
            LOG.warn(
                    "{} '{}' has several providers; using {} instead of {}",
                    type.getSimpleName(),
                    added.name,
                    candidates.getFirst(),
                    String.join(", ", candidates.subList(1, candidates.size())));
        }
    }

    /** Removes a service without calling it, and returns the providers that it contributed. */
    @SuppressWarnings("ReferenceEquality") // a plug-in's equals method may fail
    public synchronized List<T> remove(Object service) {
        List<T> removed =
                entries.stream().filter(it -> it.service == service).map(Entry::provider).toList();
        entries.removeIf(entry -> entry.service == service);
        select();
        return removed;
    }

    private void select() {
        var winners = new HashMap<String, T>();
        entries.forEach(entry -> winners.put(entry.name, entry.provider));
        selected = Map.copyOf(winners);
    }

    /** Returns the selected provider, or {@code null} if none has the name. */
    public @Nullable T get(String name) {
        return selected.get(name);
    }

    /** Returns an immutable snapshot of the selected providers by name. */
    public Map<String, T> asMap() {
        return selected;
    }
}
