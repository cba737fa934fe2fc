package io.patchbay.launcher;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

import java.util.List;
import java.util.Optional;

/** Finds the services of bundles, whose types the launcher cannot load or has its own copy of. */
final class Services {
    private Services() {}

    /** Returns the services with an interface of this name that match the filter, if any. */
    static List<ServiceReference<?>> find(
            BundleContext system, String type, @Nullable String filter) {
        try {
            ServiceReference<?>[] references = system.getAllServiceReferences(type, filter);
            return references == null ? List.of() : List.of(references);
        } catch (InvalidSyntaxException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Returns a service that a bundle has registered for the launcher under a JDK type. */
    static <T> Optional<T> get(BundleContext system, Class<T> type, String filter) {
        return find(system, type.getName(), filter).stream()
                .findFirst()
                .map(system::getService)
                .map(type::cast);
    }
}
