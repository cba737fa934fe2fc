package io.patchbay.wamp.codec;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.WithPayload;
import io.patchbay.wamp.OpaquePayload;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeBudget.Account;
import io.patchbay.wamp.format.DecodeLimitException;
import io.patchbay.wamp.format.EncodeBudget;
import io.patchbay.wamp.format.EncodeLimitException;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.ValueKind;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;
import io.patchbay.wamp.internal.InternTable;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Encodes and decodes WAMP messages as lists of values, in any format. Only the head of a message
 * (type, IDs, options, URI) is decoded. The payload, or tail, remains encoded, and is validated to
 * consist of a well-formed args list and an optional kwargs map. Not thread-safe, because the
 * reader, writer and intern tables are reused; obtain instances from a {@link CodecCache}.
 */
public final class MessageCodec {
    /** The maximum encoded size of the options or details in a client message. */
    public static final int MAX_DICT_BYTES = 64 << 10;

    /**
     * The maximum heap size of the options or details in a client message. Unlike the payload they
     * are decoded, which can multiply their size by a hundred.
     */
    public static final int MAX_DECODED_DICT_BYTES = 256 << 10;

    /** The maximum encoded size of a client message without its payload. */
    public static final int MAX_HEAD_BYTES = 256 << 10;

    private static final int STRING_SLOTS = 256;
    private static final byte[] EMPTY = new byte[0];

    private final Format format;
    private final EncodeBudget encodeBudget = new EncodeBudget();
    private final byte[] blankDocument;
    private final byte[] emptyList;
    private final byte[] emptyMap;
    private final InternTable<Uri> uris;
    private final InternTable<String> strings =
            new InternTable<>(STRING_SLOTS, Function.identity());
    private final Function<Format, ValueReader> payloadReaders;
    private ValueReader reader;
    private ValueWriter writer;
    private byte[] data = EMPTY;
    private AttributeMode attributeMode = AttributeMode.LIMITED;
    private Payload tail = Payload.EMPTY;
    private boolean lackedMemory;

    /** The options or details of the message being decoded. */
    private Dict attributes = Dict.EMPTY;

    private @Nullable MessageCodec lenientCodec;

    /** How the options or details of a message are read. */
    private enum AttributeMode {
        LIMITED,
        TRUSTED,
        /** They have exceeded a limit, and the message is read again for its IDs. */
        SKIPPED
    }

    /**
     * @param payloadReaders supplies this thread's reader for payloads in another format
     */
    MessageCodec(
            Format format, InternTable<Uri> uris, Function<Format, ValueReader> payloadReaders) {
        this.format = format;
        this.uris = uris;
        this.reader = format.newReader();
        this.writer = format.newWriter();
        this.emptyList = encodeElement(writer, List.of());
        this.emptyMap = encodeElement(writer, Map.of());
        writer.reset();
        writer.write(List.of(""));
        this.blankDocument = Arrays.copyOf(writer.buffer(), writer.length());
        writer.reset();
        this.payloadReaders = payloadReaders;
    }

    public Format format() {
        return format;
    }

    /**
     * Decodes one message. Its payload borrows {@code bytes}.
     *
     * @throws ProtocolViolationException if the input is not exactly one well-formed WAMP message
     * @throws AttributeLimitException if its options or details are too large
     */
    public Message decode(byte[] bytes, int offset, int length) {
        return decode(bytes, offset, length, AttributeMode.LIMITED);
    }

    private Message decode(byte[] bytes, int offset, int length, AttributeMode mode) {
        attributeMode = mode;
        data = bytes;
        reader.reset(bytes, offset, length);
        try {
            if (length > MAX_HEAD_BYTES && mode == AttributeMode.LIMITED) {
                checkHeadSize(offset);
                reader.reset(bytes, offset, length);
            }
            expect(ValueKind.LIST, "a message");
            reader.beginList();
            return message(integer("the message type"));
        } catch (DecodeLimitException e) {
            throw new AttributeLimitException(decode(bytes, offset, length, AttributeMode.SKIPPED));
        } catch (MalformedDocumentException e) {
            return decodeLeniently(bytes, offset, length, e);
        } finally {
            data = EMPTY;
            attributes = Dict.EMPTY;
            releaseInput(bytes.length, length);
        }
    }

    /** Measures the head without decoding it, because a string takes several times its bytes. */
    private void checkHeadSize(int start) {
        expect(ValueKind.LIST, "a message");
        reader.beginList();
        int fields =
                switch ((int) integer("the message type")) {
                    case Message.YIELD, Message.RESULT, Message.ABORT -> 2;
                    case Message.ERROR -> 4;
                    default -> 3;
                };
        for (int i = 0; i < fields && reader.hasNext(); i++) {
            reader.skip();
        }
        if (reader.position() - start > MAX_HEAD_BYTES) {
            throw new ProtocolViolationException(
                    "the URI, options or details are larger than " + MAX_HEAD_BYTES + " bytes");
        }
    }

    /** Keeps the reader from retaining a large array until this thread's next message. */
    private void releaseInput(int capacity, int length) {
        if (length > EncodeBudget.ALLOWANCE_BYTES) {
            reader = format.newReader(); // its own buffers may have grown too
        } else if (capacity > EncodeBudget.ALLOWANCE_BYTES) {
            reader.reset(blankDocument, 0, blankDocument.length);
            reader.beginList();
            reader.hasNext();
            reader.readString(strings);
        }
    }

    /** Decodes a malformed message with the format's {@linkplain Format#lenientVariant variant}. */
    private Message decodeLeniently(
            byte[] bytes, int offset, int length, MalformedDocumentException failure) {
        Format variant = format.lenientVariant();
        if (variant == null) {
            throw new ProtocolViolationException(
                    "malformed " + format.name() + ": " + failure.getMessage());
        }
        if (lenientCodec == null) {
            lenientCodec = new MessageCodec(variant, uris, payloadReaders);
        }
        return lenientCodec.decode(bytes, offset, length, attributeMode);
    }

    /**
     * Decodes a message written by a router, without the limits on options and details. Options
     * that were within the limit in the client's format can exceed it after transcoding.
     */
    public Message decodeTrusted(byte[] bytes, int offset, int length) {
        return decode(bytes, offset, length, AttributeMode.TRUSTED);
    }

    private Message message(long type) {
        return switch ((int) Math.min(type, Integer.MAX_VALUE)) {
            case Message.CALL -> new Message.Call(id(), attributes(), uri(), payload());
            case Message.YIELD -> new Message.Yield(id(), attributes(), payload());
            case Message.PUBLISH -> new Message.Publish(id(), attributes(), uri(), payload());
            case Message.HELLO -> expectEnd(new Message.Hello(realm(), dict()));
            case Message.WELCOME -> expectEnd(new Message.Welcome(id(), dict()));
            case Message.ABORT -> new Message.Abort(attributes(), uri(), payload());
            case Message.CHALLENGE -> expectEnd(new Message.Challenge(string(), dict()));
            case Message.AUTHENTICATE -> expectEnd(new Message.Authenticate(string(), extra()));
            case Message.GOODBYE -> expectEnd(new Message.Goodbye(dict(), uri()));
            case Message.ERROR -> error();
            case Message.PUBLISHED -> expectEnd(new Message.Published(id(), id()));
            case Message.SUBSCRIBE -> expectEnd(new Message.Subscribe(id(), dict(), uri()));
            case Message.SUBSCRIBED -> expectEnd(new Message.Subscribed(id(), id()));
            case Message.UNSUBSCRIBE -> expectEnd(new Message.Unsubscribe(id(), id()));
            case Message.UNSUBSCRIBED ->
                    new Message.Unsubscribed(idOrZero(), optionalTrailingDict());
            case Message.EVENT -> new Message.Event(id(), id(), attributes(), payload());
            case Message.EVENT_RECEIVED, Message.EVENT_RECEIVED_DRAFT ->
                    expectEnd(new Message.EventReceived(id()));
            case Message.CANCEL -> expectEnd(new Message.Cancel(id(), dict()));
            case Message.RESULT -> new Message.Result(id(), attributes(), payload());
            case Message.REGISTER -> expectEnd(new Message.Register(id(), dict(), uri()));
            case Message.REGISTERED -> expectEnd(new Message.Registered(id(), id()));
            case Message.UNREGISTER -> expectEnd(new Message.Unregister(id(), id()));
            case Message.UNREGISTERED ->
                    new Message.Unregistered(idOrZero(), optionalTrailingDict());
            case Message.INVOCATION -> new Message.Invocation(id(), id(), attributes(), payload());
            case Message.INTERRUPT -> expectEnd(new Message.Interrupt(id(), dict()));
            default -> throw new ProtocolViolationException("unknown message type " + type);
        };
    }

    private Message.Error error() {
        long requestType = integer("the request type");
        if (requestType > Message.YIELD) {
            throw new ProtocolViolationException(
                    "invalid request type " + requestType + " in ERROR");
        }
        return new Message.Error((int) requestType, id(), attributes(), uri(), payload());
    }

    private <M extends Message> M expectEnd(M message) {
        if (reader.hasNext()) {
            throw new ProtocolViolationException(
                    "too many elements in message of type " + message.type());
        }
        reader.end();
        return message;
    }

    private void expect(ValueKind kind, String description) {
        ValueKind found = reader.peek();
        if (found != kind) {
            throw new ProtocolViolationException(
                    description + " is " + found + ", expected " + kind);
        }
    }

    private void expectNext(String description) {
        if (!reader.hasNext()) {
            throw new ProtocolViolationException(description + " is missing");
        }
    }

    private long integer(String description) {
        expectNext(description);
        ValueKind kind = reader.peek();
        if (kind == ValueKind.INTEGER) {
            long value = reader.readLong();
            if (value < 0) {
                throw new ProtocolViolationException(description + " is negative: " + value);
            }
            return value;
        }
        return integerFromFloat(description, kind);
    }

    /** Some clients write integers above 2^32 as floating-point numbers. */
    private long integerFromFloat(String description, ValueKind kind) {
        if (kind == ValueKind.DECIMAL) {
            double value = reader.readDouble();
            if (value >= 0 && value <= Ids.MAX && value == Math.rint(value)) {
                return (long) value;
            }
        }
        throw new ProtocolViolationException(description + " is " + kind + ", expected an integer");
    }

    private long id() {
        long id = idOrZero();
        if (id == 0) {
            throw new ProtocolViolationException("id 0 is outside [1, 2^53]");
        }
        return id;
    }

    private long idOrZero() {
        long id = integer("an id");
        if (id > Ids.MAX) {
            throw new ProtocolViolationException("id " + id + " is outside [1, 2^53]");
        }
        return id;
    }

    private Uri uri() {
        expectNext("a URI");
        expect(ValueKind.STRING, "a URI");
        return reader.readString(uris);
    }

    /** Reads the realm of HELLO. Crossbar's clients send null to let the router choose. */
    private Uri realm() {
        expectNext("a URI");
        return skipNull(ValueKind.STRING, "a URI") ? Uri.of("") : reader.readString(uris);
    }

    private String string() {
        expectNext("a string");
        expect(ValueKind.STRING, "a string");
        return reader.readString();
    }

    private Dict dict() {
        expectNext("a dictionary");
        return dictValue();
    }

    /** Reads the extra of AUTHENTICATE, which is null if a Go client's handler returns no map. */
    private Dict extra() {
        String field = "AUTHENTICATE.Extra";
        expectNext(field);
        return skipNull(ValueKind.MAP, field) ? Dict.EMPTY : dictValue();
    }

    /** Reads the options or details of a message that can have a payload. */
    private Dict attributes() {
        Dict dict = dict();
        if (!dict.isEmpty()) {
            attributes = dict;
        }
        return dict;
    }

    /** Reads an optional dictionary that must be the last element of the message. */
    private Dict optionalTrailingDict() {
        boolean isPresent = reader.hasNext();
        Dict dict = isPresent ? dictValue() : Dict.EMPTY;
        if (isPresent && reader.hasNext()) {
            throw new ProtocolViolationException(
                    "the message has unexpected elements after Details");
        }
        reader.end();
        return dict;
    }

    private Dict dictValue() {
        expect(ValueKind.MAP, "options or details");
        reader.beginMap();
        if (!reader.hasNext()) {
            return Dict.EMPTY;
        }
        if (attributeMode == AttributeMode.SKIPPED) {
            return skipEntries();
        }
        boolean isLimited = attributeMode == AttributeMode.LIMITED;
        var budget = new DecodeBudget(isLimited ? MAX_DECODED_DICT_BYTES : Long.MAX_VALUE);
        int start = reader.position();
        var entries = new LinkedHashMap<String, Object>();
        budget.chargeValue(entries);
        do {
            String key = reader.readKey(strings);
            budget.chargeEntry(key);
            entries.put(key, reader.read(budget));
            if (isLimited && reader.position() - start > MAX_DICT_BYTES) {
                throw DecodeLimitException.tooLarge(MAX_DICT_BYTES);
            }
        } while (reader.hasNext());
        return Dict.of(entries);
    }

    /** Keeps only the attributes of {@link AttributeLimitException#refused}. */
    private Dict skipEntries() {
        Dict kept = Dict.EMPTY;
        do {
            String key = reader.readKey(strings);
            if ((key.equals("acknowledge") || key.equals("progress"))
                    && reader.peek() == ValueKind.BOOLEAN) {
                kept = kept.with(key, reader.readBoolean());
            } else {
                reader.skip();
            }
        } while (reader.hasNext());
        return kept;
    }

    private Payload payload() {
        if (attributeMode == AttributeMode.SKIPPED) {
            return Payload.EMPTY;
        }
        if (!reader.hasNext()) {
            reader.end();
            return Payload.EMPTY;
        }
        int start = reader.position();
        if (OpaquePayload.isAnnounced(attributes) && reader.peek() == ValueKind.BINARY) {
            return opaquePayload();
        }
        boolean hasNullArgs = skipNull(ValueKind.LIST, "Arguments");
        if (!hasNullArgs) {
            reader.skip();
        }
        int argsEnd = reader.position();
        if (!reader.hasNext()) {
            Payload payload = endPayload(start, 1);
            return hasNullArgs ? replace(payload, 0, argsEnd - start, emptyList) : payload;
        }
        int kwargsStart = reader.position();
        boolean hasNullKwargs = skipNull(ValueKind.MAP, "ArgumentsKw");
        if (!hasNullKwargs) {
            reader.skipDict();
        }
        int kwargsEnd = reader.position();
        if (reader.hasNext()) {
            throw new ProtocolViolationException(
                    "the message has unexpected elements after ArgumentsKw");
        }
        Payload payload = endPayload(start, 2);
        if (hasNullKwargs) {
            payload = replace(payload, kwargsStart - start, kwargsEnd - start, emptyMap);
        }
        return hasNullArgs ? replace(payload, 0, argsEnd - start, emptyList) : payload;
    }

    /** Reads the binary value that replaces the arguments, and wraps it in a list. */
    private Payload opaquePayload() {
        ValueWriter list = format.newWriter();
        list.reset();
        list.beginList(1);
        int listStart = list.length();
        list.beginList(1);
        reader.copyBinary(list);
        list.endList();
        int end = reader.position();
        if (reader.hasNext()) {
            throw new ProtocolViolationException(
                    "the message has unexpected elements after its binary payload");
        }
        reader.end();
        int listLength = list.length() - listStart;
        int closingLength = reader.tailEnd() - end;
        byte[] bytes = Arrays.copyOfRange(list.buffer(), listStart, list.length() + closingLength);
        System.arraycopy(data, end, bytes, listLength, closingLength);
        return Payload.encoded(format, bytes, 0, bytes.length, 1);
    }

    private Payload endPayload(int start, int count) {
        reader.end();
        return Payload.encoded(format, data, start, reader.tailEnd() - start, count);
    }

    /**
     * Skips the next value if it is null, which some clients send for an empty list or dictionary.
     *
     * @return false if the value has the expected kind and is still unread
     * @throws ProtocolViolationException if the value has any other kind
     */
    private boolean skipNull(ValueKind expected, String fieldName) {
        if (reader.peek() == ValueKind.NULL) {
            reader.readNull();
            return true;
        }
        expect(expected, fieldName);
        return false;
    }

    /** Returns a copy of an encoded payload with the byte range {@code [from, to)} replaced. */
    private Payload replace(Payload payload, int from, int to, byte[] replacement) {
        byte[] bytes =
                ByteBuffer.allocate(payload.length() - (to - from) + replacement.length)
                        .put(payload.bytes(), payload.offset(), from)
                        .put(replacement)
                        .put(payload.bytes(), payload.offset() + to, payload.length() - to)
                        .array();
        return Payload.encoded(format, bytes, 0, bytes.length, payload.count());
    }

    /** Encodes a value as a list element, without the document header that some formats have. */
    private static byte[] encodeElement(ValueWriter writer, Object value) {
        writer.reset();
        writer.beginList(1);
        int start = writer.length();
        writer.write(value);
        return Arrays.copyOfRange(writer.buffer(), start, writer.length());
    }

    /**
     * Encodes a message. The result consists of the first {@link #headLength} bytes of {@link
     * #head} followed by the bytes of {@link #tail}, and is valid until the next call or {@link
     * #release}.
     */
    public void encode(Message message) {
        encode(message, EncodeBudget.UNLIMITED);
    }

    /**
     * Like {@link #encode(Message)}, and charges large buffers to the account until {@link
     * #release}.
     *
     * @throws EncodeLimitException if the account refuses them
     */
    @SuppressWarnings("ReferenceEquality") // Formats are compared by identity.
    public void encode(Message message, Account account) {
        encodeBudget.reset(account);
        writer.reset();
        Payload payload =
                message instanceof WithPayload carrier ? carrier.payload() : Payload.EMPTY;
        writer.beginList(headSize(message) + payload.count());
        writer.writeLong(message.type());
        writeHead(message);
        boolean mayBeOpaque =
                payload.count() == 1 && OpaquePayload.isAnnounced(message.attributes());
        if (!mayBeOpaque && (payload.format() == format || payload.count() == 0)) {
            writer.endWithTail(payload.count());
            tail = payload;
            return;
        }
        encodeBudget.bind();
        try {
            writePayload(payload, mayBeOpaque ? OpaquePayload.content(payload) : null);
        } finally {
            encodeBudget.unbind();
        }
    }

    @SuppressWarnings("ReferenceEquality") // Formats are compared by identity.
    private void writePayload(Payload payload, byte @Nullable [] opaque) {
        if (opaque != null) {
            writer.writeBinary(opaque);
            writer.endList();
            tail = Payload.EMPTY;
        } else if (payload.format() == format) {
            writer.endWithTail(payload.count());
            tail = payload;
        } else {
            payload.writeTo(writer, payloadReader(payload));
            writer.endList();
            tail = Payload.EMPTY;
        }
    }

    private @Nullable ValueReader payloadReader(Payload payload) {
        Format payloadFormat = payload.format();
        return payloadFormat == null ? null : payloadReaders.apply(payloadFormat);
    }

    /** Returns the reused buffer that holds the head of the most recently encoded message. */
    public byte[] head() {
        return writer.buffer();
    }

    /** Returns the number of valid bytes in {@link #head}. */
    public int headLength() {
        return writer.length();
    }

    /**
     * Returns the payload that follows the head. It is empty unless the payload is forwarded
     * without re-encoding.
     */
    public Payload tail() {
        return tail;
    }

    /**
     * Encodes a message like {@link #encode} and returns whether it fits in {@code maxBytes} and in
     * the encoder's memory limit. If not, the result must not be used. The caller must call {@link
     * #release} in any case.
     *
     * @param account is charged for large buffers until then
     */
    public boolean tryEncode(Message message, int maxBytes, Account account) {
        lackedMemory = false;
        try {
            encode(message, account);
        } catch (EncodeLimitException e) {
            lackedMemory = encodeBudget.isRefused();
            return false;
        }
        return (long) headLength() + tail().length() <= maxBytes;
    }

    /** Returns whether the last {@link #tryEncode} failed because its account had no room. */
    public boolean lackedMemory() {
        return lackedMemory;
    }

    /** Discards the most recently encoded message, and frees its buffers if they are large. */
    public void release() {
        tail = Payload.EMPTY;
        encodeBudget.reset(EncodeBudget.UNLIMITED);
        if (writer.buffer().length > EncodeBudget.ALLOWANCE_BYTES) {
            writer = format.newWriter();
        }
    }

    /**
     * Returns a copy of the most recently encoded message, including its tail.
     *
     * @throws EncodeLimitException if the account of {@link #tryEncode} has no room for it
     */
    public byte[] toBytes() {
        Payload tail = tail();
        encodeBudget.charge((long) headLength() + tail.length());
        byte[] bytes = Arrays.copyOf(head(), headLength() + tail.length());
        System.arraycopy(tail.bytes(), tail.offset(), bytes, headLength(), tail.length());
        return bytes;
    }

    private static int headSize(Message message) {
        return switch (message) {
            case Message.Error m -> 5;
            case Message.Event m -> 4;
            case Message.Invocation m -> 4;
            case Message.Call m -> 4;
            case Message.Publish m -> 4;
            case Message.Subscribe m -> 4;
            case Message.Register m -> 4;
            case Message.EventReceived m -> 2;
            case Message.Unsubscribed m -> m.details().isEmpty() ? 2 : 3;
            case Message.Unregistered m -> m.details().isEmpty() ? 2 : 3;
            default -> 3;
        };
    }

    private void writeHead(Message message) {
        switch (message) {
            case Message.Result m -> head(m.request(), m.details());
            case Message.Invocation m -> head(m.request(), m.registration(), m.details());
            case Message.Event m -> head(m.subscription(), m.publication(), m.details());
            case Message.Error m -> {
                writer.writeLong(m.requestType());
                head(m.request(), m.details(), m.error());
            }
            case Message.Published m -> head(m.request(), m.publication());
            case Message.Subscribed m -> head(m.request(), m.subscription());
            case Message.Unsubscribed m -> writeRevocable(m.request(), m.details());
            case Message.Registered m -> head(m.request(), m.registration());
            case Message.Unregistered m -> writeRevocable(m.request(), m.details());
            case Message.Interrupt m -> head(m.request(), m.options());
            case Message.Welcome m -> head(m.session(), m.details());
            case Message.Challenge m -> head(m.method(), m.extra());
            case Message.Abort m -> head(m.details(), m.reason());
            case Message.Goodbye m -> head(m.details(), m.reason());
            case Message.Hello m -> {
                writer.writeString(m.realm().toString());
                dict(m.details());
            }
            case Message.Authenticate m -> head(m.signature(), m.extra());
            case Message.Publish m -> head(m.request(), m.options(), m.topic());
            case Message.Subscribe m -> head(m.request(), m.options(), m.topic());
            case Message.Unsubscribe m -> head(m.request(), m.subscription());
            case Message.EventReceived m -> writer.writeLong(m.publication());
            case Message.Call m -> head(m.request(), m.options(), m.procedure());
            case Message.Cancel m -> head(m.request(), m.options());
            case Message.Register m -> head(m.request(), m.options(), m.procedure());
            case Message.Unregister m -> head(m.request(), m.registration());
            case Message.Yield m -> head(m.request(), m.options());
        }
    }

    private void head(long first, long second) {
        writer.writeLong(first);
        writer.writeLong(second);
    }

    private void head(long first, long second, Dict details) {
        head(first, second);
        dict(details);
    }

    private void head(long request, Dict dict) {
        writer.writeLong(request);
        dict(dict);
    }

    private void head(long request, Dict dict, Uri uri) {
        head(request, dict);
        writer.writeString(uri.toString());
    }

    private void head(String text, Dict dict) {
        writer.writeString(text);
        dict(dict);
    }

    private void head(Dict details, Uri reason) {
        dict(details);
        writer.writeString(reason.toString());
    }

    private void writeRevocable(long request, Dict details) {
        writer.writeLong(request);
        if (!details.isEmpty()) {
            dict(details);
        }
    }

    private void dict(Dict dict) {
        if (dict.isEmpty()) {
            writer.beginMap(0);
            writer.endMap();
        } else {
            writer.write(dict.asMap());
        }
    }
}
