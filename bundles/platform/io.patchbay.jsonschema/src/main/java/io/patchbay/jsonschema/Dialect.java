package io.patchbay.jsonschema;

import dev.harrel.jsonschema.SpecificationVersion;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.List;
import java.util.Map;

/** The supported values of {@code $schema}, from the oldest. */
enum Dialect {
    DRAFT_4(SpecificationVersion.DRAFT4),
    DRAFT_6(SpecificationVersion.DRAFT6),
    DRAFT_7(SpecificationVersion.DRAFT7),
    DRAFT_2019(SpecificationVersion.DRAFT2019_09),
    DRAFT_2020(SpecificationVersion.DRAFT2020_12),
    /** Also has the keywords that draft 2020-12 replaced, which TypeBox mixes with newer ones. */
    UNDECLARED(SpecificationVersion.DRAFT2020_12);

    private final String id;

    Dialect(SpecificationVersion version) {
        id = version.getId().replace("#", "");
    }

    static Dialect of(@Nullable Object id, String location) {
        for (Dialect dialect : values()) {
            if (bare(dialect.id).equals(bare(String.valueOf(id)))) {
                return dialect;
            }
        }
        throw new InvalidSchemaException(
                location, "'" + id + "' is not draft 4, 6, 7, 2019-09 or 2020-12");
    }

    private static String bare(String id) {
        return id.replaceAll("^https?:|#$", "");
    }

    /** Returns the meta-schema for the keywords of one subschema. */
    URI metaSchema(Map<String, ?> keywords) {
        boolean hasOldTuple = this == UNDECLARED && keywords.get("items") instanceof List;
        return URI.create(hasOldTuple ? DRAFT_2019.id : id);
    }

    String idKeyword() {
        return this == DRAFT_4 ? "id" : "$id";
    }

    boolean ignoresSiblingsOfReference() {
        return isBefore(DRAFT_2019);
    }

    /** Returns whether a keyword constrains values only in other dialects. */
    boolean lacks(String keyword) {
        return switch (keyword) {
            case "const", "contains", "propertyNames" -> isBefore(DRAFT_6);
            case "if", "then", "else" -> isBefore(DRAFT_7);
            case "dependentRequired",
                    "dependentSchemas",
                    "maxContains",
                    "minContains",
                    "unevaluatedItems",
                    "unevaluatedProperties" ->
                    isBefore(DRAFT_2019);
            case "prefixItems", "$dynamicRef" -> isBefore(DRAFT_2020);
            case "$recursiveRef" -> this != DRAFT_2019;
            case "dependencies" -> this == DRAFT_2019 || this == DRAFT_2020;
            case "additionalItems" -> this == DRAFT_2020;
            default -> false;
        };
    }

    private boolean isBefore(Dialect other) {
        return compareTo(other) < 0;
    }
}
