package io.patchbay.bridge;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.bridge.config.LinkSecretResolver;
import io.patchbay.bridge.spec.EncodingSpec;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.SecretFilter;
import io.patchbay.expression.ExpressionCompiler;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.expression.Template;
import io.patchbay.json.JsonValues;
import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Validates the parts of a specification that depend on its connector or converters, before it is
 * applied. Skips the checks that need a plug-in or secret that is unavailable. Errors are thrown as
 * {@link ConfigException}.
 */
record SpecValidator(ValidationContext context, LinkSecretResolver secretResolver) {
    void validateLink(LinkSpec link) {
        Map<String, Object> resolved = secretResolver.resolveAvailable(link.settings());
        ConfigReader settings = ConfigReader.of("link " + link.name(), resolved);
        rejectInvalidValues(link, resolved, settings);
        ignoreMissingSecrets(
                resolved, () -> check(link, settings, SpecValidator::validateSettings));
    }

    /** Reports all invalid settings at once, one per line, so that a form can mark each. */
    private void rejectInvalidValues(
            LinkSpec link, Map<String, Object> resolved, ConfigReader settings) {
        var found = new CopyOnWriteArrayList<ConfigException>(); // filled by another thread
        check(
                link,
                connector ->
                        found.addAll(
                                SettingsBinder.findErrors(
                                        connector.settingTypes().link(), settings)));
        SecretFilter secrets = context.secretFilter(link, resolved);
        List<ConfigException> errors =
                found.stream()
                        .filter(error -> !hasUnresolvedReference(resolved, error.path(), false))
                        .map(secrets::apply)
                        .toList();
        if (errors.size() > 1) {
            throw new ConfigException(
                    errors.stream()
                            .map(ConfigException::getMessage)
                            .collect(Collectors.joining("\n")),
                    errors.getFirst().path(),
                    errors.getFirst().isMissing());
        }
    }

    static void validateSettings(BridgeConnector connector, ConfigReader settings) {
        SettingsBinder.bind(connector.settingTypes().link(), settings);
        connector.validateSettings(settings);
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
            validateTemplates(mapping, link != null && context.isOpen(link));
        } catch (InvalidExpressionException e) {
            throw new ConfigException("mapping " + mapping.name() + ": " + e.getMessage());
        }
        validateUris(mapping);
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
            MappingDryRun.of(mapping, context).validate();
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

    /** Rejects a realm that cannot exist, and a topic pattern that no event can match. */
    private static void validateUris(MappingSpec mapping) {
        MappingSpec.Match match = mapping.match();
        if (match == null) {
            requireRealm(mapping.reader("/action", mapping.action()).get("realm"));
            return;
        }
        ConfigReader section = mapping.reader("", mapping.json()).get("match");
        requireRealm(section.get("realm"));
        Optional<String> expected = UriPatterns.findMistake(Uri.of(match.topic()), match.policy());
        if (expected.isPresent()) {
            throw section.invalid("topic", expected.get());
        }
        int limit = Uri.MAX_WILDCARD_COMPONENTS;
        if (match.policy() == MatchPolicy.WILDCARD
                && match.topic().split("\\.", -1).length > limit) {
            throw section.invalid("topic", "a wildcard pattern of up to " + limit + " components");
        }
        // A forgotten topic must not send all events of the realm to the broker.
        if (match.topic().isEmpty() && !section.getSection("options").has("match")) {
            throw section.invalid("topic", "a topic, or match prefix for all topics");
        }
    }

    private static void requireRealm(ConfigReader realm) {
        if (realm.value() instanceof String text
                && (!Uri.of(text).isValid(UriRule.LOOSE) || text.contains("{{"))) {
            throw realm.invalid("a valid URI without expressions");
        }
    }

    /** Returns the template if it is text without expressions or quotes. */
    private static Optional<ConfigReader> findConstant(ConfigReader template) {
        return template.value() instanceof String text
                        && !text.contains("{{")
                        && !text.contains("\"")
                ? Optional.of(template)
                : Optional.empty();
    }

    void validateOptions(MappingSpec mapping, @Nullable LinkSpec link) {
        if (link == null) {
            return;
        }
        Map<String, Object> resolved = secretResolver.resolveAvailable(link.settings());
        ConfigReader settings = ConfigReader.of("link " + link.name(), resolved);
        ConfigReader action = mapping.reader("/action", mapping.action());
        ConfigReader deadLetterTopic =
                mapping.reader("", mapping.json()).getSection("dead_letters").get("topic");
        boolean isInbound = mapping.from() != null;
        ConfigReader options = isInbound ? mapping.sourceOptions() : sinkOptions(mapping, action);
        Consumer<BridgeConnector> validation =
                connector -> {
                    findConstant(deadLetterTopic).ifPresent(connector::validateTopic);
                    if (isInbound) {
                        SettingsBinder.bind(connector.settingTypes().source(), options);
                        connector.validateSource(
                                settings, options, mapping.shards(), action.has("reply"));
                    } else {
                        SettingsBinder.bind(connector.settingTypes().sink(), options);
                        findConstant(action.get("topic")).ifPresent(connector::validateTopic);
                        connector.validateSink(settings, options);
                    }
                    options.rejectUnknownKeys();
                };
        check(link, validation);
    }

    private static ConfigReader sinkOptions(MappingSpec mapping, ConfigReader action) {
        var options = new LinkedHashMap<String, @Nullable Object>(action.get("options").asMap());
        EncodingSpec.KEYS.forEach(options::remove);
        options.remove("tombstones");
        // Only the name of an option can be checked if its value is a template.
        options.replaceAll((key, value) -> String.valueOf(value).contains("{{") ? null : value);
        return mapping.reader("/action/options", options);
    }

    /**
     * Rejects a mapping that would connect to a broker with the client ID of another mapping.
     *
     * @param mappings all mappings after the change
     * @param links all links after the change, by name
     * @param isChanged selects the mappings to check, so that an existing conflict does not block
     *     other changes
     */
    void validateClientIds(
            Collection<MappingSpec> mappings,
            Map<String, LinkSpec> links,
            Predicate<MappingSpec> isChanged) {
        var owners = new HashMap<List<String>, MappingSpec>();
        for (MappingSpec mapping :
                mappings.stream().sorted(Comparator.comparing(isChanged::test)).toList()) {
            LinkSpec link = links.get(mapping.link());
            if (link == null) {
                continue;
            }
            for (String id : clientIds(mapping, link)) {
                MappingSpec owner = owners.putIfAbsent(List.of(link.connector(), id), mapping);
                if (owner != null && isChanged.test(mapping)) {
                    throw new ConfigException(
                            "mapping %s: its client ID is already used by mapping %s on the same broker"
                                    .formatted(mapping.name(), owner.name()));
                }
            }
        }
    }

    /** Returns no IDs for an invalid mapping, which cannot connect. */
    private Set<String> clientIds(MappingSpec mapping, LinkSpec link) {
        ConfigReader settings = ConfigReader.of(secretResolver.resolveAvailable(link.settings()));
        Set<String> ids =
                ConcurrentHashMap.newKeySet(); // an abandoned connector call may still add
        try {
            if (mapping.from() == null) {
                String name = context.sinkName(mapping.name());
                ConfigReader options = evaluateConstantOptions(mapping);
                check(
                        link,
                        it -> ids.addAll(it.sinkClientIds(link.name(), settings, name, options)));
            } else {
                check(
                        link,
                        it -> {
                            for (int shard = 0; shard < mapping.shards(); shard++) {
                                ids.addAll(
                                        it.sourceClientIds(
                                                link.name(),
                                                settings,
                                                mapping.name(),
                                                shard,
                                                mapping.sourceOptions()));
                            }
                        });
            }
            return ids;
        } catch (ConfigException e) {
            return Set.of();
        }
    }

    private ConfigReader evaluateConstantOptions(MappingSpec mapping) {
        var compiler =
                new ExpressionCompiler(
                        context.conversionContext(mapping.link()).templates().variables(),
                        Set.of("event"));
        var options =
                new LinkedHashMap<String, @Nullable Object>(
                        JsonValues.toMap(mapping.action().get("options")));
        options.replaceAll(
                (key, value) -> {
                    try {
                        Template template = compiler.compile(value, "");
                        return template.isConstant() ? template.evaluate(Map.of()) : null;
                    } catch (InvalidExpressionException e) {
                        return null; // the template needs a link that is not open
                    }
                });
        return mapping.reader("/action/options", options);
    }

    private void validateConverter(EncodingSpec encoding) {
        Map<String, Object> resolved = secretResolver.resolveAvailable(encoding.settings());
        ignoreMissingSecrets(
                resolved, () -> context.converters().validate(encoding, settings -> resolved));
    }

    private void check(
            LinkSpec link, ConfigReader reader, BiConsumer<BridgeConnector, ConfigReader> read) {
        check(
                link,
                connector -> {
                    read.accept(connector, reader);
                    reader.rejectUnknownKeys();
                });
    }

    private void check(LinkSpec link, Consumer<BridgeConnector> validation) {
        Map<String, Object> resolved = secretResolver.resolveAvailable(link.settings());
        context.validate(link.connector(), context.secretFilter(link, resolved), validation);
    }
}
