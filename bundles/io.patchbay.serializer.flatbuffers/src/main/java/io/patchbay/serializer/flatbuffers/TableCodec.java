package io.patchbay.serializer.flatbuffers;

import static io.patchbay.serializer.flatbuffers.TableReader.ABSENT;

import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.codec.ProtocolViolationException;
import io.patchbay.wamp.format.DecodeLimitException;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes messages as FlatBuffers tables. Tables are converted to and from CBOR lists, because
 * payloads are already CBOR and the list codec then performs all message validation.
 */
final class TableCodec implements MessageCodec {
    private final Format format;
    private final MessageCodec listCodec;
    private final ValueReader listReader;
    private final ValueWriter listWriter;
    private final TableWriter tableWriter = new TableWriter();

    /**
     * @param cbor the payload format
     * @param codecs the codec cache of the current thread
     */
    TableCodec(Format format, Format cbor, CodecCache codecs) {
        this.format = format;
        this.listCodec = codecs.of(cbor);
        this.listReader = codecs.reader(cbor);
        this.listWriter = cbor.newWriter();
    }

    @Override
    public Format format() {
        return format;
    }

    @Override
    public Message decode(byte[] bytes, int offset, int length) {
        byte[] list;
        try {
            list = toCborList(new TableReader(bytes, offset, length));
        } catch (MalformedDocumentException e) {
            throw new ProtocolViolationException(
                    "malformed " + format.name() + ": " + e.getMessage());
        }
        return listCodec.decode(list, 0, list.length);
    }

    private byte[] toCborList(TableReader reader) {
        int root = reader.dereference(reader.start());
        int type = reader.field(root, MessageSchema.TYPE);
        int message = reader.field(root, MessageSchema.MESSAGE);
        if (type == ABSENT || message == ABSENT) {
            throw new MalformedDocumentException("the root table contains no WAMP message", root);
        }
        int code = (int) reader.readUnsigned(type, 1);
        MessageSchema schema = WampSchema.of(code);
        int table = reader.dereference(message);
        listWriter.reset();
        listWriter.beginList(-1);
        listWriter.writeLong(code);
        for (String element : schema.elements()) {
            if (element.equals(WampSchema.OPTIONS)) {
                copyOptions(reader, table, schema);
            } else {
                copyElement(reader, table, schema.table(), element);
            }
        }
        return withPayload(reader, table, schema.table());
    }

    private void copyOptions(TableReader reader, int table, MessageSchema schema) {
        listWriter.beginMap(-1);
        for (int index : schema.options()) {
            TableSchema.Field option = schema.table().fields().get(index);
            int at = reader.field(table, index);
            if (at != ABSENT && option.type().isSet(reader, at)) {
                listWriter.writeKey(option.name());
                option.type().read(reader, at, listWriter);
            } else if (at == ABSENT && option.defaultValue() != null) {
                listWriter.writeKey(option.name());
                listWriter.write(option.defaultValue());
            }
        }
        listWriter.endMap();
    }

    private void copyElement(TableReader reader, int table, TableSchema schema, String name) {
        int index = schema.indexOf(name);
        TableSchema.Field element = schema.fields().get(index);
        int at = reader.field(table, index);
        if (at != ABSENT) {
            element.type().read(reader, at, listWriter);
        } else if (element.type().defaultValue() != null) {
            listWriter.write(element.type().defaultValue());
        } else {
            throw new MalformedDocumentException(name + " is missing", table);
        }
    }

    /** Ends the list and returns its bytes with the payload appended. */
    private byte[] withPayload(TableReader reader, int table, TableSchema schema) {
        int payload = field(reader, table, schema, WampSchema.PAYLOAD);
        if (payload != ABSENT) {
            listWriter.beginList(1);
            new FieldType.Bytes().read(reader, payload, listWriter);
            listWriter.endList();
        }
        ByteSlice args = reader.bytes(field(reader, table, schema, WampSchema.ARGS));
        ByteSlice kwargs = reader.bytes(field(reader, table, schema, WampSchema.KWARGS));
        if (args.isEmpty() && !kwargs.isEmpty()) {
            listWriter.beginList(0);
            listWriter.endList();
        }
        listWriter.endWithTail((args.isEmpty() ? 0 : 1) + (kwargs.isEmpty() ? 0 : 1));
        int length = listWriter.length();
        byte[] list = Arrays.copyOf(listWriter.buffer(), length + args.length() + kwargs.length());
        kwargs.copyTo(list, args.copyTo(list, length));
        return list;
    }

    private static int field(TableReader reader, int table, TableSchema schema, String name) {
        int index = schema.indexOf(name);
        return index < 0 ? ABSENT : reader.field(table, index);
    }

    @Override
    public void encode(Message message) {
        listCodec.encode(message);
        byte[] list = listCodec.toBytes();
        listReader.reset(list, 0, list.length);
        listReader.beginList();
        listReader.hasNext();
        long type = listReader.readLong();
        MessageSchema schema = WampSchema.of((int) type);
        Map<String, Object> fields = readFields(schema, list);
        if (message instanceof Message.WithPayload carrier
                && fields.containsKey(WampSchema.PPT_SCHEME)) {
            applyPassthruMode(fields, carrier.payload());
        }
        tableWriter.writeRoot(schema.root(), Map.of("type", type, "message", fields));
    }

    /** Reads the remaining list elements into a map keyed by table field name. */
    private Map<String, Object> readFields(MessageSchema schema, byte[] list) {
        var fields = new HashMap<String, Object>();
        for (String element : schema.elements()) {
            if (!listReader.hasNext()) {
                return fields;
            }
            if (element.equals(WampSchema.OPTIONS)) {
                listReader.readMap().forEach(fields::putIfAbsent);
            } else {
                fields.put(element, listReader.read());
            }
        }
        if (listReader.hasNext()) {
            fields.put(WampSchema.ARGS, nextSlice(list));
            if (listReader.hasNext()) {
                fields.put(WampSchema.KWARGS, nextSlice(list));
            }
        }
        return fields;
    }

    private ByteSlice nextSlice(byte[] list) {
        int start = listReader.position();
        listReader.skip();
        return new ByteSlice(list, start, listReader.position() - start);
    }

    /** Moves a single binary argument to the dedicated field for payload passthru mode. */
    private static void applyPassthruMode(Map<String, Object> fields, Payload payload) {
        List<Object> args;
        try {
            args = payload.args();
        } catch (DecodeLimitException e) {
            return; // the arguments are sent in their encoded form
        }
        if (args.size() == 1 && args.getFirst() instanceof byte[] bytes) {
            fields.remove(WampSchema.ARGS);
            fields.put(WampSchema.PAYLOAD, new ByteSlice(bytes, 0, bytes.length));
        }
    }

    @Override
    public byte[] head() {
        return tableWriter.buffer();
    }

    @Override
    public int headLength() {
        return tableWriter.length();
    }

    @Override
    public Payload tail() {
        return Payload.EMPTY;
    }
}
