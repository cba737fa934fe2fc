package io.patchbay.cluster.swim;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.patchbay.spi.cluster.UnknownData;
import io.scalecube.cluster.transport.api.Message;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectInput;
import java.io.ObjectOutput;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Encodes SWIM messages. A value is a tag byte followed by its content: nothing for null, modified
 * UTF-8 for a string, the ordinal of an enum constant, the length and bytes of an array, or the
 * fields that a ScaleCube type writes. No class name is sent, so a peer can create only the {@link
 * #TYPES}.
 */
final class SwimCodec {
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_DEPTH = 8;
    private static final int NULL_TAG = -1;
    private static final Class<?> MEMBERSHIP_RECORD = scaleCube("membership.MembershipRecord");

    /** The index is the tag, so only append. */
    static final List<Class<?>> TYPES =
            List.of(
                    String.class,
                    byte[].class,
                    Message.class,
                    scaleCube("Member"),
                    scaleCube("fdetector.PingData"),
                    scaleCube("fdetector.PingData$AckType"),
                    scaleCube("gossip.Gossip"),
                    scaleCube("gossip.GossipRequest"),
                    MEMBERSHIP_RECORD,
                    scaleCube("membership.MemberStatus"),
                    scaleCube("membership.SyncData"),
                    scaleCube("metadata.GetMetadataRequest"),
                    scaleCube("metadata.GetMetadataResponse"));

    private SwimCodec() {}

    /**
     * ScaleCube leaves the encoding to the transport, although most of its types are not public.
     * Its own codecs are no alternative: they instantiate the classes that a peer names.
     */
    private static Class<?> scaleCube(String name) {
        try {
            return Class.forName("io.scalecube.cluster." + name);
        } catch (ClassNotFoundException e) {
            throw new LinkageError("Unsupported ScaleCube version", e);
        }
    }

    static byte[] encode(Message message) {
        var bytes = new ByteArrayOutputStream();
        try {
            message.writeExternal(new Encoder(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /**
     * Decodes a message, or returns empty if it contains a value of an unknown type. A newer
     * release may append fields.
     *
     * @throws IOException if the data is not a valid SWIM message
     */
    static Optional<Message> decode(
            byte[] data, int offset, int length, Consumer<UnknownData> onSkipped)
            throws IOException {
        if (length > MAX_BYTES) {
            throw new IOException("SWIM message of " + length + " bytes exceeds " + MAX_BYTES);
        }
        try {
            var message = new Message();
            ByteBuf input = Unpooled.wrappedBuffer(data, offset, length);
            message.readExternal(new Decoder(input));
            if (input.isReadable()) {
                onSkipped.accept(UnknownData.FIELD);
            }
            return Optional.of(message);
        } catch (UnknownTypeException e) {
            onSkipped.accept(UnknownData.MESSAGE);
            return Optional.empty();
        } catch (ClassNotFoundException | RuntimeException e) {
            throw new IOException("malformed SWIM message", e);
        }
    }

    private static final class UnknownTypeException extends IOException {
        private static final long serialVersionUID = 1;
    }

    private static final class Encoder extends DataOutputStream implements ObjectOutput {
        Encoder(OutputStream out) {
            super(out);
        }

        @Override
        @SuppressWarnings("EnumOrdinal") // the constants cannot be named outside of ScaleCube
        public void writeObject(@Nullable Object value) throws IOException {
            if (value == null) {
                writeByte(NULL_TAG);
                return;
            }
            int tag = TYPES.indexOf(value.getClass());
            if (tag < 0) {
                throw new IOException("cannot encode " + value.getClass() + " in a SWIM message");
            }
            writeByte(tag);
            switch (value) {
                case String text -> writeUTF(text);
                case Enum<?> constant -> writeByte(constant.ordinal());
                case byte[] bytes -> {
                    writeInt(bytes.length);
                    write(bytes);
                }
                default -> ((Externalizable) value).writeExternal(this);
            }
        }
    }

    private static final class Decoder extends ByteBufInputStream implements ObjectInput {
        /** The types that are being read, innermost first. */
        private final Deque<Class<?>> enclosing = new ArrayDeque<>();

        Decoder(ByteBuf data) {
            super(data);
        }

        /**
         * Except for the incarnation of a membership record, every integer is a count for which
         * ScaleCube allocates memory before it reads the elements.
         */
        @Override
        public int readInt() throws IOException {
            int value = super.readInt();
            boolean isCount = !MEMBERSHIP_RECORD.equals(enclosing.peek());
            if (isCount && (value < 0 || value > available())) {
                throw new IOException("SWIM message is too short for " + value + " elements");
            }
            return value;
        }

        @Override
        public @Nullable Object readObject() throws IOException {
            int tag = readByte();
            if (tag == NULL_TAG) {
                return null;
            }
            if (enclosing.size() == MAX_DEPTH) {
                throw new IOException("SWIM message is nested too deeply");
            }
            if (tag >= TYPES.size()) {
                throw new UnknownTypeException();
            }
            Class<?> type = TYPES.get(tag);
            enclosing.push(type);
            try {
                return readValue(type);
            } catch (ReflectiveOperationException e) {
                throw new IOException("cannot create " + type, e);
            } finally {
                enclosing.pop();
            }
        }

        private Object readValue(Class<?> type) throws IOException, ReflectiveOperationException {
            if (type == String.class) {
                return readUTF();
            }
            if (type == byte[].class) {
                return readNBytes(readInt());
            }
            if (type.isEnum()) {
                return type.getEnumConstants()[readByte()];
            }
            Constructor<?> constructor = type.getConstructor();
            constructor.setAccessible(true);
            var value = (Externalizable) constructor.newInstance();
            value.readExternal(this);
            return value;
        }
    }
}
