package io.patchbay.api.config;

import java.nio.file.Path;
import java.util.List;

/** Implemented by a settings record that refers to documents, such as a file of realms. */
public interface SettingsCheck {
    /**
     * Validates those documents for {@code patchbay config check}. Runs outside the OSGi framework
     * and must have no side effects.
     *
     * @param base the directory that contains {@code etc/}
     * @return warnings
     * @throws ConfigException if a document is invalid
     */
    List<String> check(Path base);
}
