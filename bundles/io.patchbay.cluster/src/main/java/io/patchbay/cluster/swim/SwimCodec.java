package io.patchbay.cluster.swim;

import io.scalecube.cluster.transport.api.Message;
import io.scalecube.cluster.transport.api.MessageCodec;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Encodes SWIM messages with Java serialization. Deserialization is limited to ScaleCube's classes,
 * enums and strings, and to {@link #MAX_BYTES} bytes.
 */
final class SwimCodec implements MessageCodec {
    private static final int MAX_BYTES = 1 << 20;
    private static final ObjectInputFilter ALLOWED =
            ObjectInputFilter.Config.createFilter(
                    "maxbytes="
                            + MAX_BYTES
                            + ";maxdepth=8;maxrefs=100000;maxarray=100000;"
                            + "io.scalecube.cluster.**;java.lang.Enum;java.lang.String;!*");

    private static final Map<String, Class<?>> CLASSES = new ConcurrentHashMap<>();

    /** Avoids the stack walk and class loader lock with which the JDK resolves every class. */
    private static final class CachingInputStream extends ObjectInputStream {
        CachingInputStream(InputStream stream) throws IOException {
            super(stream);
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass descriptor)
                throws IOException, ClassNotFoundException {
            Class<?> type = CLASSES.get(descriptor.getName());
            if (type == null) {
                type = super.resolveClass(descriptor);
                CLASSES.put(descriptor.getName(), type);
            }
            return type;
        }
    }

    byte[] encode(Message message) {
        var bytes = new ByteArrayOutputStream();
        try {
            serialize(message, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /**
     * @throws IOException if the data is not a valid SWIM message
     */
    Message decode(byte[] data, int offset, int length) throws IOException {
        try {
            return deserialize(new ByteArrayInputStream(data, offset, length));
        } catch (ClassNotFoundException | RuntimeException e) {
            throw new IOException("malformed SWIM message", e);
        }
    }

    @Override
    public Message deserialize(InputStream stream) throws IOException, ClassNotFoundException {
        var message = new Message();
        try (var in = new CachingInputStream(stream)) {
            in.setObjectInputFilter(ALLOWED);
            message.readExternal(in);
        }
        return message;
    }

    @Override
    public void serialize(Message message, OutputStream stream) throws IOException {
        try (var out = new ObjectOutputStream(stream)) {
            message.writeExternal(out);
        }
    }
}
