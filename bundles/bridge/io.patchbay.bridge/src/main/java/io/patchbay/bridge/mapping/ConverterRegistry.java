package io.patchbay.bridge.mapping;

import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.internal.NodePaths;
import io.patchbay.bridge.convert.ConverterLookup;
import io.patchbay.bridge.convert.PayloadEncoding;
import io.patchbay.bridge.spec.EncodingSpec;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.support.plugin.Providers;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The installed converter factories, and the converters that mappings have open. Thread-safe. */
public final class ConverterRegistry {
    private final Providers<ConverterFactory> factories = new Providers<>(ConverterFactory.class);
    private final Map<ConverterFactory, Set<String>> secretSettings = new ConcurrentHashMap<>();
    private final Set<SupervisedConverter> open = ConcurrentHashMap.newKeySet();

    final Path baseDirectory;
    final UnaryOperator<Map<String, Object>> secretResolver;
    final Supplier<Duration> timeout;

    /**
     * Creates an empty registry.
     *
     * @param timeout supplies the time limit for calls to third-party converters
     */
    public ConverterRegistry(
            Path baseDirectory,
            UnaryOperator<Map<String, Object>> secretResolver,
            Supplier<Duration> timeout) {
        this.baseDirectory = NodePaths.sharedBase(baseDirectory);
        this.secretResolver = secretResolver;
        this.timeout = timeout;
    }

    public void add(ConverterFactory factory, Map<String, ?> properties) {
        String name = String.valueOf(properties.get(ConverterFactory.NAME));
        ConverterFactory guarded = PluginGuard.guard(ConverterFactory.class, factory);
        new ConnectorExecutor(name, factory, timeout.get())
                .querySecretSettings(guarded::secretSettings)
                .ifPresent(names -> secretSettings.put(guarded, names));
        factories.add(factory, properties, added -> name);
    }

    /** Removes a factory and waits up to five seconds until its converters have closed. */
    public void remove(ConverterFactory factory) {
        for (ConverterFactory removed : factories.remove(factory)) {
            secretSettings.remove(removed);
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                open.forEach(converter -> threads.execute(() -> converter.release(removed)));
            }
        }
    }

    @Nullable ConverterFactory factory(String type) {
        return factories.get(type);
    }

    /** Returns the secret settings of a converter, or empty if it is not installed. */
    public Optional<Set<String>> secretSettings(String type) {
        return Optional.ofNullable(factories.get(type)).map(secretSettings::get);
    }

    /**
     * Creates and closes a converter, unless it is unavailable.
     *
     * @param resolver replaces the secret references that can be resolved
     * @throws ConfigException if a setting is invalid
     */
    public void validate(EncodingSpec spec, UnaryOperator<Map<String, Object>> resolver) {
        try (var converter = new SupervisedConverter(spec, this, resolver, () -> true)) {
            converter.validate();
        }
    }

    /** Applies changed secrets to the open converters, and adds their errors by subject. Blocks. */
    public void reloadSecrets(Map<String, String> errors) {
        open.forEach(converter -> converter.reloadSecrets(errors));
    }

    /**
     * Creates an empty scope.
     *
     * @param isStopping whether calls that hang should be abandoned after a few seconds
     */
    public Scope newScope(BooleanSupplier isStopping) {
        return new Scope(isStopping);
    }

    /** Opens converters and closes them together. It can be used again after {@link #close}. */
    public final class Scope implements ConverterLookup, AutoCloseable {
        private final List<SupervisedConverter> converters = new CopyOnWriteArrayList<>();
        private final BooleanSupplier isStopping;

        private Scope(BooleanSupplier isStopping) {
            this.isStopping = isStopping;
        }

        @Override
        public PayloadEncoding open(EncodingSpec spec) {
            var converter =
                    new SupervisedConverter(
                            spec, ConverterRegistry.this, secretResolver, isStopping);
            converters.add(converter);
            open.add(converter);
            converter.start();
            return converter;
        }

        /** Describes a converter that has been uninstalled or hangs, if there is one. */
        Optional<String> currentError() {
            return converters.stream()
                    .map(SupervisedConverter::currentError)
                    .filter(error -> !error.isEmpty())
                    .findFirst();
        }

        @Override
        public void close() {
            for (SupervisedConverter converter : converters) {
                converters.remove(converter);
                open.remove(converter);
                converter.close();
            }
        }
    }
}
