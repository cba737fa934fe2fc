package io.patchbay.bridge;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.expression.InvalidExpressionException;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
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
        if (link == null) {
            return;
        }
        Map<String, Object> from = mapping.from();
        var options =
                new LinkedHashMap<String, @Nullable Object>(
                        from == null
                                ? mapping.reader("/action", mapping.action()).get("options").asMap()
                                : from);
        options.remove("encoding");
        if (from == null) {
            // Only the name of an option can be checked if its value is a template.
            for (String key : List.copyOf(options.keySet())) {
                if (String.valueOf(options.get(key)).contains("{{")) {
                    options.put(key, null);
                }
            }
            check(
                    link,
                    mapping.reader("/action/options", options),
                    BridgeConnector::validateSinkOptions);
        } else {
            check(link, mapping.reader("/from", options), BridgeConnector::validateSourceOptions);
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
