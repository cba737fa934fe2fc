package io.patchbay.itests.brokers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.testsupport.Timeouts;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * A minimal blocking MQTT 5 client that shares no code with the connector and does not validate
 * what it sends. Uses QoS 1. Reads time out after one minute. Not thread-safe.
 */
public final class MqttWireClient implements AutoCloseable {
    public static final int MESSAGE_EXPIRY = 0x02;
    public static final int CONTENT_TYPE = 0x03;
    public static final int RESPONSE_TOPIC = 0x08;
    public static final int CORRELATION_DATA = 0x09;

    private static final int USER_PROPERTY = 0x26;
    private static final int CONNECT = 0x10;
    private static final int CONNACK = 0x20;
    private static final int PUBLISH_QOS_1 = 0x32;
    private static final int PUBACK = 0x40;
    private static final int SUBSCRIBE = 0x82;
    private static final int SUBACK = 0x90;
    private static final int QOS_1_RETAIN_AS_PUBLISHED = 0x09;

    private final Socket socket;
    private final DataInputStream input;
    private final Queue<Message> received = new ArrayDeque<>();

    /**
     * An application message.
     *
     * @param properties the raw values by property identifier, without length prefixes
     */
    @SuppressWarnings("ArrayRecordComponent") // tests compare the components
    public record Message(
            String topic,
            byte[] payload,
            boolean retain,
            List<Map.Entry<String, String>> userProperties,
            Map<Integer, byte[]> properties) {
        public static Message of(String topic, String text) {
            return new Message(topic, text.getBytes(UTF_8), false, List.of(), Map.of());
        }

        public Message retained() {
            return new Message(topic, payload, true, userProperties, properties);
        }

        /** Returns a copy that asks for a reply. */
        public Message asRequest(String responseTopic, byte[] correlationData) {
            Map<Integer, byte[]> request =
                    Map.of(
                            RESPONSE_TOPIC,
                            responseTopic.getBytes(UTF_8),
                            CORRELATION_DATA,
                            correlationData);
            return new Message(topic, payload, retain, userProperties, request);
        }

        public String text() {
            return new String(payload, UTF_8);
        }

        /** Returns the size of the PUBLISH packet in bytes. */
        public int packetSize() {
            return packet(PUBLISH_QOS_1, publishBody(this)).length;
        }
    }

    /** Connects with a clean session to a port on the loopback address. */
    public MqttWireClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(Timeouts.WAIT_MILLIS);
        socket.setTcpNoDelay(true);
        input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        // Version 5, clean start, no keep-alive, no properties, and an empty client ID.
        write(CONNECT, new byte[] {0, 4, 'M', 'Q', 'T', 'T', 5, 2, 0, 0, 0, 0, 0});
        await(CONNACK);
    }

    public MqttWireClient subscribe(String filter) throws IOException {
        var body = new ByteArrayOutputStream();
        body.writeBytes(new byte[] {0, 1, 0});
        writeBinary(body, filter.getBytes(UTF_8));
        body.write(QOS_1_RETAIN_AS_PUBLISHED);
        write(SUBSCRIBE, body.toByteArray());
        await(SUBACK);
        return this;
    }

    /** Publishes a message and waits until the broker has acknowledged it. */
    public void publish(Message message) throws IOException {
        write(PUBLISH_QOS_1 | (message.retain() ? 1 : 0), publishBody(message));
        await(PUBACK);
    }

    /** Waits for the next message. */
    public Message next() throws IOException {
        while (received.isEmpty()) {
            readPacket();
        }
        return received.remove();
    }

    private static byte[] publishBody(Message message) {
        var properties = new ByteArrayOutputStream();
        message.properties()
                .forEach(
                        (id, value) -> {
                            properties.write(id);
                            if (id == MESSAGE_EXPIRY) {
                                properties.writeBytes(value);
                            } else {
                                writeBinary(properties, value);
                            }
                        });
        for (Map.Entry<String, String> property : message.userProperties()) {
            properties.write(USER_PROPERTY);
            writeBinary(properties, property.getKey().getBytes(UTF_8));
            writeBinary(properties, property.getValue().getBytes(UTF_8));
        }
        var body = new ByteArrayOutputStream();
        writeBinary(body, message.topic().getBytes(UTF_8));
        body.writeBytes(new byte[] {0, 1});
        writeLength(body, properties.size());
        body.writeBytes(properties.toByteArray());
        body.writeBytes(message.payload());
        return body.toByteArray();
    }

    private void await(int type) throws IOException {
        int next;
        do {
            next = readPacket();
        } while (next != type);
    }

    /** Reads a packet, queues it if it is a message, and returns its type. */
    private int readPacket() throws IOException {
        int first = input.readUnsignedByte();
        int length = 0;
        for (int shift = 0, next = 0x80; next >= 0x80; shift += 7) {
            next = input.readUnsignedByte();
            length |= (next & 0x7F) << shift;
        }
        var body = new byte[length];
        input.readFully(body);
        if (first >> 4 == PUBLISH_QOS_1 >> 4) {
            received.add(readMessage(first, ByteBuffer.wrap(body)));
        }
        return first & 0xF0;
    }

    private Message readMessage(int first, ByteBuffer body) throws IOException {
        String topic = readString(body);
        if ((first & 0x06) != 0) {
            write(PUBACK, new byte[] {body.get(), body.get()});
        }
        int length = 0;
        for (int shift = 0, next = -1; next < 0; shift += 7) {
            next = body.get();
            length |= (next & 0x7F) << shift;
        }
        int end = body.position() + length;
        var userProperties = new ArrayList<Map.Entry<String, String>>();
        var properties = new HashMap<Integer, byte[]>();
        while (body.position() < end) {
            int id = body.get();
            switch (id) {
                case USER_PROPERTY ->
                        userProperties.add(Map.entry(readString(body), readString(body)));
                case MESSAGE_EXPIRY -> properties.put(id, readBytes(body, Integer.BYTES));
                case CONTENT_TYPE, RESPONSE_TOPIC, CORRELATION_DATA ->
                        properties.put(id, readBinary(body));
                default -> throw new IOException("unexpected MQTT property " + id);
            }
        }
        return new Message(
                topic,
                readBytes(body, body.remaining()),
                (first & 1) != 0,
                userProperties,
                properties);
    }

    private static String readString(ByteBuffer body) {
        return new String(readBinary(body), UTF_8);
    }

    private static byte[] readBinary(ByteBuffer body) {
        return readBytes(body, Short.toUnsignedInt(body.getShort()));
    }

    private static byte[] readBytes(ByteBuffer body, int count) {
        var bytes = new byte[count];
        body.get(bytes);
        return bytes;
    }

    private void write(int first, byte[] body) throws IOException {
        socket.getOutputStream().write(packet(first, body));
    }

    private static byte[] packet(int first, byte[] body) {
        var packet = new ByteArrayOutputStream();
        packet.write(first);
        writeLength(packet, body.length);
        packet.writeBytes(body);
        return packet.toByteArray();
    }

    private static void writeLength(ByteArrayOutputStream out, int length) {
        int rest = length;
        for (; rest > 0x7F; rest >>= 7) {
            out.write(rest | 0x80);
        }
        out.write(rest);
    }

    private static void writeBinary(ByteArrayOutputStream out, byte[] bytes) {
        out.write(bytes.length >> 8);
        out.write(bytes.length);
        out.writeBytes(bytes);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
