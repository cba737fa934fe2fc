package io.patchbay.deployer.repository;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.deploy.RequiredPlugin.Kind;

import org.osgi.framework.Constants;
import org.osgi.service.component.ComponentConstants;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarInputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the jars that provide an authorizer or an interceptor, without running their code. */
final class PluginDetector {
    private static final int MAX_DESCRIPTOR_BYTES = 1 << 20;
    private static final Pattern PROVIDE =
            Pattern.compile("provide\\s+interface\\s*=\\s*.([\\w.]+)");

    /** The only consumer of these plug-ins. */
    private static final String CORE = "io.patchbay.core";

    private PluginDetector() {}

    /**
     * Returns the number of services of each kind that the component descriptors declare, but at
     * least 1 if the bundle can register one by itself. Kinds without a service are omitted.
     */
    static Map<Kind, Integer> count(JarFile jar, Attributes headers) throws IOException {
        var provided = new ArrayList<String>();
        for (JarEntry entry : Collections.list(jar.entries())) {
            if (entry.getName().endsWith(".xml")) {
                try (InputStream content = jar.getInputStream(entry)) {
                    String text = new String(content.readNBytes(MAX_DESCRIPTOR_BYTES), UTF_8);
                    PROVIDE.matcher(text).results().forEach(match -> provided.add(match.group(1)));
                }
            }
        }
        var counts = new EnumMap<Kind, Integer>(Kind.class);
        for (Kind kind : Kind.values()) {
            int declared =
                    Collections.frequency(provided, kind.packageName() + "." + kind.simpleName());
            if (declared > 0 || implementsApi(kind, headers)) {
                counts.put(kind, Math.max(declared, 1));
            }
        }
        return counts;
    }

    /** Returns the symbolic name of an invalid jar if its manifest is that of such a plug-in. */
    static Optional<String> nameOfInvalid(Kind kind, Path file) {
        try (InputStream content = Files.newInputStream(file);
                var jar = new JarInputStream(content, false)) {
            return Optional.ofNullable(jar.getManifest())
                    .map(Manifest::getMainAttributes)
                    .filter(headers -> implementsApi(kind, headers))
                    .map(PluginDetector::symbolicName);
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty(); // the caller reports the file as invalid
        }
    }

    /** A library has neither an activator nor components, so it cannot register a service. */
    private static boolean implementsApi(Kind kind, Attributes headers) {
        boolean isLibrary =
                headers.getValue(Constants.BUNDLE_ACTIVATOR) == null
                        && headers.getValue(ComponentConstants.SERVICE_COMPONENT) == null;
        return !isLibrary
                && !symbolicName(headers).equals(CORE)
                && Stream.of(
                                String.valueOf(headers.getValue(Constants.IMPORT_PACKAGE))
                                        .split("[,;]", -1))
                        .anyMatch(clause -> clause.strip().equals(kind.packageName()));
    }

    private static String symbolicName(Attributes headers) {
        String header = String.valueOf(headers.getValue(Constants.BUNDLE_SYMBOLICNAME));
        return header.split(";", 2)[0].strip();
    }
}
