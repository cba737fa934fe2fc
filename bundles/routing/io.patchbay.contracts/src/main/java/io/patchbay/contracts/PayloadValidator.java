package io.patchbay.contracts;

import io.patchbay.api.intercept.InterceptedMessage;
import io.patchbay.api.schema.JsonSchema;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import java.util.Optional;

/** The compiled schemas of a payload. Thread-safe. */
record PayloadValidator(JsonSchema args, JsonSchema kwargs) {
    /** The memory for decoding and validating one payload, which also bounds the time. */
    static final long MAX_BYTES = 8 << 20;

    private static final int MAX_FIELD_LENGTH = 200;

    /**
     * The first reason why a payload is invalid.
     *
     * @param field a JSON Pointer that starts with {@code /args} or {@code /kwargs}, or an empty
     *     string for the whole payload
     * @param detail an explanation for the sender, which may quote the payload
     * @param summary an explanation for others, which does not
     */
    record Violation(String field, String detail, String summary) {
        private static Violation ofPayload(String problem) {
            return new Violation("", problem, problem);
        }

        private static Violation of(String part, JsonSchema.Violation cause) {
            if (!cause.missing().isEmpty()) {
                String field =
                        printable(part + cause.pointer() + member(cause.missing().getFirst()));
                return new Violation(field, field + " is missing", field + " is missing");
            }
            String field = printable(part + cause.pointer());
            String detail = field + ": " + cause.detail();
            // Only the messages of keywords quote values.
            String summary = field + " violates '" + cause.keyword() + "'";
            return new Violation(field, detail, cause.keyword().isEmpty() ? detail : summary);
        }

        /** The sender chooses the keys of its objects. */
        private static String printable(String pointer) {
            var text = new StringBuilder();
            pointer.codePoints()
                    .limit(MAX_FIELD_LENGTH)
                    .forEach(c -> text.appendCodePoint(Character.isISOControl(c) ? '?' : c));
            return text.toString();
        }
    }

    /**
     * @throws DecodeLimitException if the realm has no memory for the validation
     */
    Optional<Violation> validate(InterceptedMessage message) {
        // The receiver would unpack arguments that were not validated.
        if (message.isPassthru()) {
            return Optional.of(Violation.ofPayload("an opaque payload cannot be validated"));
        }
        try (DecodeBudget budget = message.session().openDecodeBudget(MAX_BYTES)) {
            DecodedPayload payload = message.payload().decode(budget);
            if (message.isContinuation() && payload.isEmpty()) {
                return Optional.empty(); // only ends a progressive call
            }
            return first("/args", args, payload.args(), budget)
                    .or(() -> first("/kwargs", kwargs, payload.kwargs(), budget));
        } catch (DecodeLimitException e) {
            if (e.isTemporary()) {
                throw e;
            }
            return Optional.of(
                    Violation.ofPayload(
                            "the payload is too large to be validated within "
                                    + MAX_BYTES
                                    + " bytes of memory"));
        }
    }

    private static String member(String key) {
        return "/" + key.replace("~", "~0").replace("/", "~1");
    }

    private static Optional<Violation> first(
            String part, JsonSchema schema, Object value, DecodeBudget budget) {
        return schema.validate(value, budget).stream()
                .findFirst()
                .map(cause -> Violation.of(part, cause));
    }
}
