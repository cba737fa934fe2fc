package io.patchbay.api.schema;

import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/** A compiled JSON Schema. Thread-safe. */
@ProviderType
public interface JsonSchema {
    /**
     * Returns up to 20 violations, or an empty list if the value is valid. The time is limited in
     * proportion to the size of the value, which is invalid if it needs more. Binary data counts as
     * the string that stands for it in WAMP's JSON format, and is invalid where the schema
     * constrains it as text, such as with a pattern. If no variant of a union matches, the
     * violations are those of the closest one.
     *
     * @param budget charged with the memory that the validation needs
     * @throws io.patchbay.wamp.format.DecodeLimitException if the budget is exceeded
     */
    List<Violation> validate(@Nullable Object value, DecodeBudget budget);

    /**
     * A reason why a value is invalid.
     *
     * @param pointer the JSON Pointer of the invalid part
     * @param keyword the keyword that the part violates, or an empty string
     * @param detail an explanation, which may quote the part
     * @param missing the sorted names of the members that violate {@code required} or {@code
     *     dependentRequired}
     */
    record Violation(String pointer, String keyword, String detail, List<String> missing) {
        /** Creates a violation of no particular keyword. */
        public Violation(String pointer, String detail) {
            this(pointer, "", detail, List.of());
        }
    }
}
