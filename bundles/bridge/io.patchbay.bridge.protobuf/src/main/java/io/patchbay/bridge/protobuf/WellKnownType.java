package io.patchbay.bridge.protobuf;

import com.google.protobuf.Descriptors.Descriptor;

import io.patchbay.api.bridge.InvalidDataException;

/** The message types that have a special form, as in the JSON mapping of Protobuf. */
enum WellKnownType {
    NONE,
    ANY,
    TIMESTAMP,
    DURATION,
    FIELD_MASK,
    VALUE,

    /** The wrappers, {@code Struct} and {@code ListValue}, which stand for their only field. */
    WRAPPER;

    static final String NULL_VALUE = "google.protobuf.NullValue";
    static final String TYPE_KEY = "@type";
    static final String VALUE_KEY = "value";

    /** The key of the encoded content of an {@code Any} whose type is not in the schema. */
    static final String BYTES_KEY = "@bytes";

    private static final long MIN_TIMESTAMP_S = -62_135_596_800L;
    private static final long MAX_TIMESTAMP_S = 253_402_300_799L;
    private static final long MAX_DURATION_S = 315_576_000_000L;
    private static final int MAX_NANOS = 999_999_999;

    static WellKnownType of(Descriptor type) {
        if (!type.getFile().getPackage().equals("google.protobuf")) {
            return NONE;
        }
        return switch (type.getName()) {
            case "Any" -> ANY;
            case "Timestamp" -> TIMESTAMP;
            case "Duration" -> DURATION;
            case "FieldMask" -> FIELD_MASK;
            case "Value" -> VALUE;
            case "Struct",
                    "ListValue",
                    "BoolValue",
                    "BytesValue",
                    "StringValue",
                    "DoubleValue",
                    "FloatValue",
                    "Int32Value",
                    "Int64Value",
                    "UInt32Value",
                    "UInt64Value" ->
                    WRAPPER;
            default -> NONE;
        };
    }

    /** Returns the full name in the type URL of an {@code Any}. */
    static String typeName(String url) {
        return url.substring(url.lastIndexOf('/') + 1);
    }

    /** Checks the fields of a timestamp or duration against the ranges of its definition. */
    void checkRange(long seconds, int nanos) throws InvalidDataException {
        boolean isValid =
                this == TIMESTAMP
                        ? seconds >= MIN_TIMESTAMP_S && seconds <= MAX_TIMESTAMP_S && nanos >= 0
                        : seconds >= -MAX_DURATION_S
                                && seconds <= MAX_DURATION_S
                                && Long.signum(seconds) * Integer.signum(nanos) >= 0;
        if (!isValid || nanos > MAX_NANOS || nanos < -MAX_NANOS) {
            throw new InvalidDataException("the timestamp or duration is out of range");
        }
    }
}
