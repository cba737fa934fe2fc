package io.patchbay.bridge.protobuf;

import static io.patchbay.bridge.schema.ScalarMapping.require;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.bridge.schema.DataLimits;
import io.patchbay.bridge.schema.ScalarMapping;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts WAMP values to messages.
 *
 * @param types the types that an {@code Any} may contain, by full name
 */
record MessageWriter(Map<String, Descriptor> types) {
    private static final Pattern DURATION = Pattern.compile("(-?[0-9]{1,12}(\\.[0-9]{1,9})?)s");

    // The field numbers of google.protobuf.Value
    private static final int NULL_KIND = 1;
    private static final int NUMBER_KIND = 2;
    private static final int STRING_KIND = 3;
    private static final int BOOL_KIND = 4;
    private static final int STRUCT_KIND = 5;
    private static final int LIST_KIND = 6;

    Message toMessage(Descriptor type, @Nullable Object value, int depth)
            throws InvalidDataException {
        Message.Builder message = DynamicMessage.newBuilder(type);
        WellKnownType kind = WellKnownType.of(type);
        switch (kind) {
            case NONE -> setFields(message, require(Map.class, value), DataLimits.enter(depth));
            case ANY -> setAny(message, require(Map.class, value), DataLimits.enter(depth));
            case TIMESTAMP, DURATION -> setTime(message, kind, require(String.class, value));
            case FIELD_MASK, WRAPPER -> set(message, 1, value, depth);
            case VALUE -> set(message, kindOf(value), value, depth);
        }
        return message.buildPartial();
    }

    private static int kindOf(@Nullable Object value) throws InvalidDataException {
        return switch (value) {
            case null -> NULL_KIND;
            case Double number -> NUMBER_KIND;
            // Up to 17 digits are the usual way to print a double.
            case BigDecimal number when number.precision() <= 17 -> NUMBER_KIND;
            case Number number -> {
                BigDecimal exact = new BigDecimal(number.toString());
                if (new BigDecimal(number.doubleValue()).compareTo(exact) != 0) {
                    throw new InvalidDataException("the number does not fit a double");
                }
                yield NUMBER_KIND;
            }
            case Boolean flag -> BOOL_KIND;
            case Map<?, ?> map -> STRUCT_KIND;
            case List<?> list -> LIST_KIND;
            default -> STRING_KIND;
        };
    }

    private void setTime(Message.Builder message, WellKnownType kind, String text)
            throws InvalidDataException {
        long seconds;
        int nanos;
        if (kind == WellKnownType.TIMESTAMP) {
            try {
                Instant instant = Instant.parse(text);
                seconds = instant.getEpochSecond();
                nanos = instant.getNano();
            } catch (DateTimeException e) {
                throw new InvalidDataException("expected a timestamp such as 2024-01-31T12:00:00Z");
            }
        } else {
            Matcher duration = DURATION.matcher(text);
            if (!duration.matches()) {
                throw new InvalidDataException("expected a duration such as 1.5s");
            }
            var total = new BigDecimal(duration.group(1));
            seconds = total.longValue();
            nanos = total.remainder(BigDecimal.ONE).movePointRight(9).intValue();
        }
        kind.checkRange(seconds, nanos);
        set(message, 1, seconds, 0);
        set(message, 2, nanos, 0);
    }

    private void setAny(Message.Builder any, Map<?, ?> value, int depth)
            throws InvalidDataException {
        var fields = new LinkedHashMap<Object, Object>(value);
        if (!(fields.remove(WellKnownType.TYPE_KEY) instanceof String url)) {
            throw new InvalidDataException("expected a type URL").within(WellKnownType.TYPE_KEY);
        }
        Descriptor type = types.get(WellKnownType.typeName(url));
        Object content;
        if (fields.keySet().equals(Set.of(WellKnownType.BYTES_KEY))) {
            content = fields.get(WellKnownType.BYTES_KEY);
        } else if (type == null) {
            throw new InvalidDataException("the type of the Any is not in the schema");
        } else if (WellKnownType.of(type) == WellKnownType.NONE) {
            content = toMessage(type, fields, depth).toByteArray();
        } else if (fields.keySet().equals(Set.of(WellKnownType.VALUE_KEY))) {
            content = toMessage(type, fields.get(WellKnownType.VALUE_KEY), depth).toByteArray();
        } else {
            throw new InvalidDataException("expected only the fields @type and value");
        }
        set(any, 1, url, depth);
        set(any, 2, content, depth);
    }

    private void setFields(Message.Builder message, Map<?, ?> fields, int depth)
            throws InvalidDataException {
        Descriptor type = message.getDescriptorForType();
        for (Map.Entry<?, ?> entry : fields.entrySet()) {
            FieldDescriptor field = findField(type, entry.getKey().toString(), fields);
            if (entry.getValue() == null && !representsNull(field)) {
                continue;
            }
            OneofDescriptor oneOf = field.getContainingOneof();
            if (oneOf != null && message.hasOneof(oneOf)) {
                throw new InvalidDataException("several fields of " + oneOf.getName() + " are set");
            }
            try {
                set(message, field.getNumber(), entry.getValue(), depth);
            } catch (InvalidDataException e) {
                throw e.within(field.getName());
            }
        }
        for (FieldDescriptor field : type.getFields()) {
            if (field.isRequired() && !message.hasField(field)) {
                throw new InvalidDataException("the field is required").within(field.getName());
            }
        }
    }

    /** Finds a field by its name, or by its JSON name unless the value has both. */
    private static FieldDescriptor findField(Descriptor type, String name, Map<?, ?> value)
            throws InvalidDataException {
        FieldDescriptor field = type.findFieldByName(name);
        return field != null
                ? field
                : type.getFields().stream()
                        .filter(
                                it ->
                                        it.getJsonName().equals(name)
                                                && !value.containsKey(it.getName()))
                        .findFirst()
                        .orElseThrow(() -> ScalarMapping.unknownField(name, type.getFullName()));
    }

    /** Returns whether null is a value of the field, instead of meaning that it is absent. */
    private static boolean representsNull(FieldDescriptor field) {
        return !field.isRepeated()
                && switch (field.getJavaType()) {
                    case MESSAGE -> WellKnownType.of(field.getMessageType()) == WellKnownType.VALUE;
                    case ENUM -> field.getEnumType().getFullName().equals(WellKnownType.NULL_VALUE);
                    default -> false;
                };
    }

    private void set(Message.Builder message, int number, @Nullable Object value, int depth)
            throws InvalidDataException {
        FieldDescriptor field = message.getDescriptorForType().findFieldByNumber(number);
        if (field.isMapField()) {
            Map<?, ?> map = require(Map.class, value);
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                message.addRepeatedField(
                        field, toEntry(field.getMessageType(), entry, DataLimits.enter(depth)));
            }
        } else if (field.isRepeated()) {
            List<?> items = require(List.class, value);
            for (Object item : items) {
                try {
                    message.addRepeatedField(field, toValue(field, item, DataLimits.enter(depth)));
                } catch (InvalidDataException e) {
                    throw e.within(message.getRepeatedFieldCount(field));
                }
            }
        } else {
            message.setField(field, toValue(field, value, depth));
        }
    }

    private Message toEntry(Descriptor type, Map.Entry<?, ?> entry, int depth)
            throws InvalidDataException {
        String key = entry.getKey().toString();
        boolean isBoolean =
                type.findFieldByNumber(1).getType() == FieldDescriptor.Type.BOOL
                        && (key.equals("true") || key.equals("false"));
        Message.Builder message = DynamicMessage.newBuilder(type);
        set(message, 1, isBoolean ? (Object) key.equals("true") : key, depth);
        set(message, 2, entry.getValue(), depth);
        return message.buildPartial();
    }

    private Object toValue(FieldDescriptor field, @Nullable Object value, int depth)
            throws InvalidDataException {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> (int) ScalarMapping.toSigned(value, Integer.SIZE);
            case UINT32, FIXED32 -> (int) ScalarMapping.toUnsigned(value, Integer.SIZE);
            case INT64, SINT64, SFIXED64 -> ScalarMapping.toSigned(value, Long.SIZE);
            case UINT64, FIXED64 -> ScalarMapping.toUnsigned(value, Long.SIZE);
            case FLOAT -> ScalarMapping.toFloat(value);
            case DOUBLE -> ScalarMapping.toDouble(value);
            case BOOL -> require(Boolean.class, value);
            case STRING -> require(String.class, value);
            case BYTES -> ByteString.copyFrom(require(byte[].class, value));
            case ENUM -> toEnum(field.getEnumType(), value);
            case MESSAGE, GROUP -> toMessage(field.getMessageType(), value, depth);
        };
    }

    private static EnumValueDescriptor toEnum(EnumDescriptor type, @Nullable Object value)
            throws InvalidDataException {
        EnumValueDescriptor constant;
        if (value == null && type.getFullName().equals(WellKnownType.NULL_VALUE)) {
            constant = type.findValueByNumber(0);
        } else if (value instanceof Number) {
            int number = (int) ScalarMapping.toSigned(value, Integer.SIZE);
            constant =
                    type.isClosed()
                            ? type.findValueByNumber(number)
                            : type.findValueByNumberCreatingIfUnknown(number);
        } else {
            constant = type.findValueByName(require(String.class, value));
        }
        if (constant == null) {
            throw new InvalidDataException("expected a value of " + type.getFullName());
        }
        return constant;
    }
}
