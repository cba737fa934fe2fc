package io.patchbay.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.internal.wire.MqttPublish;
import org.eclipse.paho.client.mqttv3.internal.wire.MqttSubscribe;
import org.eclipse.paho.client.mqttv3.internal.wire.MqttUnsubscribe;
import org.eclipse.paho.client.mqttv3.internal.wire.MqttWireMessage;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/**
 * The MQTT 3.1.1 packets that contain strings. Paho 1.2.5 refuses to encode characters from U+FDD0
 * upwards, such as emoji and full-width forms, so these packets encode their strings themselves.
 */
final class Mqtt3Packets {
    private static final int CONNECT = 0x10;
    private static final int PROTOCOL_LEVEL = 4;

    /** Mosquitto's extension that requests Retain As Published (its option {@code try_private}). */
    private static final int BRIDGE_FLAG = 0x80;

    private static final int CLEAN_SESSION = 0x02;
    private static final int WILL = 0x04;
    private static final int WILL_QOS_SHIFT = 3;
    private static final int WILL_RETAIN = 0x20;
    private static final int USERNAME_AND_PASSWORD = 0xC0;

    private Mqtt3Packets() {}

    static byte[] connect(MqttBrokerSettings broker, MqttSessionOptions session, boolean isBridge) {
        MqttSessionOptions.Will will = session.will();
        int flags = session.expirySeconds() == 0 ? CLEAN_SESSION : 0;
        var payload = new ByteArrayOutputStream();
        writeString(payload, session.clientId());
        if (will != null) {
            flags |= WILL | will.qos() << WILL_QOS_SHIFT | (will.retain() ? WILL_RETAIN : 0);
            writeString(payload, will.topic());
            writeBinary(payload, will.payload());
        }
        if (broker.username() != null) {
            flags |= USERNAME_AND_PASSWORD;
            writeString(payload, broker.username());
            writeBinary(payload, broker.password());
        }
        var body = new ByteArrayOutputStream();
        writeString(body, "MQTT");
        body.write(isBridge ? PROTOCOL_LEVEL | BRIDGE_FLAG : PROTOCOL_LEVEL);
        body.write(flags);
        writeShort(body, broker.keepAliveSeconds());
        body.writeBytes(payload.toByteArray());
        var packet = new ByteArrayOutputStream();
        packet.write(CONNECT);
        packet.writeBytes(MqttWireMessage.encodeMBI(body.size()));
        packet.writeBytes(body.toByteArray());
        return packet.toByteArray();
    }

    static MqttPublish publish(String topic, MqttMessage message) {
        return new MqttPublish(topic, message) {
            @Override
            protected byte[] getVariableHeader() {
                var header = new ByteArrayOutputStream();
                writeString(header, topic);
                if (message.getQos() > 0) {
                    writeShort(header, getMessageId());
                }
                return header.toByteArray();
            }
        };
    }

    static MqttSubscribe subscribe(String[] filters, int qos) {
        return new MqttSubscribe(
                filters, Arrays.stream(filters).mapToInt(filter -> qos).toArray()) {
            @Override
            public byte[] getPayload() {
                var payload = new ByteArrayOutputStream();
                for (String filter : filters) {
                    writeString(payload, filter);
                    payload.write(qos);
                }
                return payload.toByteArray();
            }
        };
    }

    static MqttUnsubscribe unsubscribe(String[] filters) {
        return new MqttUnsubscribe(filters) {
            @Override
            public byte[] getPayload() {
                var payload = new ByteArrayOutputStream();
                for (String filter : filters) {
                    writeString(payload, filter);
                }
                return payload.toByteArray();
            }
        };
    }

    private static void writeString(ByteArrayOutputStream out, String text) {
        writeBinary(out, text.getBytes(UTF_8));
    }

    private static void writeBinary(ByteArrayOutputStream out, byte[] bytes) {
        writeShort(out, bytes.length);
        out.writeBytes(bytes);
    }

    private static void writeShort(ByteArrayOutputStream out, int value) {
        out.write(value >> 8);
        out.write(value);
    }
}
