package io.patchbay.cli.command;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The surroundings of a command.
 *
 * @param home the installation directory
 * @param base the instance directory
 * @param variables the environment variables
 */
public record Environment(Path home, Path base, Map<String, String> variables, Terminal terminal) {

    /** Returns an environment variable, or empty if it is unset or empty. */
    public Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isEmpty());
    }

    /** Returns the version of Patchbay. */
    public static String version() {
        return Objects.requireNonNullElse(
                Environment.class.getPackage().getImplementationVersion(), "(development)");
    }
}
