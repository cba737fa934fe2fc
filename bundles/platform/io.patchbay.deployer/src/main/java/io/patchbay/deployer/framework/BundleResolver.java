package io.patchbay.deployer.framework;

import static org.osgi.framework.wiring.BundleRevision.PACKAGE_NAMESPACE;

import static java.util.stream.Collectors.joining;

import io.patchbay.deployer.repository.BundleJar;
import io.patchbay.deployer.repository.InvalidBundleException;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.hooks.resolver.ResolverHook;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Installs and resolves a new version of a bundle beside the running one, so that it is known to be
 * usable before the running one is stopped. Requires {@code
 * org.osgi.framework.bsnversion=multiple}. Thread-safe.
 */
public final class BundleResolver {
    private static final String RESTART_REQUIRED =
            ", which cannot be replaced at runtime; install a new Patchbay release and restart the"
                    + " router";

    /** The libraries on the launcher's class path, which are not installed as bundles. */
    private static final String CLASS_PATH =
            "io\\.patchbay\\.launcher|slf4j\\.api|ch\\.qos\\.logback\\..*";

    private final BundleContext context;
    private final FrameworkWiring wiring;
    private final List<Bundle> platform;
    private final Set<Bundle> abandoned = ConcurrentHashMap.newKeySet();

    /** Creates a resolver that treats all bundles installed so far as the platform. */
    public BundleResolver(BundleContext context) {
        this.context = context;
        this.wiring = context.getBundle(0).adapt(FrameworkWiring.class);
        this.platform = List.of(context.getBundles());
        var hook = new Hook();
        context.registerService(ResolverHookFactory.class, triggers -> hook, null);
    }

    public List<Bundle> platform() {
        return platform;
    }

    /** Installs a jar without resolving it. */
    public Bundle install(BundleJar jar) throws InvalidBundleException {
        if (jar.name().matches(CLASS_PATH)
                || platform.stream().anyMatch(b -> jar.name().equals(b.getSymbolicName()))) {
            throw new InvalidBundleException("it is part of the platform" + RESTART_REQUIRED);
        }
        // An installed fragment would attach to its host, even if it is never resolved itself.
        if (isFragment(jar)) {
            throw new InvalidBundleException("it is a fragment; only bundles can be deployed");
        }
        String reference = "reference:" + jar.path().toUri();
        try (InputStream content = Files.newInputStream(jar.path())) {
            // A location identifies a bundle, so a second instance needs another one.
            return context.getBundle(reference) == null
                    ? context.installBundle(reference)
                    : context.installBundle(jar.name() + ":" + UUID.randomUUID(), content);
        } catch (BundleException | IOException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new InvalidBundleException("it is not a valid bundle: " + cause.getMessage());
        }
    }

    private static boolean isFragment(BundleJar jar) throws InvalidBundleException {
        try (var file = new JarFile(jar.path().toFile())) {
            return file.getManifest().getMainAttributes().getValue(Constants.FRAGMENT_HOST) != null;
        } catch (IOException e) {
            throw new InvalidBundleException("it is not a valid bundle: " + e.getMessage());
        }
    }

    /** Resolves an installed bundle, or throws an exception that lists what it needs. */
    public void resolve(Bundle bundle) throws InvalidBundleException {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        for (BundleCapability export : revision.getDeclaredCapabilities(PACKAGE_NAMESPACE)) {
            if (isReserved(export)) {
                throw new InvalidBundleException(
                        "it exports the platform package " + packageOf(export) + RESTART_REQUIRED);
            }
        }
        if (!wiring.resolveBundles(List.of(bundle))) {
            String missing =
                    UnresolvedRequirement.of(revision, wiring).stream()
                            .map(UnresolvedRequirement::toString)
                            .collect(joining(", and "));
            throw new InvalidBundleException(
                    missing.isEmpty()
                            ? "its requirements conflict with those of other bundles"
                            : "it needs " + missing);
        }
    }

    /** Returns whether a bundle could be wired to this export instead of the platform's. */
    private boolean isReserved(BundleCapability export) {
        return platform.stream()
                .filter(bundle -> bundle.getBundleId() != 0)
                .flatMap(BundleResolver::exports)
                .anyMatch(packageOf(export)::equals);
    }

    private static Stream<String> exports(Bundle bundle) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        return revision == null
                ? Stream.empty()
                : revision.getDeclaredCapabilities(PACKAGE_NAMESPACE).stream()
                        .map(BundleResolver::packageOf);
    }

    private static String packageOf(BundleCapability export) {
        return String.valueOf(export.getAttributes().get(PACKAGE_NAMESPACE));
    }

    /** Returns whether other bundles may depend on this one. */
    public static boolean exportsPackages(Bundle bundle) {
        return exports(bundle).findAny().isPresent();
    }

    public static boolean isSingleton(Bundle bundle) {
        String header = bundle.getHeaders("").get(Constants.BUNDLE_SYMBOLICNAME);
        return header.matches(".*;\\s*singleton\\s*:=\\s*\"?true.*");
    }

    /** Checks that a replacement provides everything that the selected dependents are wired to. */
    public void checkDependents(Bundle running, Bundle replacement, Predicate<Bundle> dependents)
            throws InvalidBundleException {
        var capabilities = replacement.adapt(BundleRevision.class).getDeclaredCapabilities(null);
        for (BundleWire wire : running.adapt(BundleWiring.class).getProvidedWires(null)) {
            Bundle dependent = wire.getRequirer().getBundle();
            if (dependents.test(dependent)
                    && capabilities.stream().noneMatch(wire.getRequirement()::matches)) {
                throw new InvalidBundleException(
                        "it does not provide %s, which bundle %s needs"
                                .formatted(
                                        UnresolvedRequirement.describe(wire.getRequirement()),
                                        dependent.getSymbolicName()));
            }
        }
    }

    /** Prevents new wires to a bundle that is blocked and therefore cannot be uninstalled. */
    void abandon(Bundle bundle) {
        abandoned.add(bundle);
    }

    /** Returns the bundles that are still blocked in their activation or deactivation. */
    public List<Bundle> abandoned() {
        abandoned.removeIf(bundle -> bundle.getState() == Bundle.UNINSTALLED);
        return List.copyOf(abandoned);
    }

    /** Returns whether a bundle still uses classes of a bundle that was replaced or removed. */
    public boolean isStale(Bundle bundle) {
        BundleWiring current = bundle.adapt(BundleWiring.class);
        List<BundleWire> wires = current == null ? null : current.getRequiredWires(null);
        return wires != null
                && wires.stream().anyMatch(wire -> isRetired(wire.getProvider().getBundle()));
    }

    private boolean isRetired(Bundle bundle) {
        return bundle.getState() == Bundle.UNINSTALLED || abandoned.contains(bundle);
    }

    private final class Hook implements ResolverHook {
        @Override
        public void filterSingletonCollisions(
                BundleCapability singleton, Collection<BundleCapability> collisions) {
            collisions.clear(); // versions may resolve together, but only one is started
        }

        @Override
        public void filterMatches(BundleRequirement requirement, Collection<BundleCapability> all) {
            Bundle requirer = requirement.getRevision().getBundle();
            all.removeIf(match -> !isEligible(match.getRevision().getBundle(), requirer));
        }

        private boolean isEligible(Bundle provider, Bundle requirer) {
            String name = String.valueOf(provider.getSymbolicName());
            return provider.equals(requirer)
                    || !(isRetired(provider) || name.equals(requirer.getSymbolicName()));
        }

        @Override
        public void filterResolvable(Collection<BundleRevision> candidates) {
            // All installed bundles may resolve.
        }

        @Override
        public void end() {
            // The hook has no state.
        }
    }
}
