package io.patchbay.net.outbound;

import io.patchbay.api.config.SecretProvider;
import io.patchbay.support.spec.SecretReferences;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Resolves {@code $[secret:NAME]} references to the files of a directory. Thread-safe. */
public record FileSecretProvider(Path directory) implements SecretProvider {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]*");

    @Override
    public String name() {
        return "secret";
    }

    @Override
    public Optional<String> secret(String key) {
        return NAME.matcher(key).matches()
                ? SecretReferences.readFile(directory.resolve(key))
                : Optional.empty();
    }
}
