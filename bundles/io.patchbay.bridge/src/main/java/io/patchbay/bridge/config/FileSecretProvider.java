package io.patchbay.bridge.config;

import io.patchbay.api.config.SecretProvider;

import java.io.IOException;
import java.nio.file.Files;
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
        if (!NAME.matcher(key).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(Files.readString(directory.resolve(key)).strip());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
