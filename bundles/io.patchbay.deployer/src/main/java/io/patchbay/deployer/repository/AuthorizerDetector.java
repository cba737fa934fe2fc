package io.patchbay.deployer.repository;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.osgi.framework.Constants;
import org.osgi.service.component.ComponentConstants;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarInputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

/** Recognizes the jars that provide an {@code Authorizer}, without running their code. */
final class AuthorizerDetector {
    private static final int MAX_DESCRIPTOR_BYTES = 1 << 20;
    private static final Pattern IMPORT =
            Pattern.compile("(^|[,;])\\s*io\\.patchbay\\.api\\.access\\s*([,;]|$)");
    private static final Pattern PROVIDE =
            Pattern.compile(
                    "provide\\s+interface\\s*=\\s*.io\\.patchbay\\.api\\.access\\.Authorizer\\b");

    /** The only consumer of authorizers. */
    private static final String CORE = "io.patchbay.core";

    private AuthorizerDetector() {}

    /**
     * Returns the number of authorizers that the component descriptors declare, but at least 1 if
     * the bundle can register one by itself.
     */
    static int count(JarFile jar, Attributes headers) throws IOException {
        int declared = 0;
        for (JarEntry entry : Collections.list(jar.entries())) {
            if (entry.getName().endsWith(".xml")) {
                try (InputStream content = jar.getInputStream(entry)) {
                    String text = new String(content.readNBytes(MAX_DESCRIPTOR_BYTES), UTF_8);
                    declared += (int) PROVIDE.matcher(text).results().count();
                }
            }
        }
        return Math.max(declared, implementsApi(headers) ? 1 : 0);
    }

    /** Returns the symbolic name of an invalid jar if its manifest is that of an authorizer. */
    static Optional<String> nameOfInvalid(Path file) {
        try (InputStream content = Files.newInputStream(file);
                var jar = new JarInputStream(content, false)) {
            return Optional.ofNullable(jar.getManifest())
                    .map(Manifest::getMainAttributes)
                    .filter(AuthorizerDetector::implementsApi)
                    .map(AuthorizerDetector::symbolicName);
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty(); // the caller reports the file as invalid
        }
    }

    /** A library has neither an activator nor components, so it cannot register a service. */
    private static boolean implementsApi(Attributes headers) {
        boolean isLibrary =
                headers.getValue(Constants.BUNDLE_ACTIVATOR) == null
                        && headers.getValue(ComponentConstants.SERVICE_COMPONENT) == null;
        return !isLibrary
                && !symbolicName(headers).equals(CORE)
                && IMPORT.matcher(String.valueOf(headers.getValue(Constants.IMPORT_PACKAGE)))
                        .find();
    }

    private static String symbolicName(Attributes headers) {
        String header = String.valueOf(headers.getValue(Constants.BUNDLE_SYMBOLICNAME));
        return header.split(";", 2)[0].strip();
    }
}
