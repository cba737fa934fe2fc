package io.patchbay.bridge.avro;

import io.patchbay.bridge.schema.ScalarMapping;

import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;

/**
 * Relates the branches of unions to the types of WAMP values. A union is ambiguous if two branches
 * yield the same type. Its values are then wrapped in an object that names the branch, as in Avro's
 * JSON encoding.
 */
record Unions(ScalarMapping scalars) {
    private enum Kind {
        NULL,
        BOOLEAN,
        NUMBER,
        STRING,
        BINARY,
        LIST,
        MAP
    }

    /** Returns whether a value of the branch is wrapped, because it could belong to another. */
    boolean isWrapped(Schema union, Schema branch, @Nullable Object value) {
        // NaN and the infinities are strings.
        boolean isNumberAsText = value instanceof String && kindOfSchema(branch) == Kind.NUMBER;
        return isAmbiguous(union)
                || (isNumberAsText
                        && union.getTypes().stream()
                                .anyMatch(it -> kindOfSchema(it) == Kind.STRING));
    }

    boolean isAmbiguous(Schema union) {
        var seen = EnumSet.noneOf(Kind.class);
        for (Schema branch : union.getTypes()) {
            if (!seen.add(kindOfSchema(branch))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the branches that yield the value's type, or all but null if there is none. */
    List<Schema> candidates(Schema union, @Nullable Object value) {
        Kind kind = kindOfValue(value);
        List<Schema> branches = union.getTypes();
        List<Schema> matching = branches.stream().filter(it -> kindOfSchema(it) == kind).toList();
        return matching.isEmpty()
                ? branches.stream().filter(it -> it.getType() != Schema.Type.NULL).toList()
                : matching;
    }

    private Kind kindOfSchema(Schema schema) {
        if (LogicalValues.isText(schema)) {
            return Kind.STRING;
        }
        return switch (schema.getType()) {
            case NULL, UNION -> Kind.NULL;
            case BOOLEAN -> Kind.BOOLEAN;
            case LONG -> scalars.isInt64String() ? Kind.STRING : Kind.NUMBER;
            case INT, FLOAT, DOUBLE -> Kind.NUMBER;
            case STRING, ENUM -> Kind.STRING;
            case BYTES, FIXED -> LogicalValues.isDuration(schema) ? Kind.MAP : Kind.BINARY;
            case ARRAY -> Kind.LIST;
            case MAP, RECORD -> Kind.MAP;
        };
    }

    private static Kind kindOfValue(@Nullable Object value) {
        return switch (value) {
            case null -> Kind.NULL;
            case Boolean flag -> Kind.BOOLEAN;
            case Number number -> Kind.NUMBER;
            case byte[] bytes -> Kind.BINARY;
            case List<?> list -> Kind.LIST;
            case Map<?, ?> map -> Kind.MAP;
            default -> Kind.STRING;
        };
    }
}
