package io.patchbay.mcp;

import io.modelcontextprotocol.spec.McpSchema.Tool;
import io.modelcontextprotocol.spec.McpSchema.ToolAnnotations;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.contract.Catalog;
import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The tools and resources that follow from the contracts of a realm and their {@code x-mcp} hints.
 * They are not filtered by permissions. Thread-safe.
 */
final class Offers {
    private static final Logger LOG = LoggerFactory.getLogger(Offers.class);

    private static final String HINTS = "x-mcp";
    private static final Pattern TOOL_NAME = Pattern.compile("[\\w.-]{1,128}");

    /**
     * A procedure as a tool.
     *
     * @param returnsContent whether the positional results are MCP content blocks
     */
    record OfferedTool(Uri procedure, Tool description, boolean returnsContent) {}

    /**
     * A topic as a resource, or a topic pattern as a resource template.
     *
     * @param mimeType the type of the first positional argument; null if the resource is the whole
     *     payload as JSON
     */
    record OfferedResource(
            Contract contract,
            ResourceUri uri,
            Map<String, Object> description,
            @Nullable String mimeType) {}

    /** The topic that a resource URI names. */
    record Topic(Uri uri, OfferedResource resource) {}

    private final Uri realm;
    private final Catalog catalog;
    private final Arguments arguments;
    private volatile Map<String, OfferedTool> tools = Map.of();
    private volatile Map<String, OfferedResource> resources = Map.of();
    private volatile Map<String, OfferedResource> templates = Map.of();

    Offers(McpSettings settings, Catalog catalog) {
        this.realm = settings.realm();
        this.catalog = catalog;
        this.arguments = new Arguments(settings.argsKey());
    }

    Arguments arguments() {
        return arguments;
    }

    synchronized void reload() {
        tools = collect(Kind.PROCEDURE, true, this::tool, tool -> tool.description().name());
        resources = collect(Kind.TOPIC, true, this::resource, found -> found.uri().toString());
        templates = collect(Kind.TOPIC, false, this::resource, found -> found.uri().toString());
    }

    private <T> Map<String, T> collect(
            Kind kind,
            boolean isExact,
            BiFunction<Contract, ConfigReader, T> factory,
            Function<T, String> name) {
        var offers = new LinkedHashMap<String, T>();
        for (Contract contract : catalog.list(realm, kind)) {
            Object hints = contract.extensions().getOrDefault(HINTS, Map.of());
            if ((contract.match() == MatchPolicy.EXACT) != isExact || hints.equals(false)) {
                continue;
            }
            try {
                var reader = ConfigReader.of(HINTS, hints.equals(true) ? Map.of() : hints);
                T offer = factory.apply(contract, reader);
                if (offers.putIfAbsent(name.apply(offer), offer) != null) {
                    throw reader.error("another contract is offered as " + name.apply(offer));
                }
            } catch (ConfigException | IllegalArgumentException e) {
                LOG.warn(
                        "Cannot offer {} of realm {} over MCP; omitting it: {}",
                        contract.uri(),
                        realm,
                        e.getMessage());
            }
        }
        return offers;
    }

    private OfferedTool tool(Contract contract, ConfigReader hints) {
        hints.rejectUnknownKeys(List.of("name", "title", "annotations", "content"));
        String name = hints.getString("name", contract.uri().toString());
        if (!TOOL_NAME.matcher(name).matches()) {
            throw hints.error("'name' must have 1 to 128 letters, digits, '_', '-' or '.'");
        }
        boolean returnsContent = hints.getBoolean("content", false);
        Tool.Builder tool =
                Tool.builder(name, arguments.toSchema(contract.arguments()))
                        .description(describe(contract));
        hints.findString("title").ifPresent(tool::title);
        if (hints.has("annotations")) {
            Map<String, Object> annotations = hints.get("annotations").asMap();
            tool.annotations(McpJson.MAPPER.convertValue(annotations, ToolAnnotations.class));
        }
        if (contract.result().isDescribed() && !returnsContent) {
            tool.outputSchema(arguments.toResultSchema(contract.result()));
        }
        return new OfferedTool(contract.uri(), tool.build(), returnsContent);
    }

    private OfferedResource resource(Contract contract, ConfigReader hints) {
        hints.rejectUnknownKeys(List.of("name", "title", "uri", "mime_type"));
        ResourceUri uri =
                hints.findString("uri")
                        .map(template -> ResourceUri.parse(template, contract))
                        .orElseGet(() -> ResourceUri.of(realm, contract));
        Optional<String> mimeType = hints.findString("mime_type");
        var description = new LinkedHashMap<String, Object>();
        description.put(
                contract.match() == MatchPolicy.EXACT ? "uri" : "uriTemplate", uri.toString());
        description.put("name", hints.getString("name", contract.uri().toString()));
        hints.findString("title").ifPresent(title -> description.put("title", title));
        description.put("description", describe(contract));
        description.put("mimeType", mimeType.orElse(McpJson.MEDIA_TYPE));
        return new OfferedResource(contract, uri, description, mimeType.orElse(null));
    }

    private static String describe(Contract contract) {
        return contract.description().isEmpty()
                ? "The " + contract.kind().wireName() + " " + contract.uri()
                : contract.description();
    }

    List<OfferedTool> tools() {
        return List.copyOf(tools.values());
    }

    List<OfferedResource> resources() {
        return List.copyOf(resources.values());
    }

    List<OfferedResource> templates() {
        return List.copyOf(templates.values());
    }

    Optional<OfferedTool> findTool(String name) {
        return Optional.ofNullable(tools.get(name));
    }

    /** A template does not reach a topic that has a more specific, possibly hidden, contract. */
    Optional<Topic> findTopic(String resourceUri) {
        OfferedResource exact = resources.get(resourceUri);
        if (exact != null) {
            return Optional.of(new Topic(exact.contract().uri(), exact));
        }
        for (OfferedResource template : templates.values()) {
            Optional<Uri> topic =
                    template.uri()
                            .match(resourceUri)
                            .filter(uri -> isGovernedBy(uri, template.contract()));
            if (topic.isPresent()) {
                return Optional.of(new Topic(topic.get(), template));
            }
        }
        return Optional.empty();
    }

    private boolean isGovernedBy(Uri topic, Contract pattern) {
        return catalog.find(realm, Kind.TOPIC, topic)
                .filter(found -> found.uri().equals(pattern.uri()))
                .filter(found -> found.match() == pattern.match())
                .isPresent();
    }
}
