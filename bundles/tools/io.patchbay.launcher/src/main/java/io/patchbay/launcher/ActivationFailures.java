package io.patchbay.launcher;

import io.patchbay.api.config.ConfigException;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects components whose activation failed with a {@link ConfigException}. Uses reflection
 * because the Declarative Services API is loaded inside the framework.
 */
final class ActivationFailures {
    private static final String RUNTIME =
            "org.osgi.service.component.runtime.ServiceComponentRuntime";

    /** Declarative Services reports a failure only as the text of its stack trace. */
    private static final Pattern CONFIG_ERROR =
            Pattern.compile(Pattern.quote(ConfigException.class.getName()) + ": (.*)");

    private ActivationFailures() {}

    /**
     * Throws a {@link StartupException} for the first component that rejected its configuration.
     */
    static void check(BundleContext system) {
        try {
            for (ServiceReference<?> reference : Services.find(system, RUNTIME, null)) {
                Object runtime = system.getService(reference);
                if (runtime != null) {
                    checkComponents(runtime);
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new StartupException("failed to query the state of the components: " + e, e);
        }
    }

    private static void checkComponents(Object runtime) throws ReflectiveOperationException {
        for (Object description : query(runtime, "getComponentDescriptionDTOs", new Bundle[0])) {
            for (Object component : query(runtime, "getComponentConfigurationDTOs", description)) {
                Object failure = component.getClass().getField("failure").get(component);
                Matcher error = CONFIG_ERROR.matcher(String.valueOf(failure));
                if (error.find()) {
                    throw new StartupException(error.group(1));
                }
            }
        }
    }

    private static Collection<?> query(Object runtime, String method, Object argument)
            throws ReflectiveOperationException {
        return (Collection<?>)
                runtime.getClass().getMethod(method, argument.getClass()).invoke(runtime, argument);
    }
}
