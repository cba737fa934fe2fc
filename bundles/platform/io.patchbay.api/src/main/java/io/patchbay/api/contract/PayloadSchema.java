package io.patchbay.api.contract;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * The JSON Schemas (draft 2020-12) of a payload. If neither is present, any payload is allowed. If
 * only one is, the other part of the payload must be empty.
 *
 * <p>Each schema is self-contained and {@linkplain io.patchbay.api.schema.ParsedSchema#normalized
 * normalized}. Its patterns may be invalid if the contract is not validated. The maps must not be
 * modified.
 *
 * @param args the schema of the list of positional arguments
 * @param kwargs the schema of the object of keyword arguments
 */
public record PayloadSchema(
        @Nullable Map<String, Object> args, @Nullable Map<String, Object> kwargs) {
    /** Allows any payload. */
    public static final PayloadSchema ANY = new PayloadSchema(null, null);

    /** Returns whether there is at least one schema. */
    public boolean isDescribed() {
        return args != null || kwargs != null;
    }
}
