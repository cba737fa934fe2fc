package io.patchbay.bridge.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.bridge.schema.DataLimits;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.bridge.schema.SchemaFormat;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Converts the messages of one schema.
 *
 * @param type the message type to encode, and to decode unless the data is framed
 * @param types the types that an {@code Any} may contain, by full name
 * @param isFramed whether the data starts with message indexes: the path to its type in the schema,
 *     as a count followed by the indexes, all zigzag varints. A count of 0 denotes the first type
 */
record ProtobufCodec(
        Descriptor type, Map<String, Descriptor> types, ScalarMapping scalars, boolean isFramed)
        implements SchemaFormat.Codec {
    @Override
    public byte[] encode(Object value) throws InvalidDataException {
        Message message = new MessageWriter(types).toMessage(type, value, 0);
        var bytes = new ByteArrayOutputStream();
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes, 256);
            if (isFramed) {
                writeIndexes(out);
            }
            message.writeTo(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private void writeIndexes(CodedOutputStream out) throws IOException {
        var indexes = new ArrayList<Integer>();
        for (Descriptor level = type; level != null; level = level.getContainingType()) {
            indexes.addFirst(level.getIndex());
        }
        if (indexes.equals(List.of(0))) {
            indexes.clear();
        }
        out.writeSInt32NoTag(indexes.size());
        for (int index : indexes) {
            out.writeSInt32NoTag(index);
        }
    }

    @Override
    public @Nullable Object decode(byte[] data, int offset, DecodeBudget budget)
            throws InvalidDataException {
        try {
            CodedInputStream in = CodedInputStream.newInstance(data, offset, data.length - offset);
            Descriptor actual = isFramed ? readIndexes(in) : type;
            int start = offset + in.getTotalBytesRead();
            ByteString body = UnsafeByteOperations.unsafeWrap(data, start, data.length - start);
            var reader =
                    new MessageReader(types, scalars, DataLimits.budgetFor(data.length, budget));
            return reader.decode(actual, body, 0);
        } catch (IOException | RuntimeException e) {
            throw new InvalidDataException("invalid Protobuf message: " + e.getMessage());
        }
    }

    private Descriptor readIndexes(CodedInputStream in) throws IOException, InvalidDataException {
        int count = in.readSInt32();
        List<Descriptor> choices = type.getFile().getMessageTypes();
        Descriptor selected = choices.getFirst();
        for (int level = 0; level != count; level++) {
            int index = in.readSInt32();
            if (index < 0 || index >= choices.size()) {
                throw new InvalidDataException("the message indexes do not exist in the schema");
            }
            selected = choices.get(index);
            choices = selected.getNestedTypes();
        }
        return selected;
    }
}
