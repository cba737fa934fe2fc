package io.patchbay.mcp;

import io.modelcontextprotocol.spec.McpSchema.Tool;
import io.modelcontextprotocol.spec.McpSchema.ToolAnnotations;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.contract.Catalog;
import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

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

    private static final int MAX_SCHEMA_LENGTH = 64 << 10;
    private static final int MAX_OFFER_LENGTH = 4 * MAX_SCHEMA_LENGTH;

    /** For all tools together, because each has a copy of the definitions that contracts share. */
    private static final long MAX_TOTAL_SCHEMA_LENGTH = DecodeBudget.DEFAULT_LIMIT_BYTES / 2;

    /** An item of a list. */
    interface Offer {
        /** Returns the item's JSON. It is written in advance, so that it cannot fail a listing. */
        String json();
    }

    /**
     * A procedure as a tool.
     *
     * @param returnsContent whether the positional results are MCP content blocks
     */
    record OfferedTool(Uri procedure, String name, String json, boolean returnsContent)
            implements Offer {}

    /**
     * A topic as a resource, or a topic pattern as a resource template.
     *
     * @param mimeType the type of the first positional argument; null if the resource is the whole
     *     payload as JSON
     */
    record OfferedResource(
            Contract contract, ResourceUri uri, String json, @Nullable String mimeType)
            implements Offer {}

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
        int schemaCount = 2 * Math.max(1, catalog.list(realm, Kind.PROCEDURE).size());
        var schemas =
                new ToolSchemas(
                        arguments.argsKey(),
                        Math.min(MAX_SCHEMA_LENGTH, MAX_TOTAL_SCHEMA_LENGTH / schemaCount));
        tools =
                collect(
                        Kind.PROCEDURE,
                        true,
                        (contract, hints) -> tool(contract, hints, schemas),
                        OfferedTool::name);
        resources = collect(Kind.TOPIC, true, this::resource, found -> found.uri().toString());
        templates = collect(Kind.TOPIC, false, this::resource, found -> found.uri().toString());
    }

    private <T extends Offer> Map<String, T> collect(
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
                if (offer.json().length() > MAX_OFFER_LENGTH) {
                    throw reader.error("is too large");
                }
                if (offers.putIfAbsent(name.apply(offer), offer) != null) {
                    throw reader.error("another contract is offered as " + name.apply(offer));
                }
            } catch (RuntimeException e) {
                LOG.warn(
                        "Cannot offer {} of realm {} over MCP; omitting it: {}",
                        contract.uri(),
                        realm,
                        e.getMessage());
            }
        }
        return offers;
    }

    private static OfferedTool tool(Contract contract, ConfigReader hints, ToolSchemas schemas) {
        hints.rejectUnknownKeys(List.of("name", "title", "annotations", "content"));
        String name = hints.getString("name", contract.uri().toString());
        if (!TOOL_NAME.matcher(name).matches()) {
            throw hints.error("'name' must have 1 to 128 letters, digits, '_', '-' or '.'");
        }
        boolean returnsContent = hints.getBoolean("content", false);
        Tool.Builder tool =
                Tool.builder(name, schemas.input(contract.arguments()))
                        .description(describe(contract));
        hints.findString("title").ifPresent(tool::title);
        if (hints.has("annotations")) {
            Map<String, Object> annotations = hints.get("annotations").asMap();
            tool.annotations(McpJson.MAPPER.convertValue(annotations, ToolAnnotations.class));
        }
        // A client discards a result that violates the schema, after the procedure has run.
        if (contract.isEnforced() && contract.result().isDescribed() && !returnsContent) {
            tool.outputSchema(schemas.output(contract.result()));
        }
        return new OfferedTool(contract.uri(), name, McpJson.text(tool.build()), returnsContent);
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
        return new OfferedResource(contract, uri, McpJson.text(description), mimeType.orElse(null));
    }

    private static String describe(Contract contract) {
        return contract.description().isEmpty()
                ? "The " + contract.kind().wireName() + " " + contract.uri()
                : McpJson.description(contract.description());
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
