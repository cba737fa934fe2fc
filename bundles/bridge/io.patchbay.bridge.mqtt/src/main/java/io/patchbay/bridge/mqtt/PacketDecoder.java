package io.patchbay.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.RecordHeader;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;

/**
 * Decodes the packets that Paho 1.2.5 gets wrong. Its reader thread dies on valid input that any
 * publisher can send: characters from U+FDD0 upwards in MQTT 3.1.1, and control characters or 32
 * KiB of correlation data in MQTT 5. The broker would redeliver such a message forever.
 */
final class PacketDecoder {
    /** The longest variable header of a PUBLISH packet without its properties. */
    static final int MAX_TOPIC_AND_ID_BYTES = 2 + MqttStringValidator.MAX_BYTES + 2;

    /** Limits the heap that a packet of many tiny user properties occupies once decoded. */
    static final int MAX_USER_PROPERTIES = 4096;

    private static final int MESSAGE_EXPIRY = 0x02;
    private static final int CONTENT_TYPE = 0x03;
    private static final int RESPONSE_TOPIC = 0x08;
    private static final int CORRELATION_DATA = 0x09;
    private static final int RECEIVE_MAXIMUM = 0x21;
    private static final int USER_PROPERTY = 0x26;
    private static final byte[] EMPTY = {};

    private final ByteBuffer body;
    private @Nullable String defect;

    private PacketDecoder(byte[] body) {
        this.body = ByteBuffer.wrap(body);
    }

    /**
     * Decodes a PUBLISH packet. Reports a defect in what the producer supplied.
     *
     * @param flags the first byte of the packet
     * @param body the bytes after the fixed header; for an oversized packet only the first ones
     * @param oversize the reason to discard the properties and payload, or {@code null}
     */
    static InboundMessage decodePublish(
            int flags, byte[] body, boolean isMqtt5, @Nullable String oversize) {
        return new PacketDecoder(body).publish(flags, isMqtt5, oversize);
    }

    private InboundMessage publish(int flags, boolean isMqtt5, @Nullable String oversize) {
        int qos = (flags >> 1) & 3;
        boolean retain = (flags & 1) != 0;
        String topic = string("topic");
        int id = qos == 0 ? 0 : Short.toUnsignedInt(body.getShort());
        PublishProperties properties = PublishProperties.NONE;
        if (oversize != null) {
            return new InboundMessage(
                    topic, id, qos, retain, properties, EMPTY, body.position(), oversize);
        }
        if (isMqtt5) {
            int start = body.position();
            try {
                properties = properties();
            } catch (BufferUnderflowException | IllegalArgumentException e) {
                defect = "the MQTT properties are malformed or too many; they precede the payload";
                body.clear().position(start);
            }
        }
        byte[] payload = Arrays.copyOfRange(body.array(), body.position(), body.capacity());
        return new InboundMessage(
                topic, id, qos, retain, properties, payload, body.capacity(), defect);
    }

    private PublishProperties properties() {
        int length = variableInt();
        body.limit(body.position() + length);
        var userProperties = new ArrayList<RecordHeader>();
        String contentType = null;
        Long expiry = null;
        String responseTopic = null;
        byte[] correlationData = null;
        while (body.hasRemaining()) {
            int id = body.get();
            switch (id) {
                case MESSAGE_EXPIRY -> expiry = Integer.toUnsignedLong(body.getInt());
                case CONTENT_TYPE -> contentType = string("content type");
                case RESPONSE_TOPIC -> responseTopic = string("response topic");
                case CORRELATION_DATA -> correlationData = binary();
                case USER_PROPERTY ->
                        userProperties.add(
                                new RecordHeader(string("user property name"), binary()));
                default -> skipProperty(id);
            }
            if (userProperties.size() > MAX_USER_PROPERTIES) {
                throw new IllegalArgumentException("too many user properties");
            }
        }
        return new PublishProperties(
                userProperties, contentType, expiry, responseTopic, correlationData);
    }

    /**
     * Lowers the Receive Maximum in the body of an MQTT 5 CONNACK to 32,767. Paho reads a higher
     * one as negative and then refuses to publish.
     */
    static void clampReceiveMaximum(byte[] connack) {
        var decoder = new PacketDecoder(connack);
        ByteBuffer body = decoder.body;
        try {
            body.getShort(); // flags and reason code
            decoder.variableInt();
            int id;
            while ((id = body.get()) != RECEIVE_MAXIMUM) {
                decoder.skipProperty(id);
            }
            if (body.getShort() < 0) {
                body.putShort(body.position() - Short.BYTES, Short.MAX_VALUE);
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            // The property is absent, or the packet is malformed, which Paho reports.
        }
    }

    /** Skips the value of a property by its type (MQTT 5, table 2-4). */
    private void skipProperty(int id) {
        switch (id) {
            case 0x01, 0x17, 0x19, 0x24, 0x25, 0x28, 0x29, 0x2A -> body.get();
            case 0x13, 0x21, 0x22, 0x23 -> body.getShort();
            case 0x02, 0x11, 0x18, 0x27 -> body.getInt();
            case 0x0B -> variableInt();
            case 0x03, 0x08, 0x09, 0x12, 0x15, 0x16, 0x1A, 0x1C, 0x1F -> binary();
            case USER_PROPERTY -> {
                binary();
                binary();
            }
            default -> throw new IllegalArgumentException("unknown property " + id);
        }
    }

    private int variableInt() {
        int value = 0;
        for (int shift = 0; shift < 28; shift += 7) {
            int next = body.get();
            value |= (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("the variable byte integer is too long");
    }

    private byte[] binary() {
        var bytes = new byte[Short.toUnsignedInt(body.getShort())];
        body.get(bytes);
        return bytes;
    }

    private String string(String fieldName) {
        byte[] bytes = binary();
        String text = new RecordHeader(fieldName, bytes).text();
        if (text == null) {
            defect = "the " + fieldName + " is not valid UTF-8";
            return new String(bytes, UTF_8);
        }
        return text;
    }
}
