package io.patchbay.serializer.flatbuffers;

import static io.patchbay.serializer.flatbuffers.TableReader.ABSENT;

import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.codec.Codecs;
import io.patchbay.wamp.codec.DecodeLimitException;
import io.patchbay.wamp.codec.Format;
import io.patchbay.wamp.codec.MalformedDocument;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.codec.ProtocolViolation;
import io.patchbay.wamp.codec.ValueReader;
import io.patchbay.wamp.codec.ValueWriter;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Messages as tables. They are translated to and from lists of CBOR, which is what payloads are in
 * already: what makes a message a good one is known in one place only.
 */
final class TableCodec implements MessageCodec {
    private final Format format;
    private final MessageCodec lists;
    private final ValueReader listReader;
    private final ValueWriter listWriter;
    private final TableWriter tables = new TableWriter();

    /**
     * @param cbor what payloads are in
     * @param codecs those of the thread
     */
    TableCodec(Format format, Format cbor, Codecs codecs) {
        this.format = format;
        this.lists = codecs.of(cbor);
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
            list = list(new TableReader(bytes, offset, length));
        } catch (MalformedDocument e) {
            throw new ProtocolViolation("malformed " + format.name() + ": " + e.getMessage());
        }
        return lists.decode(list, 0, list.length);
    }

    private byte[] list(TableReader from) {
        int root = from.target(from.start());
        int type = from.field(root, MessageShape.TYPE);
        int message = from.field(root, MessageShape.MESSAGE);
        if (type == ABSENT || message == ABSENT) {
            throw new MalformedDocument("no message", root);
        }
        int code = (int) from.number(type, 1);
        MessageShape shape = Schema.of(code);
        int table = from.target(message);
        listWriter.reset();
        listWriter.beginList(-1);
        listWriter.writeLong(code);
        for (String element : shape.elements()) {
            if (element.equals(Schema.OPTIONS)) {
                copyOptions(from, table, shape);
            } else {
                copyElement(from, table, shape.table(), element);
            }
        }
        return withPayload(from, table, shape.table());
    }

    private void copyOptions(TableReader from, int table, MessageShape shape) {
        listWriter.beginMap(-1);
        for (int number : shape.options()) {
            Shape.Field option = shape.table().fields().get(number);
            int at = from.field(table, number);
            if (at != ABSENT && option.type().isSaid(from, at)) {
                listWriter.writeKey(option.name());
                option.type().read(from, at, listWriter);
            } else if (at == ABSENT && option.otherwise() != null) {
                listWriter.writeKey(option.name());
                listWriter.write(option.otherwise());
            }
        }
        listWriter.endMap();
    }

    private void copyElement(TableReader from, int table, Shape shape, String name) {
        int number = shape.number(name);
        Shape.Field element = shape.fields().get(number);
        int at = from.field(table, number);
        if (at != ABSENT) {
            element.type().read(from, at, listWriter);
        } else if (element.type().zero() != null) {
            listWriter.write(element.type().zero());
        } else {
            throw new MalformedDocument(name + " is missing", table);
        }
    }

    /** Ends the list, and returns it with the payload behind. */
    private byte[] withPayload(TableReader from, int table, Shape shape) {
        int payload = field(from, table, shape, Schema.PAYLOAD);
        if (payload != ABSENT) {
            listWriter.beginList(1);
            new FieldType.Bytes().read(from, payload, listWriter);
            listWriter.endList();
        }
        Slice args = from.bytes(field(from, table, shape, Schema.ARGS));
        Slice kwargs = from.bytes(field(from, table, shape, Schema.KWARGS));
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

    private static int field(TableReader from, int table, Shape shape, String name) {
        int number = shape.number(name);
        return number < 0 ? ABSENT : from.field(table, number);
    }

    @Override
    public void encode(Message message) {
        lists.encode(message);
        byte[] list = lists.toBytes();
        listReader.reset(list, 0, list.length);
        listReader.beginList();
        listReader.hasNext();
        long type = listReader.readLong();
        MessageShape shape = Schema.of((int) type);
        Map<String, Object> fields = fields(shape, list);
        if (message instanceof Message.Carrier carrier && fields.containsKey(Schema.PPT_SCHEME)) {
            passThrough(fields, carrier.payload());
        }
        tables.root(shape.root(), Map.of("type", type, "message", fields));
    }

    /** The rest of a list, by the names that it has in the table. */
    private Map<String, Object> fields(MessageShape shape, byte[] list) {
        var fields = new HashMap<String, Object>();
        for (String element : shape.elements()) {
            if (!listReader.hasNext()) {
                return fields;
            }
            if (element.equals(Schema.OPTIONS)) {
                listReader.readMap().forEach(fields::putIfAbsent);
            } else {
                fields.put(element, listReader.read());
            }
        }
        if (listReader.hasNext()) {
            fields.put(Schema.ARGS, next(list));
            if (listReader.hasNext()) {
                fields.put(Schema.KWARGS, next(list));
            }
        }
        return fields;
    }

    private Slice next(byte[] list) {
        int start = listReader.position();
        listReader.skip();
        return new Slice(list, start, listReader.position() - start);
    }

    /** In payload passthru mode, the only argument has a place of its own. */
    private static void passThrough(Map<String, Object> fields, Payload payload) {
        List<Object> args;
        try {
            args = payload.args();
        } catch (DecodeLimitException e) {
            return; // the arguments are sent in their encoded form
        }
        if (args.size() == 1 && args.getFirst() instanceof byte[] bytes) {
            fields.remove(Schema.ARGS);
            fields.put(Schema.PAYLOAD, new Slice(bytes, 0, bytes.length));
        }
    }

    @Override
    public byte[] head() {
        return tables.buffer();
    }

    @Override
    public int headLength() {
        return tables.length();
    }

    @Override
    public Payload tail() {
        return Payload.EMPTY;
    }
}
