package io.patchbay.bridge;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.config.LinkSecretResolver;
import io.patchbay.bridge.spec.EncodingSpec;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.JsonValues;
import io.patchbay.bridge.support.SecretFilter;
import io.patchbay.expression.ExpressionCompiler;
import io.patchbay.expression.InvalidExpressionException;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Validates the parts of a specification that depend on its connector or converters, before it is
 * applied. Skips the checks that need a plug-in or secret that is unavailable. Errors are thrown as
 * {@link ConfigException}.
 */
record SpecValidator(
        LinkAndMappingManager bridges,
        LinkSecretResolver secretResolver,
        Function<MappingSpec, MappingDryRun> dryRun) {
    void validateLink(LinkSpec link) {
        Map<String, Object> resolved = secretResolver.resolveAvailable(link.settings());
        ConfigReader settings = ConfigReader.of("link " + link.name(), resolved);
        ignoreMissingSecrets(
                resolved, () -> check(link, settings, BridgeConnector::validateSettings));
    }

    /** Runs a check, and ignores an error in a setting whose secret is not available yet. */
    private static void ignoreMissingSecrets(Map<String, Object> resolved, Runnable check) {
        try {
            check.run();
        } catch (ConfigException e) {
            if (!hasUnresolvedReference(resolved, e.path(), false)) {
                throw e;
            }
        }
    }

    /** Searches the settings that the path of an error names, or all if it names none. */
    private static boolean hasUnresolvedReference(
            @Nullable Object value, String path, boolean isNamed) {
        return switch (value) {
            case Map<?, ?> map ->
                    map.entrySet().stream()
                            .anyMatch(
                                    it ->
                                            hasUnresolvedReference(
                                                    it.getValue(),
                                                    path,
                                                    isNamed || path.endsWith("/" + it.getKey())));
            case List<?> list ->
                    list.stream().anyMatch(it -> hasUnresolvedReference(it, path, isNamed));
            case null, default ->
                    (isNamed || path.isEmpty()) && String.valueOf(value).contains("$[");
        };
    }

    void validateMapping(MappingSpec mapping, @Nullable LinkSpec link) {
        try {
            validateTemplates(mapping, link != null && bridges.isOpen(link));
        } catch (InvalidExpressionException e) {
            throw new ConfigException("mapping " + mapping.name() + ": " + e.getMessage());
        }
        validateOptions(mapping, link);
        validateConverters(mapping);
    }

    /** May take seconds, because converters compile their schemas. */
    void validateConverters(MappingSpec mapping) {
        for (String key : EncodingSpec.KEYS) {
            EncodingSpec.read(mapping, key)
                    .filter(it -> !it.isBuiltIn())
                    .ifPresent(this::validateConverter);
        }
    }

    private void validateTemplates(MappingSpec mapping, boolean isLinkOpen)
            throws InvalidExpressionException {
        try {
            dryRun.apply(mapping).validate();
        } catch (InvalidExpressionException e) {
            if (isLinkOpen) {
                throw e;
            }
            // Templates may use variables that only the open link provides.
            Map<String, Object> action = JsonValues.toMap(mapping.action());
            Map<String, Object> options = JsonValues.toMap(action.get("options"));
            EncodingSpec.KEYS.forEach(options::remove);
            action.put("options", options);
            ExpressionCompiler.checkSyntax(action, "/action");
            ExpressionCompiler.checkSyntax(mapping.filter(), "/filter");
        }
    }

    void validateOptions(MappingSpec mapping, @Nullable LinkSpec link) {
        if (link != null && mapping.from() != null) {
            check(link, mapping.sourceOptions(), BridgeConnector::validateSourceOptions);
        } else if (link != null) {
            ConfigReader action = mapping.reader("/action", mapping.action());
            var options =
                    new LinkedHashMap<String, @Nullable Object>(action.get("options").asMap());
            EncodingSpec.KEYS.forEach(options::remove);
            options.remove("tombstones");
            // Only the name of an option can be checked if its value is a template.
            options.replaceAll((key, value) -> String.valueOf(value).contains("{{") ? null : value);
            ConfigReader reader = mapping.reader("/action/options", options);
            check(link, reader, BridgeConnector::validateSinkOptions);
        }
    }

    private void validateConverter(EncodingSpec encoding) {
        Map<String, Object> resolved = secretResolver.resolveAvailable(encoding.settings());
        ignoreMissingSecrets(
                resolved,
                () -> bridges.context().converters().validate(encoding, settings -> resolved));
    }

    private void check(
            LinkSpec link, ConfigReader reader, BiConsumer<BridgeConnector, ConfigReader> read) {
        Map<String, Object> resolved = secretResolver.resolveAvailable(link.settings());
        Set<String> declared = bridges.secretSettings(link.connector()).orElse(resolved.keySet());
        bridges.validate(
                link.connector(),
                new SecretFilter(link.settings(), resolved, declared),
                connector -> {
                    read.accept(connector, reader);
                    reader.rejectUnknownKeys();
                });
    }
}
