package io.patchbay.bridge.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.bridge.schema.DataLimits;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decodes one message to a WAMP value.
 *
 * @param types the types that an {@code Any} may contain, by full name
 */
record MessageReader(Map<String, Descriptor> types, ScalarMapping scalars, DecodeBudget budget) {
    /** The estimated heap size of a field, and of an empty message, in a {@link DynamicMessage}. */
    private static final int FIELD_BYTES = 48;

    private static final int MESSAGE_BYTES = 200;

    @Nullable Object decode(Descriptor type, ByteString data, int depth)
            throws IOException, InvalidDataException {
        charge(type, data.newCodedInput(), 0);
        return fromMessage(DynamicMessage.parseFrom(type, data), depth);
    }

    /**
     * Charges the budget for what parsing will allocate. The parser has no such limit, and two
     * bytes of input can become a message object.
     *
     * @param type the message type, or {@code null} for an unknown group
     */
    private void charge(@Nullable Descriptor type, CodedInputStream in, int depth)
            throws IOException, InvalidDataException {
        budget.charge(MESSAGE_BYTES + (type == null ? 0 : 8L * type.toProto().getOneofDeclCount()));
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int number = WireFormat.getTagFieldNumber(tag);
            FieldDescriptor field = type == null ? null : type.findFieldByNumber(number);
            Descriptor nested =
                    field != null && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                            ? field.getMessageType()
                            : null;
            budget.charge(field == null ? MESSAGE_BYTES : FIELD_BYTES);
            switch (WireFormat.getTagWireType(tag)) {
                case WireFormat.WIRETYPE_END_GROUP -> {
                    return;
                }
                case WireFormat.WIRETYPE_START_GROUP -> charge(nested, in, DataLimits.enter(depth));
                case WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
                    int length = in.readRawVarint32();
                    int outerLimit = in.pushLimit(length);
                    if (nested != null) {
                        charge(nested, in, DataLimits.enter(depth));
                    } else if (field != null && field.getType() == FieldDescriptor.Type.STRING) {
                        // The parser would replace malformed sequences in proto2 strings.
                        budget.charge(length);
                        ScalarMapping.fromUtf8(ByteBuffer.wrap(in.readRawBytes(length)));
                    } else {
                        budget.charge(length * bytesPerInputByte(field));
                    }
                    in.skipRawBytes(in.getBytesUntilLimit());
                    in.popLimit(outerLimit);
                }
                default -> in.skipField(tag);
            }
        }
    }

    /** Each item of a packed field becomes an object of about 24 bytes. */
    private static long bytesPerInputByte(@Nullable FieldDescriptor field) {
        if (field == null || !field.isPackable()) {
            return 1;
        }
        return field.getLiteType().getWireType() == WireFormat.WIRETYPE_VARINT ? 24 : 6;
    }

    private @Nullable Object fromMessage(Message message, int depth)
            throws IOException, InvalidDataException {
        Descriptor type = message.getDescriptorForType();
        WellKnownType kind = WellKnownType.of(type);
        return switch (kind) {
            case NONE -> fromFields(message, DataLimits.enter(depth));
            case ANY -> fromAny(message, DataLimits.enter(depth));
            case TIMESTAMP, DURATION -> fromTime(kind, message);
            case FIELD_MASK, WRAPPER -> fromField(message, type.findFieldByNumber(1), depth);
            case VALUE -> {
                FieldDescriptor field =
                        message.getOneofFieldDescriptor(type.getOneofs().getFirst());
                yield field == null ? null : fromField(message, field, depth);
            }
        };
    }

    private static Object get(Message message, int number) {
        return message.getField(message.getDescriptorForType().findFieldByNumber(number));
    }

    private static String fromTime(WellKnownType kind, Message message)
            throws InvalidDataException {
        long seconds = (Long) get(message, 1);
        int nanos = (Integer) get(message, 2);
        kind.checkRange(seconds, nanos);
        if (kind == WellKnownType.TIMESTAMP) {
            return Instant.ofEpochSecond(seconds, nanos).toString();
        }
        BigDecimal total = BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(nanos, 9));
        return total.stripTrailingZeros().toPlainString() + "s";
    }

    private Object fromAny(Message any, int depth) throws IOException, InvalidDataException {
        String url = (String) get(any, 1);
        var content = (ByteString) get(any, 2);
        Descriptor type = types.get(WellKnownType.typeName(url));
        var fields = new LinkedHashMap<Object, @Nullable Object>();
        fields.put(WellKnownType.TYPE_KEY, url);
        if (type == null) {
            fields.put(WellKnownType.BYTES_KEY, content.toByteArray());
        } else if (WellKnownType.of(type) != WellKnownType.NONE) {
            fields.put(WellKnownType.VALUE_KEY, decode(type, content, depth));
        } else if (decode(type, content, depth) instanceof Map<?, ?> decoded) {
            fields.putAll(decoded);
        }
        return fields;
    }

    /** Omits the absent fields that track presence. Other fields appear with their default. */
    private Object fromFields(Message message, int depth) throws IOException, InvalidDataException {
        var fields = new LinkedHashMap<String, @Nullable Object>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!field.hasPresence() || message.hasField(field)) {
                budget.chargeEntry(field.getName());
                try {
                    fields.put(field.getName(), fromField(message, field, depth));
                } catch (InvalidDataException e) {
                    throw e.within(field.getName());
                }
            }
        }
        return fields;
    }

    private @Nullable Object fromField(Message message, FieldDescriptor field, int depth)
            throws IOException, InvalidDataException {
        if (!field.isRepeated()) {
            return fromValue(field, message.getField(field), depth);
        }
        int itemDepth = DataLimits.enter(depth);
        List<?> items = (List<?>) message.getField(field);
        budget.chargeValue(items);
        if (!field.isMapField()) {
            var list = new ArrayList<@Nullable Object>(items.size());
            for (Object item : items) {
                list.add(fromValue(field, item, itemDepth));
            }
            return list;
        }
        var map = new LinkedHashMap<String, @Nullable Object>();
        Descriptor entryType = field.getMessageType();
        for (Object item : items) {
            Object key = fromField((Message) item, entryType.findFieldByNumber(1), itemDepth);
            Object value = fromField((Message) item, entryType.findFieldByNumber(2), itemDepth);
            map.put(String.valueOf(key), value);
        }
        return map;
    }

    private @Nullable Object fromValue(FieldDescriptor field, Object raw, int depth)
            throws IOException, InvalidDataException {
        Object value =
                switch (field.getType()) {
                    case INT32, SINT32, SFIXED32 -> ((Integer) raw).longValue();
                    case UINT32, FIXED32 -> Integer.toUnsignedLong((Integer) raw);
                    case INT64, SINT64, SFIXED64 -> scalars.fromInt64((Long) raw);
                    case UINT64, FIXED64 -> scalars.fromUint64((Long) raw);
                    case FLOAT -> ScalarMapping.fromFloat((Float) raw);
                    case DOUBLE -> ScalarMapping.fromDouble((Double) raw);
                    case BOOL, STRING -> raw;
                    case BYTES -> ((ByteString) raw).toByteArray();
                    case ENUM -> fromEnum((EnumValueDescriptor) raw);
                    case MESSAGE, GROUP -> fromMessage((Message) raw, depth);
                };
        budget.chargeValue(value);
        return value;
    }

    private static @Nullable Object fromEnum(EnumValueDescriptor value) {
        if (value.getType().getFullName().equals(WellKnownType.NULL_VALUE)) {
            return null;
        }
        return value.getIndex() < 0 ? (Object) (long) value.getNumber() : value.getName();
    }
}
