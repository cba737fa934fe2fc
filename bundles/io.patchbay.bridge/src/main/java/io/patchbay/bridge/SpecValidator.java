package io.patchbay.bridge;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.expression.InvalidExpressionException;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Validates the parts of a specification that depend on its connector, before it is applied. Skips
 * the checks that need a connector or secret that is unavailable. Errors are thrown as {@link
 * ConfigException}.
 */
record SpecValidator(
        LinkAndMappingManager bridges,
        UnaryOperator<Map<String, Object>> secretResolver,
        Function<MappingSpec, MappingDryRun> dryRun) {
    void validateLink(LinkSpec link) {
        ConfigReader settings;
        try {
            settings =
                    ConfigReader.of("link " + link.name(), secretResolver.apply(link.settings()));
        } catch (IllegalStateException missingSecret) {
            return; // the link reports this error and retries
        }
        check(link, settings, BridgeConnector::validateSettings);
    }

    void validateMapping(MappingSpec mapping, @Nullable LinkSpec link) {
        try {
            dryRun.apply(mapping).validate();
        } catch (InvalidExpressionException e) {
            // Templates may use variables that only the open link provides.
            if (link != null && bridges.isOpen(link)) {
                throw new ConfigException("mapping " + mapping.name() + ": " + e.getMessage());
            }
        }
        validateOptions(mapping, link);
    }

    void validateOptions(MappingSpec mapping, @Nullable LinkSpec link) {
        if (link != null && mapping.from() != null) {
            check(link, mapping.sourceOptions(), BridgeConnector::validateSourceOptions);
        } else if (link != null) {
            ConfigReader action = mapping.reader("/action", mapping.action());
            var options =
                    new LinkedHashMap<String, @Nullable Object>(action.get("options").asMap());
            options.remove("encoding");
            // Only the name of an option can be checked if its value is a template.
            options.replaceAll((key, value) -> String.valueOf(value).contains("{{") ? null : value);
            ConfigReader reader = mapping.reader("/action/options", options);
            check(link, reader, BridgeConnector::validateSinkOptions);
        }
    }

    private void check(
            LinkSpec link, ConfigReader reader, BiConsumer<BridgeConnector, ConfigReader> read) {
        bridges.validate(
                link.connector(),
                connector -> {
                    read.accept(connector, reader);
                    reader.rejectUnknownKeys();
                });
    }
}
