package io.patchbay.deployer.framework;

import static org.osgi.service.component.runtime.dto.ComponentConfigurationDTO.ACTIVE;
import static org.osgi.service.component.runtime.dto.ComponentConfigurationDTO.SATISFIED;
import static org.osgi.service.component.runtime.dto.ComponentConfigurationDTO.UNSATISFIED_REFERENCE;

import static java.util.stream.Collectors.joining;

import io.patchbay.api.config.ConfigException;

import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceEvent;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports the state of the Declarative Services components of a bundle. Thread-safe. */
public record ComponentInspector(ServiceComponentRuntime runtime) {
    private static final String CONFIG_ERROR = ConfigException.class.getName() + ": ";

    /** The state of a component. */
    public enum State {
        /** Active, or ready to be activated when its service is first used. */
        ACTIVE,
        /** Disabled, or without the configuration that it requires. */
        UNCONFIGURED,
        /** Waiting for a service. */
        UNSATISFIED,
        /** Rejected its configuration. */
        MISCONFIGURED,
        /** Threw an exception during activation. */
        FAILED
    }

    /**
     * One instance of a component.
     *
     * @param reason why it is waiting or has failed, or an empty string
     */
    public record Component(String name, State state, String reason) {
        @Override
        public String toString() {
            return "component " + name + " is not active: " + reason;
        }
    }

    public List<Component> components(Bundle bundle) {
        var components = new ArrayList<Component>();
        for (ComponentDescriptionDTO description : runtime.getComponentDescriptionDTOs(bundle)) {
            var instances = runtime.getComponentConfigurationDTOs(description);
            instances.forEach(instance -> components.add(describe(description, instance)));
            if (instances.isEmpty()) {
                components.add(unconfigured(description));
            }
        }
        return components;
    }

    /**
     * Returns why Declarative Services skipped a component of a started bundle. It logs such errors
     * but does not report them as the failure of a component.
     */
    public Optional<String> loadError(Bundle bundle) {
        int descriptors = 0;
        String header = bundle.getHeaders("").get(ComponentConstants.SERVICE_COMPONENT);
        for (String path : header == null ? new String[0] : header.strip().split("\\s*,\\s*")) {
            int slash = path.lastIndexOf('/') + 1;
            var files =
                    bundle.findEntries(
                            "/" + path.substring(0, slash), path.substring(slash), false);
            if (files == null && !path.isEmpty() && !path.contains("*")) {
                return Optional.of("its component descriptor " + path + " is missing");
            }
            descriptors += files == null ? 0 : Collections.list(files).size();
        }
        var descriptions = runtime.getComponentDescriptionDTOs(bundle);
        for (ComponentDescriptionDTO description : descriptions) {
            try {
                bundle.loadClass(description.implementationClass);
            } catch (ClassNotFoundException | LinkageError e) {
                return Optional.of("component " + description.name + " cannot be loaded: " + e);
            }
        }
        return descriptions.size() < descriptors
                ? Optional.of("one of its component descriptors is invalid; see the log")
                : Optional.empty();
    }

    /** Returns the PIDs of the configurations that the components of a bundle read. */
    public List<String> configurationPids(Bundle bundle) {
        return runtime.getComponentDescriptionDTOs(bundle).stream()
                .flatMap(description -> Stream.of(description.configurationPid))
                .toList();
    }

    /** Returns whether a component of the bundle has rejected its configuration. */
    public boolean isMisconfigured(Bundle bundle) {
        return components(bundle).stream()
                .anyMatch(component -> component.state() == State.MISCONFIGURED);
    }

    private static Component describe(
            ComponentDescriptionDTO description, ComponentConfigurationDTO instance) {
        if (instance.state == UNSATISFIED_REFERENCE) {
            List<String> references =
                    Stream.of(instance.unsatisfiedReferences).map(missing -> missing.name).toList();
            String services =
                    Stream.of(description.references)
                            .filter(reference -> references.contains(reference.name))
                            .map(reference -> reference.interfaceName)
                            .collect(joining(", "));
            return new Component(description.name, State.UNSATISFIED, "waiting for " + services);
        } else if (instance.state == ACTIVE
                || (instance.state == SATISFIED && instance.failure == null)) {
            return new Component(description.name, State.ACTIVE, "");
        }
        return instance.failure == null
                ? unconfigured(description)
                : failed(description.name, instance.failure);
    }

    private static Component unconfigured(ComponentDescriptionDTO description) {
        return new Component(description.name, State.UNCONFIGURED, "");
    }

    /** Declarative Services reports a failure only as the text of its stack trace. */
    private static Component failed(String name, String trace) {
        String cause =
                trace.lines()
                        .filter(line -> line.startsWith("Caused by: "))
                        .map(line -> line.substring("Caused by: ".length()))
                        .findFirst()
                        .orElse(trace.lines().findFirst().orElse(""));
        return cause.startsWith(CONFIG_ERROR)
                ? new Component(name, State.MISCONFIGURED, cause.substring(CONFIG_ERROR.length()))
                : new Component(name, State.FAILED, cause);
    }

    /** Returns whether an event is the notice of Declarative Services that a component changed. */
    public static boolean isStateChange(ServiceEvent event) {
        var types = (String[]) event.getServiceReference().getProperty(Constants.OBJECTCLASS);
        return event.getType() == ServiceEvent.MODIFIED
                && List.of(types).contains(ServiceComponentRuntime.class.getName());
    }
}
