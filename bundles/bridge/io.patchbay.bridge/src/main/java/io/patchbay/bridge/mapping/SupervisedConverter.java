package io.patchbay.bridge.mapping;

import io.patchbay.api.bridge.Converter;
import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.convert.ConverterLookup;
import io.patchbay.bridge.convert.PayloadEncoding;
import io.patchbay.bridge.spec.EncodingSpec;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.SecretFilter;
import io.patchbay.support.plugin.PluginException;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Calls a plug-in's converter, replaces it when its bundle is updated, and classifies its failures:
 * bad data causes a {@link ConversionException}, and everything else a {@link ConnectorException}.
 * Conversions must be sequential; the other methods may be called from any thread.
 */
final class SupervisedConverter implements PayloadEncoding, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SupervisedConverter.class);
    private static final int MAX_CAUSE_LENGTH = 1000;

    private final EncodingSpec spec;
    private final ConverterRegistry registry;
    private final ResolvedSettings resolvedSettings;
    private final AtomicReference<@Nullable Instance> current = new AtomicReference<>();
    private final BooleanSupplier isStopping;
    private volatile boolean isClosed;

    private interface Conversion {
        @Nullable Object apply(Converter converter) throws InvalidDataException, IOException;
    }

    /** The result of a conversion: a value, or the reason why the data is invalid. */
    private record Outcome(@Nullable Object value, @Nullable String invalid) {}

    /** The converter of one factory. Its lock keeps calls sequential, including the last one. */
    private static final class Instance {
        final ConverterFactory factory;
        final ConnectorExecutor executor;
        final boolean isThirdParty;
        volatile @Nullable Converter converter;
        volatile String contentType = "";
        volatile boolean isReleased;
        volatile boolean hasOldSecrets;

        Instance(ConverterFactory factory, ConnectorExecutor executor) {
            this.factory = factory;
            this.executor = executor;
            this.isThirdParty = !PluginGuard.isShipped(factory);
        }

        synchronized void closeConverter() {
            Converter open = converter;
            converter = null;
            if (open != null) {
                open.close();
            }
        }
    }

    SupervisedConverter(
            EncodingSpec spec,
            ConverterRegistry registry,
            UnaryOperator<Map<String, Object>> secretResolver,
            BooleanSupplier isStopping) {
        this.isStopping = isStopping;
        this.spec = spec;
        this.registry = registry;
        this.resolvedSettings = new ResolvedSettings(spec.settings(), secretResolver);
    }

    /** Creates the converter, so that a mapping that cannot convert does not start. */
    void start() {
        acquire();
    }

    /** Creates the converter if it is available, and throws if its settings are invalid. */
    void validate() {
        try {
            if (registry.factory(spec.type()) != null) {
                create(instance());
            }
        } catch (ConfigException e) {
            throw e;
        } catch (Exception e) {
            LOG.warn("Skipping a validation by converter {}: {}", spec, ErrorMessages.describe(e));
        }
    }

    /**
     * Lets the next conversion create another converter if the secrets have changed. Blocks.
     *
     * @param errors receives why the latest secrets are not in use, by subject
     */
    void reloadSecrets(Map<String, String> errors) {
        if (resolvedSettings.reload(changed -> registry.validate(spec, unused -> changed))) {
            Instance instance = current.get();
            if (instance != null) {
                instance.hasOldSecrets = true;
            }
        }
        resolvedSettings
                .error()
                .ifPresent(error -> errors.put("mapping " + spec.mapping().name(), error));
    }

    private Instance instance() {
        ConverterFactory factory = registry.factory(spec.type());
        if (factory == null || isClosed) {
            throw ConverterLookup.notInstalled(spec);
        }
        Instance instance = current.get();
        if (instance != null && instance.factory == factory && !instance.hasOldSecrets) {
            return instance;
        }
        String name = spec.mapping().name() + "/" + spec.key();
        instance =
                new Instance(factory, new ConnectorExecutor(name, factory, registry.timeout.get()));
        close(current.getAndSet(instance));
        return instance;
    }

    private boolean shouldAbandon(Instance instance) {
        return isClosed || instance.isReleased || isStopping.getAsBoolean();
    }

    private Instance acquire() {
        Instance instance = instance();
        if (instance.converter == null) {
            try {
                create(instance);
            } catch (Exception e) {
                // Includes invalid settings, because a schema file may be copied here later.
                throw unavailable(instance, e);
            }
        }
        return instance;
    }

    private void create(Instance instance) throws Exception {
        Map<String, Object> resolved = resolvedSettings.get();
        Set<String> declared = registry.secretSettings(spec.type()).orElse(resolved.keySet());
        instance.executor.setSecrets(new SecretFilter(spec.settings(), resolved, declared));
        ConfigReader settings = spec.reader(resolved);
        instance.executor.call(
                "create",
                () -> shouldAbandon(instance),
                () -> {
                    Converter created =
                            instance.factory.create(settings, spec.usage(registry.baseDirectory));
                    try {
                        spec.mapping().unknownKeys().check(settings);
                        instance.contentType = created.contentType();
                    } catch (RuntimeException e) {
                        created.close();
                        throw e;
                    }
                    instance.converter = created;
                    return true;
                });
    }

    @Override
    public String contentType() {
        return acquire().contentType;
    }

    @Override
    public byte[] write(String topic, @Nullable Object value) throws ConversionException {
        if (value == null) {
            throw new ConversionException(spec.key() + " " + spec + ": cannot encode null");
        }
        return (byte[]) Objects.requireNonNull(convert("encode", it -> it.encode(topic, value)));
    }

    @Override
    public @Nullable Object read(String topic, byte[] bytes, DecodeBudget budget)
            throws ConversionException {
        return convert("decode", converter -> converter.decode(topic, bytes, budget));
    }

    private @Nullable Object convert(String method, Conversion conversion)
            throws ConversionException {
        Instance instance = acquire();
        Outcome outcome;
        try {
            // The shipped converters have their own timeouts, which saves two thread switches.
            outcome =
                    instance.isThirdParty
                            ? instance.executor.call(
                                    method,
                                    () -> shouldAbandon(instance),
                                    () -> apply(instance, conversion))
                            : apply(instance, conversion);
        } catch (Exception e) {
            throw unavailable(instance, e);
        }
        String invalid = outcome.invalid;
        if (invalid == null) {
            return outcome.value;
        }
        if (instance.isReleased) {
            throw ConverterLookup.notInstalled(spec); // a stopping bundle can fail in any way
        }
        String cause = spec.key() + " " + spec + ": " + instance.executor.secrets().apply(invalid);
        throw new ConversionException(
                cause.substring(0, Math.min(cause.length(), MAX_CAUSE_LENGTH)));
    }

    private Outcome apply(Instance instance, Conversion conversion) throws IOException {
        synchronized (instance) {
            Converter converter = instance.converter;
            if (converter == null) {
                throw ConverterLookup.notInstalled(spec);
            }
            try {
                return new Outcome(conversion.apply(converter), null);
            } catch (InvalidDataException | DecodeLimitException e) {
                return new Outcome(null, String.valueOf(e.getMessage()));
            } catch (UncheckedIOException e) {
                throw e.getCause();
            } catch (RuntimeException e) {
                if (e instanceof PluginException && !(e.getCause() instanceof StackOverflowError)) {
                    throw e;
                }
                Throwable filtered = instance.executor.secrets().apply(e);
                PluginGuard.logFailure(
                        LOG,
                        "Converter failed; dead-lettering the record",
                        instance.factory,
                        filtered);
                return new Outcome(null, ErrorMessages.describe(e));
            }
        }
    }

    private ConnectorException unavailable(Instance instance, Exception failure) {
        if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        String cause =
                failure instanceof ConfigException
                        ? failure.getMessage()
                        : ErrorMessages.describe(failure);
        return new ConnectorException(
                "converter "
                        + spec
                        + ": "
                        + instance.executor.secrets().apply(String.valueOf(cause)),
                null);
    }

    /** Describes why the converter cannot be called, or returns an empty string. */
    String currentError() {
        if (registry.factory(spec.type()) == null) {
            return ErrorMessages.describe(ConverterLookup.notInstalled(spec));
        }
        Instance instance = current.get();
        return instance == null ? "" : instance.executor.currentError();
    }

    /** Closes the converter if it belongs to the factory. The next conversion creates another. */
    void release(ConverterFactory factory) {
        Instance instance = current.get();
        if (instance != null
                && instance.factory == factory
                && current.compareAndSet(instance, null)) {
            close(instance);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        close(current.getAndSet(null));
    }

    private static void close(@Nullable Instance instance) {
        if (instance != null) {
            instance.isReleased = true;
            instance.executor.close(instance::closeConverter);
        }
    }
}
