package io.patchbay.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.bridge.config.LinkSecretResolver;
import io.patchbay.bridge.convert.ConversionContext;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.convert.TemplateContext;
import io.patchbay.bridge.mapping.ConverterRegistry;
import io.patchbay.bridge.spec.BridgeSpecFile;
import io.patchbay.bridge.spec.EncodingSpec;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.bridge.support.SecretFilter;
import io.patchbay.net.EventLoops;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.support.health.Cause;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs {@link SpecValidator} for {@code patchbay config check}, where there is no OSGi framework
 * and all bundles share a class loader. It constructs the plug-ins that the file names from their
 * component descriptions, and does not activate them.
 */
final class OfflineValidation implements ValidationContext {
    private static final ClassLoader BUNDLES = OfflineValidation.class.getClassLoader();
    private static final Pattern IMPLEMENTATION =
            Pattern.compile("<implementation class=\"([^\"]+)");

    private final List<String> components = readComponentDescriptions();
    private final Map<String, Optional<BridgeConnector>> connectors = new HashMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Outbound outbound;
    private final LinkSecretResolver secretResolver;
    private final ConverterRegistry converters;

    private OfflineValidation(Outbound outbound, Path base, Duration timeout) throws IOException {
        this.outbound = outbound;
        this.secretResolver = new LinkSecretResolver(outbound::resolveSecrets);
        this.converters = new ConverterRegistry(base, secretResolver, () -> timeout);
    }

    /**
     * Validates a file, and returns warnings about what could not be checked.
     *
     * @throws ConfigException for the first invalid link or mapping
     */
    static Set<String> validate(BridgeSpecFile file, Path base, Duration timeout)
            throws IOException {
        if (file.equals(BridgeSpecFile.EMPTY)) {
            return Set.of();
        }
        var loops = new EventLoops(Map.of("io.threads", "1"));
        try (var outbound = new OutboundService(loops, base)) {
            return new OfflineValidation(outbound, base, timeout).validate(file);
        } finally {
            loops.close();
        }
    }

    private Set<String> validate(BridgeSpecFile file) {
        var validator = new SpecValidator(this, secretResolver);
        var links = new HashMap<String, LinkSpec>();
        for (LinkSpec link : file.links()) {
            validator.validateLink(link);
            links.put(link.name(), link);
        }
        for (MappingSpec mapping : file.mappings()) {
            for (String key : EncodingSpec.KEYS) {
                EncodingSpec.read(mapping, key).ifPresent(this::addConverter);
            }
            validator.validateMapping(mapping, links.get(mapping.link()));
        }
        validator.validateClientIds(file.mappings(), links, mapping -> true);
        return warnings;
    }

    private void addConverter(EncodingSpec encoding) {
        String name = encoding.type();
        if (!encoding.isBuiltIn() && converters.secretSettings(name).isEmpty()) {
            construct(ConverterFactory.class, ConverterFactory.NAME, name)
                    .ifPresent(it -> converters.add(it, Map.of(ConverterFactory.NAME, name)));
        }
    }

    private Optional<BridgeConnector> connector(String name) {
        return connectors.computeIfAbsent(
                name, key -> construct(BridgeConnector.class, BridgeConnector.NAME, key));
    }

    /** Constructs the component with a service property, if it needs at most {@link Outbound}. */
    private <T> Optional<T> construct(Class<T> type, String property, String name) {
        String element = "name=\"%s\" type=\"String\" value=\"%s\"".formatted(property, name);
        for (String component : components) {
            Matcher implementation = IMPLEMENTATION.matcher(component);
            if (component.contains(element) && implementation.find()) {
                try {
                    Constructor<?> constructor =
                            BUNDLES.loadClass(implementation.group(1)).getConstructors()[0];
                    Object[] arguments =
                            Collections.nCopies(constructor.getParameterCount(), outbound)
                                    .toArray();
                    return Optional.of(type.cast(constructor.newInstance(arguments)));
                } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                    warn(name, "it cannot be constructed without the router: " + e);
                    return Optional.empty();
                }
            }
        }
        warn(name, "it is not installed; " + Cause.installation(name));
        return Optional.empty();
    }

    private void warn(String plugin, String reason) {
        warnings.add(
                "the settings of bridge plug-in %s were not checked, because %s"
                        .formatted(plugin, reason));
    }

    private static List<String> readComponentDescriptions() throws IOException {
        var descriptions = new ArrayList<String>();
        for (URL manifest : Collections.list(BUNDLES.getResources("META-INF/MANIFEST.MF"))) {
            String paths;
            try (InputStream input = manifest.openStream()) {
                paths = new Manifest(input).getMainAttributes().getValue("Service-Component");
            }
            for (String path : paths == null ? new String[0] : paths.split(",", -1)) {
                try (InputStream input = BUNDLES.getResourceAsStream(path.strip())) {
                    if (input != null) {
                        descriptions.add(new String(input.readAllBytes(), UTF_8));
                    }
                }
            }
        }
        return descriptions;
    }

    @Override
    public void validate(String name, SecretFilter secrets, Consumer<BridgeConnector> validation) {
        try {
            connector(name).ifPresent(validation);
        } catch (ConfigException e) {
            throw secrets.apply(e);
        } catch (RuntimeException | LinkageError e) {
            warn(name, "it failed without the router: " + secrets.apply(e.toString()));
        }
    }

    @Override
    public SecretFilter secretFilter(LinkSpec link, Map<String, Object> resolved) {
        Set<String> declared =
                connector(link.connector())
                        .map(it -> SecretFilter.secretNames(it.settingTypes()))
                        .orElse(resolved.keySet());
        return new SecretFilter(link.settings(), resolved, declared);
    }

    @Override
    public boolean isOpen(LinkSpec link) {
        return false;
    }

    @Override
    public ConversionContext conversionContext(String link) {
        return new ConversionContext(
                TemplateContext.of(null, Map.of("node", "patchbay", "agent", "Patchbay")),
                new LoopDetector(() -> "", link),
                format -> Optional.empty(),
                new MappingStats());
    }

    @Override
    public String sinkName(String mapping) {
        return mapping;
    }

    @Override
    public ConverterRegistry converters() {
        return converters;
    }
}
