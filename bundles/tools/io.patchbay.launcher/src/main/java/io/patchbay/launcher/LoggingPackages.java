package io.patchbay.launcher;

import static java.util.stream.Collectors.joining;

import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.jar.Attributes;
import java.util.stream.Stream;

/**
 * Exports the launcher's SLF4J and OSGi logging packages from the system bundle, so that logging
 * works immediately and no bundle needs service loader weaving.
 */
final class LoggingPackages {
    private static final List<String> PACKAGES =
            List.of("org.slf4j", "org.slf4j.event", "org.slf4j.helpers", "org.slf4j.spi");

    /** SLF4J 2.0 is API-compatible with bundles built against 1.7. */
    private static final String LEGACY_API_VERSION = "1.7.36";

    private LoggingPackages() {}

    /** Returns the value of {@code org.osgi.framework.system.packages.extra}. */
    static String exports() {
        return Stream.of(version(), LEGACY_API_VERSION)
                .flatMap(version -> PACKAGES.stream().map(name -> export(name, version)))
                .collect(joining(",", "", "," + export("org.osgi.service.log", "1.5.0")));
    }

    private static String export(String name, String version) {
        return "%s;version=\"%s\"".formatted(name, version);
    }

    /** Returns the {@link Attributes.Name#IMPLEMENTATION_VERSION} of the SLF4J jar. */
    private static String version() {
        String version = LoggerFactory.class.getPackage().getImplementationVersion();
        return version == null ? "2.0" : version;
    }
}
