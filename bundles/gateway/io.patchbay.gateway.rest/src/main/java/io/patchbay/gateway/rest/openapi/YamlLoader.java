package io.patchbay.gateway.rest.openapi;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.UnicodeReader;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

import java.io.ByteArrayInputStream;
import java.util.regex.Pattern;

/** Loads YAML with the JSON-compatible scalars that OpenAPI uses: {@code no} and dates are text. */
final class YamlLoader {
    private YamlLoader() {}

    /**
     * @throws IllegalArgumentException if the text is malformed or has more than {@code maxNodes}
     *     nodes
     */
    static @Nullable Object load(byte[] text, long maxNodes) {
        var options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        options.setMaxAliasesForCollections(10_000);
        options.setNestingDepthLimit(DocumentParser.MAX_DEPTH);
        options.setAllowDuplicateKeys(false);
        var output = new DumperOptions();
        try {
            var yaml =
                    new Yaml(
                            new SafeConstructor(options),
                            new Representer(output),
                            output,
                            options,
                            new JsonResolver());
            // The node tree is much larger than the text, so count before building it.
            long nodes = 0;
            for (Event event : yaml.parse(new UnicodeReader(new ByteArrayInputStream(text)))) {
                if (event instanceof NodeEvent && ++nodes > maxNodes) {
                    throw new IllegalArgumentException(
                            "it has more than "
                                    + maxNodes
                                    + " YAML nodes; use JSON or a larger heap");
                }
            }
            return yaml.load(new ByteArrayInputStream(text));
        } catch (YAMLException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static final class JsonResolver extends Resolver {
        @Override
        protected void addImplicitResolvers() {
            addImplicitResolver(
                    Tag.BOOL, Pattern.compile("true|True|TRUE|false|False|FALSE"), "tTfF");
            addImplicitResolver(Tag.INT, Pattern.compile("-?(0|[1-9][0-9]*)"), "-0123456789");
            addImplicitResolver(
                    Tag.FLOAT,
                    Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]*)?([eE][-+]?[0-9]{1,2})?"),
                    "-0123456789");
            addImplicitResolver(Tag.MERGE, MERGE, "<");
            addImplicitResolver(Tag.NULL, NULL, "~nN\0");
            addImplicitResolver(Tag.NULL, EMPTY, null);
        }
    }
}
