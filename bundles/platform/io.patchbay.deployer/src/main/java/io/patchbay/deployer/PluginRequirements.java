package io.patchbay.deployer;

import io.patchbay.deployer.repository.BundleJar;
import io.patchbay.deployer.repository.BundleRepository;
import io.patchbay.spi.deploy.RequiredPlugin;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Tells the core without which authorizers and interceptors it must not serve: those that are
 * configured as required, and those that run, should run or cannot run. Not thread-safe.
 */
final class PluginRequirements {
    private final BundleContext context;
    private final Map<RequiredPlugin, ServiceRegistration<?>> registrations = new HashMap<>();

    PluginRequirements(BundleContext context) {
        this.context = context;
    }

    /**
     * Returns the requirements in the order of their names.
     *
     * @param state explains the state of a bundle that runs or is being deployed, by name
     */
    static List<RequiredPlugin> of(
            RequiredPlugin.Kind kind,
            List<String> configured,
            BundleRepository repository,
            Collection<BundleJar> running,
            Function<String, Optional<String>> state) {
        Map<String, String> unusable = repository.unusablePlugins(kind);
        var counts = new TreeMap<String, Integer>();
        Stream.concat(configured.stream(), unusable.keySet().stream())
                .forEach(name -> counts.put(name, 1));
        Stream.concat(running.stream(), repository.selected().values().stream())
                .filter(jar -> jar.plugins().containsKey(kind))
                .forEach(
                        jar ->
                                counts.merge(
                                        jar.name(),
                                        jar.plugins().getOrDefault(kind, 0),
                                        Math::max));
        String absent =
                "it is listed in %ss.required, but no usable jar is deployed"
                        .formatted(kind.name().toLowerCase(Locale.ROOT));
        var requirements = new ArrayList<RequiredPlugin>();
        for (var required : counts.entrySet()) {
            String name = required.getKey();
            String problem = state.apply(name).orElse(unusable.getOrDefault(name, absent));
            requirements.add(new RequiredPlugin(kind, name, required.getValue(), problem));
        }
        return requirements;
    }

    /** Registers the new requirements before it withdraws the old ones, so that there is no gap. */
    void publish(List<RequiredPlugin> requirements) {
        for (RequiredPlugin requirement : requirements) {
            registrations.computeIfAbsent(
                    requirement,
                    added -> context.registerService(RequiredPlugin.class, added, null));
        }
        for (var registered : Map.copyOf(registrations).entrySet()) {
            if (!requirements.contains(registered.getKey())) {
                registrations.remove(registered.getKey());
                registered.getValue().unregister();
            }
        }
    }
}
