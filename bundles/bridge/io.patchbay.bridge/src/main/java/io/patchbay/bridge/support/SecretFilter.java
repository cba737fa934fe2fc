package io.patchbay.bridge.support;

import io.patchbay.api.bridge.SettingTypes;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingKey;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.support.spec.SecretReferences;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes the secrets of a link or converter from error messages, because plug-ins and their client
 * libraries may quote their settings. Immutable.
 */
public final class SecretFilter {
    /** Shorter secrets are replaced only as whole words, so that messages stay readable. */
    private static final int MIN_SUBSTRING_LENGTH = 6;

    private static final int MAX_CAUSES = 20;

    /** Matches the parts of a compound secret, such as the password in a JAAS configuration. */
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]+)\"");

    /** Matches the value in a message of {@link ConfigReader#invalid}, which may be truncated. */
    private static final Pattern INVALID_VALUE =
            Pattern.compile("(?s) is (?!missing).*, expected ");

    public static final SecretFilter NONE = new SecretFilter(Map.of(), Map.of(), Set.of());

    private final Set<String> values = new HashSet<>();
    private final Set<String> pointers = new HashSet<>();
    private final Set<String> declared;
    private final Pattern pattern;

    /**
     * Collects the values of secret keys, the credentials in URLs, and the values of secret
     * references. Environment variables often hold addresses, so they count only under secret keys.
     *
     * @param resolved the settings with their references resolved
     * @param declared the names of secret keys, in addition to those that look sensitive
     */
    public SecretFilter(Map<?, ?> settings, Map<?, ?> resolved, Set<String> declared) {
        this.declared = declared;
        collect("", settings, resolved, false);
        values.remove("");
        this.pattern =
                Pattern.compile(
                        values.stream()
                                .sorted(Comparator.comparing(String::length).reversed())
                                .map(SecretFilter::toRegex)
                                .collect(Collectors.joining("|")));
    }

    /** Returns the last name in the key of each secret setting. It is redacted at any depth. */
    public static Set<String> secretNames(SettingTypes types) {
        return Stream.of(types.link(), types.sink(), types.source())
                .map(SettingsBinder::keys)
                .flatMap(List::stream)
                .map(SettingKey::setting)
                .filter(Setting::secret)
                .map(setting -> setting.key().replace(".*", ""))
                .map(key -> key.substring(key.lastIndexOf('.') + 1))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static String toRegex(String secret) {
        String literal = Pattern.quote(secret);
        return secret.length() < MIN_SUBSTRING_LENGTH ? "(?<!\\w)" + literal + "(?!\\w)" : literal;
    }

    private void collect(
            String pointer, @Nullable Object raw, @Nullable Object value, boolean isSecret) {
        int before = pointers.size();
        if (value instanceof Map<?, ?> map && raw instanceof Map<?, ?> rawMap) {
            map.forEach(
                    (key, item) -> {
                        String name = key.toString();
                        boolean isSecretKey =
                                declared.contains(name) || SecretReferences.isSensitive(name);
                        String child = pointer + "/" + name.replace("~", "~0").replace("/", "~1");
                        collect(child, rawMap.get(key), item, isSecret || isSecretKey);
                    });
        } else if (value instanceof List<?> list && raw instanceof List<?> rawList) {
            for (int i = 0; i < list.size(); i++) {
                collect(pointer + "/" + i, rawList.get(i), list.get(i), isSecret);
            }
            if (pointers.size() > before) {
                pointers.add(pointer);
            }
        } else if (value instanceof String || value instanceof Number) {
            String text = value.toString();
            var secrets = new ArrayList<>(SecretReferences.credentialsInUrls(text));
            if (isSecret
                    || (!value.equals(raw)
                            && String.valueOf(raw).matches("(?s).*\\$\\[(?!env:).*"))) {
                secrets.add(text);
                QUOTED.matcher(text).results().forEach(part -> secrets.add(part.group(1)));
            }
            if (!secrets.isEmpty()) {
                values.addAll(secrets);
                pointers.add(pointer);
            }
        }
    }

    /** Replaces each secret with {@code ***}. */
    public String apply(String message) {
        return values.isEmpty() ? message : pattern.matcher(message).replaceAll("***");
    }

    /**
     * Returns the failure if it reveals no secret. Otherwise returns a copy that has a filtered
     * message and no cause. A {@link ConfigException} keeps its type.
     */
    public Throwable apply(Throwable failure) {
        if (values.isEmpty()) {
            return failure;
        }
        if (failure instanceof ConfigException invalid) {
            return apply(invalid);
        }
        boolean revealsSecret =
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .anyMatch(cause -> pattern.matcher(cause.toString()).find());
        if (!revealsSecret) {
            return failure;
        }
        var copy = new ConnectorException(apply(ErrorMessages.describe(failure)), null);
        copy.setStackTrace(failure.getStackTrace());
        return copy;
    }

    /** Filters the message, and omits the invalid value if it contains a secret. */
    public ConfigException apply(ConfigException invalid) {
        String message = invalid.getMessage();
        if (pointers.stream().anyMatch(invalid.path()::endsWith)) {
            message = INVALID_VALUE.matcher(message).replaceFirst(" is invalid, expected ");
        }
        return new ConfigException(apply(message), invalid.path(), invalid.isMissing());
    }
}
