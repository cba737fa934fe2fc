package io.patchbay.support.spec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.SecretProvider;
import io.patchbay.api.management.ManagementError;
import io.patchbay.json.Json;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.support.plugin.Providers;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Resolves secret references and redacts secrets. {@code $[env:NAME]} refers to an environment
 * variable, {@code $[file:path]} to the contents of a file, and {@code $[name:key]} to a {@link
 * SecretProvider}. Thread-safe.
 */
public final class SecretReferences {
    private static final Logger LOG = LoggerFactory.getLogger(SecretReferences.class);
    private static final Pattern REFERENCE = Pattern.compile("\\$\\[([A-Za-z0-9-]+):([^\\]]+)]");

    private static final String REDACTED = "***";
    private static final Pattern SENSITIVE_KEY =
            Pattern.compile(
                    "(?i)passw|secret|token(?!_path)|credential|jaas|private|authorization|^vars$"
                            + "|^privkey$|api[-_]?key|keystore\\.key$");

    /** Matches the password or sole token before the host of a URL, or a sensitive parameter. */
    private static final Pattern URL_CREDENTIAL =
            Pattern.compile(
                    "(?i)(?<prefix>://(?:(?!\\$\\[)[^/\\s:@]*:)?(?=[^/\\s]*@)"
                            + "|[?&][\\w.-]*(?:passw\\w*|secret|token|key|sig|signature)=)"
                            + "(?<secret>(?<!=)[^/\\s]+(?=@)|(?<==)[^&#\\s]+)");

    private final Providers<SecretProvider> providers = new Providers<>(SecretProvider.class);

    /** Adds a provider with its service properties; see {@link Providers}. */
    public void add(SecretProvider provider, Map<String, ?> properties) {
        providers.add(provider, properties, SecretProvider::name);
    }

    /** Like {@link #add(SecretProvider, Map)}, but calls the provider through a decorator. */
    public void add(
            SecretProvider provider,
            Map<String, ?> properties,
            UnaryOperator<SecretProvider> decorator) {
        SecretProvider guarded = PluginGuard.guard(SecretProvider.class, provider);
        providers.addAll(
                provider, properties, () -> Map.of(guarded.name(), decorator.apply(guarded)));
    }

    public void remove(SecretProvider provider) {
        providers.remove(provider);
    }

    /** Returns the references in a string without the text around them, which may be secret. */
    public static List<String> find(String text) {
        return REFERENCE.matcher(text).results().map(MatchResult::group).toList();
    }

    /**
     * Replaces all secret references in a string. File references are read on the calling thread.
     *
     * @return the resolved string, or empty if any reference cannot be resolved
     */
    public Optional<String> resolve(String text) {
        Matcher reference = REFERENCE.matcher(text);
        var resolved = new StringBuilder();
        while (reference.find()) {
            Optional<String> secret = lookUp(reference.group(1), reference.group(2));
            if (secret.isEmpty()) {
                return secret;
            }
            reference.appendReplacement(resolved, Matcher.quoteReplacement(secret.get()));
        }
        return Optional.of(reference.appendTail(resolved).toString());
    }

    /** Returns the references in a text for messages, without the text around them. */
    public static String referencesIn(String text) {
        return String.join(
                ", ", REFERENCE.matcher(text).results().map(MatchResult::group).toList());
    }

    /** Returns whether the name of a key suggests that its value is a secret. */
    public static boolean isSensitive(String key) {
        return SENSITIVE_KEY.matcher(key).find();
    }

    /** Returns whether the string consists of exactly one secret reference. */
    public static boolean isReference(String text) {
        return REFERENCE.matcher(text).matches();
    }

    /**
     * Returns a copy of the settings for display. A value is replaced by {@code ***} if its key, or
     * the key of an enclosing object, looks sensitive. So are the credentials in URLs. Secret
     * references stay visible.
     */
    public static Map<String, Object> redact(Map<?, ?> settings) {
        return redact(settings, key -> false);
    }

    /** Like {@link #redact(Map)}, but also redacts the keys that the predicate selects. */
    public static Map<String, Object> redact(Map<?, ?> settings, Predicate<String> isSecretKey) {
        var redacted = new LinkedHashMap<String, Object>();
        settings.forEach(
                (name, value) -> {
                    String key = String.valueOf(name);
                    boolean isSecret =
                            isSensitive(key) || isSecretKey.test(key) || isOpaqueProxy(key, value);
                    redacted.put(
                            key, isSecret ? redactSecret(value) : redactParts(value, isSecretKey));
                });
        return redacted;
    }

    /** A proxy's password is not percent-encoded, so the rules for URLs may not find its end. */
    private static boolean isOpaqueProxy(String key, @Nullable Object value) {
        return key.equals("proxy")
                && value instanceof String url
                && REFERENCE.matcher(url).replaceAll("").matches("http://.*[/\\s].*@.*");
    }

    private static Object redactSecret(Object value) {
        return switch (value) {
            case Map<?, ?> map -> redact(map, key -> true);
            case String text when isReference(text) -> text;
            case null, default -> REDACTED;
        };
    }

    private static Object redactParts(Object value, Predicate<String> isSecretKey) {
        return switch (value) {
            case Map<?, ?> map -> redact(map, isSecretKey);
            case List<?> list -> list.stream().map(item -> redactParts(item, isSecretKey)).toList();
            case String text -> redactUrls(text);
            case null, default -> value;
        };
    }

    private static String redactUrls(String text) {
        return URL_CREDENTIAL
                .matcher(text)
                .replaceAll(
                        match -> isLiteral(match.group("secret")) ? "${prefix}" + REDACTED : "$0");
    }

    private static boolean isLiteral(String credential) {
        return !isReference(credential) && !credential.startsWith("{{");
    }

    /** Returns the passwords and the sensitive query parameters of the URLs in a text. */
    public static List<String> credentialsInUrls(String text) {
        return URL_CREDENTIAL.matcher(text).results().map(match -> match.group("secret")).toList();
    }

    /**
     * Reverses {@link #redact}: returns a copy of the submitted settings in which each {@code ***}
     * is replaced by the previous value. List items are matched by {@code uri}, {@code name} or
     * their visible content, so that reordering a list does not move a secret to another item.
     *
     * @throws WampException if a redacted secret has no previous value
     */
    public static Map<String, Object> restoreRedacted(Map<?, ?> submitted, Map<?, ?> previous) {
        var restored = new LinkedHashMap<String, Object>();
        submitted.forEach(
                (name, value) -> {
                    String key = String.valueOf(name);
                    if (REDACTED.equals(value) && previous.get(key) == null) {
                        throw ManagementError.exception(
                                ManagementError.INVALID_VALUE,
                                "'" + key + "' is redacted and has no previous value",
                                key);
                    }
                    Object result = restore(value, previous.get(key));
                    if (result instanceof String url && credentialsInUrls(url).contains(REDACTED)) {
                        throw ManagementError.exception(
                                ManagementError.INVALID_VALUE,
                                "'"
                                        + key
                                        + "' has changed, so its redacted credentials must be given again",
                                key);
                    }
                    restored.put(key, result);
                });
        return restored;
    }

    private static Object restore(Object value, @Nullable Object previous) {
        return switch (value) {
            case Map<?, ?> map ->
                    restoreRedacted(map, previous instanceof Map<?, ?> old ? old : Map.of());
            case List<?> list ->
                    restoreItems(list, previous instanceof List<?> old ? old : List.of());
            case String text when previous instanceof String old && text.equals(redactUrls(old)) ->
                    old;
            case null, default -> REDACTED.equals(value) && previous != null ? previous : value;
        };
    }

    private static List<Object> restoreItems(List<?> items, List<?> previous) {
        var unmatched = new ArrayList<Object>(previous);
        var restored = new ArrayList<Object>();
        for (Object item : items) {
            int index =
                    unmatched.stream()
                            .map(SecretReferences::identity)
                            .toList()
                            .indexOf(identity(item));
            restored.add(restore(item, index < 0 ? null : unmatched.remove(index)));
        }
        return restored;
    }

    private static String identity(Object item) {
        Object id =
                item instanceof Map<?, ?> map
                        ? map.get(map.containsKey("uri") ? "uri" : "name")
                        : null;
        return new String(Json.canonical(id == null ? redactParts(item, key -> false) : id), UTF_8);
    }

    private Optional<String> lookUp(String providerName, String key) {
        return switch (providerName) {
            case "env" -> Optional.ofNullable(System.getenv(key));
            case "file" -> key.contains("\0") ? Optional.empty() : readFile(Path.of(key));
            default ->
                    Optional.ofNullable(providers.get(providerName))
                            .flatMap(provider -> secretOf(provider, key));
        };
    }

    private static Optional<String> secretOf(SecretProvider provider, String key) {
        try {
            return provider.secret(key);
        } catch (RuntimeException e) {
            PluginGuard.logFailure(
                    LOG, "Secret provider failed; the secret is unavailable", provider, e);
            return Optional.empty();
        }
    }

    /**
     * Reads the secret in a file, without surrounding whitespace. Blocks. An empty file counts as
     * missing, because a file is empty while it is being rewritten.
     */
    public static Optional<String> readFile(Path path) {
        try {
            return Optional.of(Files.readString(path).strip()).filter(text -> !text.isEmpty());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
