package io.patchbay.contracts;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.api.contract.PayloadSchema;
import io.patchbay.api.internal.MasterRealm;
import io.patchbay.api.schema.JsonSchema;
import io.patchbay.api.schema.ParsedSchema;
import io.patchbay.api.schema.SchemaCompiler;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Parses one interface document, in Bondy's format with some additions. Not thread-safe. */
final class DocumentReader {
    private static final Logger LOG = LoggerFactory.getLogger(DocumentReader.class);
    private static final int MAX_ID_LENGTH = 255;
    private static final String EXTENSION_PREFIX = "x-";
    private static final String REALM = "realm";
    private static final String VERSION = "version";
    private static final String VALIDATION = "validation";
    private static final String RESULT_PREFIX = "result_";

    /** Where a document comes from. */
    enum Origin {
        /** Everything is checked. */
        OPERATOR,
        /** It may have the keys of a newer release. */
        STORE
    }

    private final SchemaCompiler compiler;
    private final Origin origin;
    private final Map<String, Object> json;
    private final ConfigReader root;
    private final String id;
    private final SchemaCompiler.Parser parser;

    /** The schemas of the entries by their sources, so that equal ones share a normalized form. */
    private final Map<Map<String, Object>, ParsedSchema> parsed = new HashMap<>();

    /** The normalized schemas and their definitions that have been charged. */
    private final Set<Object> charged = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The schemas that stay compiled. The compiler shares equal ones. */
    private final Set<Map<String, Object>> validated = new HashSet<>();

    private final Map<String, Long> patternSizes = new HashMap<>();
    private long schemaBytes;

    private DocumentReader(SchemaCompiler compiler, Origin origin, Map<String, Object> json) {
        this.compiler = compiler;
        this.origin = origin;
        this.json = json;
        this.root = ConfigReader.of("document", json);
        this.id = root.get("id").asString();
        Set<String> uncheckedPatterns =
                root
                        .get(InterfaceDocument.UNCHECKED_PATTERNS)
                        .optionalItems("an array of patterns")
                        .stream()
                        .map(ConfigReader::asString)
                        .collect(Collectors.toSet());
        this.parser = compiler.newParser(root.get(Schemas.DEFS).asMap(), uncheckedPatterns);
    }

    /**
     * @param loaded the documents that share the limit on schemas, unless replaced
     * @throws ConfigException if the document is invalid
     */
    static InterfaceDocument read(
            Map<String, Object> json,
            Origin origin,
            SchemaCompiler compiler,
            List<InterfaceDocument> loaded) {
        var reader = new DocumentReader(compiler, origin, json);
        List<InterfaceDocument> others =
                loaded.stream().filter(document -> !document.id().equals(reader.id)).toList();
        others.stream()
                .flatMap(document -> document.entries().stream())
                .forEach(entry -> reader.charge(entry.contract(), entry.validation()));
        InterfaceDocument result = reader.read();
        reader.checkPatternSizes(others);
        return result;
    }

    private void checkPatternSizes(List<InterfaceDocument> others) {
        var all = new HashMap<>(patternSizes);
        others.forEach(document -> all.putAll(document.patternSizes()));
        long bytes = all.values().stream().mapToLong(Long::longValue).sum();
        if (!patternSizes.isEmpty() && bytes > DecodeBudget.DEFAULT_LIMIT_BYTES) {
            throw root.get(InterfaceDocument.ENTRIES)
                    .error(
                            "makes the compiled patterns of all documents too large for the heap; use lower repetition counts");
        }
    }

    private InterfaceDocument read() {
        if (id.isEmpty()
                || id.length() > MAX_ID_LENGTH
                || id.chars().anyMatch(Character::isISOControl)) {
            throw root.invalid("id", "1 to " + MAX_ID_LENGTH + " printable characters");
        }
        root.get("description").asString("");
        Inherited defaults =
                new Inherited(
                        root.get(REALM).asString(""),
                        root.get(VERSION).asString(""),
                        Validation.read(root.get(VALIDATION), Validation.OFF));
        List<ConfigReader> items = root.get(InterfaceDocument.ENTRIES).items("an array of entries");
        if (items.isEmpty()) {
            throw root.invalid(InterfaceDocument.ENTRIES, "at least one entry");
        }
        var entries = new ArrayList<CatalogEntry>();
        var keys = new HashSet<Map.Entry<Uri, CatalogEntry.Key>>();
        for (ConfigReader item : items) {
            CatalogEntry entry = entry(item, defaults);
            if (!keys.add(Map.entry(entry.realm(), entry.key()))) {
                throw item.error("describes " + entry.key() + " a second time");
            }
            entries.add(entry);
        }
        extensions(root);
        if (origin == Origin.OPERATOR) {
            root.rejectUnknownKeys();
        }
        return new InterfaceDocument(id, json, entries, patternSizes);
    }

    /** What a document sets for all its entries. */
    private record Inherited(String realm, String version, Validation validation) {}

    private CatalogEntry entry(ConfigReader item, Inherited defaults) {
        String realm =
                MasterRealm.resolveAlias(
                        LetterCase.lower(item.get(REALM).asString(defaults.realm())));
        if (!Uri.of(realm).isValid(UriRule.LOOSE)) {
            throw item.invalid(REALM, "the URI of a realm");
        }
        item.getChoice("format", CatalogEntry.FORMAT);
        Contract contract = contract(item, defaults.validation());
        Validation validation = validation(item, contract.uri(), defaults.validation());
        if (origin == Origin.OPERATOR) {
            charge(contract, validation);
            if (schemaBytes > DecodeBudget.DEFAULT_LIMIT_BYTES) {
                throw item.error(
                        "makes the schemas of all documents too large for the heap; let the entries refer to fewer definitions");
            }
        }
        return new CatalogEntry(
                Uri.of(realm),
                contract,
                id,
                item.get(VERSION).asString(defaults.version()),
                validation,
                validator(item, "", contract.arguments(), validation),
                validator(item, RESULT_PREFIX, contract.result(), validation),
                new ViolationLog());
    }

    private Contract contract(ConfigReader item, Validation inherited) {
        item.get("kind").asString();
        Kind kind = Kind.valueOf(constant(item.getChoice("kind", "procedure", "topic", "error")));
        MatchPolicy match =
                item.has("match_policy")
                        ? MatchPolicy.valueOf(
                                constant(
                                        item.getChoice(
                                                "match_policy", "exact", "prefix", "wildcard")))
                        : MatchPolicy.infer(Uri.of(item.get("uri").asString()));
        Uri uri = uri(item.get("uri"), match);
        return new Contract(
                kind,
                uri,
                match,
                item.get("description").asString(""),
                payload(item, ""),
                payload(item, RESULT_PREFIX),
                item.get("errors").optionalItems("an array of URIs").stream()
                        .map(error -> uri(error, MatchPolicy.EXACT))
                        .toList(),
                validation(item, uri, inherited) == Validation.ENFORCE,
                extensions(item));
    }

    private static String constant(String choice) {
        return choice.toUpperCase(Locale.ROOT);
    }

    private static Uri uri(ConfigReader json, MatchPolicy match) {
        Uri uri = Uri.of(json.asString());
        boolean isExact = match == MatchPolicy.EXACT;
        boolean isValid = isExact ? uri.isValid(UriRule.LOOSE) : uri.isValidPattern(UriRule.LOOSE);
        if (!isValid || uri.toString().length() > Uri.MAX_LENGTH) {
            throw json.invalid(isExact ? "a URI" : "a URI pattern");
        }
        int limit = Uri.MAX_WILDCARD_COMPONENTS;
        if (match == MatchPolicy.WILDCARD && uri.toString().split("\\.", -1).length > limit) {
            throw json.invalid("a wildcard pattern of up to " + limit + " components");
        }
        return uri;
    }

    /** The router's own URIs can be described, but not intercepted. */
    private static Validation validation(ConfigReader item, Uri uri, Validation inherited) {
        Validation mode =
                Validation.read(
                        item.get(VALIDATION), uri.isReserved() ? Validation.OFF : inherited);
        if (uri.isReserved() && mode != Validation.OFF) {
            throw item.invalid(VALIDATION, "\"off\", because the URI is reserved");
        }
        return mode;
    }

    private static Map<String, Object> extensions(ConfigReader object) {
        var extensions = new LinkedHashMap<String, Object>();
        for (Object member : Schemas.object(object.value()).keySet()) {
            if (member instanceof String name && name.startsWith(EXTENSION_PREFIX)) {
                Object value = object.get(name).value();
                if (value != null) {
                    extensions.put(name, value);
                }
            }
        }
        return extensions;
    }

    private PayloadSchema payload(ConfigReader item, String prefix) {
        return new PayloadSchema(
                schema(item.get(prefix + "args_schema"), "array"),
                schema(item.get(prefix + "kwargs_schema"), "object"));
    }

    private @Nullable Map<String, Object> schema(ConfigReader json, String type) {
        if (json.value() == null) {
            return null;
        }
        Map<String, Object> schema = json.asMap();
        // A schema for the only argument is an easy mistake, and no message could satisfy it.
        if (schema.get("type") instanceof String declared && !declared.equals(type)) {
            throw json.invalid("type", "\"" + type + "\", which holds all these arguments");
        }
        try {
            return parsed.computeIfAbsent(schema, parser::parse).normalized();
        } catch (IllegalArgumentException e) {
            throw json.error("is invalid, expected " + e.getMessage());
        }
    }

    private @Nullable PayloadValidator validator(
            ConfigReader item, String prefix, PayloadSchema payload, Validation mode) {
        if (!payload.isDescribed() || mode == Validation.OFF) {
            return null;
        }
        return new PayloadValidator(
                compile(item.get(prefix + "args_schema"), Schemas.args(payload)),
                compile(item.get(prefix + "kwargs_schema"), Schemas.kwargs(payload)));
    }

    private void charge(Contract contract, Validation mode) {
        for (PayloadSchema payload : List.of(contract.arguments(), contract.result())) {
            charge(Schemas.args(payload), mode);
            charge(Schemas.kwargs(payload), mode);
        }
    }

    /** Each schema lists the shared definitions that it reaches, and compiles its own copy. */
    private void charge(Map<String, Object> schema, Validation mode) {
        if (mode != Validation.OFF && validated.add(schema)) {
            schemaBytes += DecodeBudget.sizeOf(schema);
        }
        if (charged.add(schema)) {
            for (var definition : Schemas.object(schema.get(Schemas.DEFS)).entrySet()) {
                Object unshared = charged.add(definition.getValue()) ? definition.getValue() : true;
                schemaBytes += DecodeBudget.sizeOf(Map.of(definition.getKey(), unshared));
            }
        }
    }

    private JsonSchema compile(ConfigReader json, Map<String, Object> schema) {
        ParsedSchema declared = json.value() == null ? null : parsed.get(json.asMap());
        try {
            if (declared == null) {
                return compiler.compile(schema);
            }
            patternSizes.putAll(declared.patternSizes());
            return declared.compile();
        } catch (IllegalArgumentException e) {
            ConfigException error =
                    json.error(
                            "is invalid, expected %s; to waive a \"pattern\", list it in the document's \"%s\""
                                    .formatted(
                                            e.getMessage(), InterfaceDocument.UNCHECKED_PATTERNS));
            if (origin == Origin.OPERATOR) {
                throw error;
            }
            // Skipping the document would let everything pass that other nodes reject.
            LOG.error(
                    "Failed to compile a schema of stored interface document {}: {}; no message satisfies it on this node",
                    id,
                    error.getMessage());
            return (value, budget) ->
                    List.of(new JsonSchema.Violation("", "this node cannot compile the schema"));
        }
    }
}
