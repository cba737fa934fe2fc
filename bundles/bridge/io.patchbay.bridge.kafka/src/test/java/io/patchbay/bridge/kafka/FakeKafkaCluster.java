package io.patchbay.bridge.kafka;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Brokers on one port whose responses a test chooses. Each leads a partition of one topic. */
final class FakeKafkaCluster implements AutoCloseable {
    static final String TOPIC = "topic";
    static final Uuid TOPIC_ID = new Uuid(1, 1);

    private final ServerSocket server = new ServerSocket(0, 2000, InetAddress.getLoopbackAddress());
    private final Map<ApiKeys, Function<AbstractRequest, ApiMessage>> handlers =
            new ConcurrentHashMap<>();
    private final int brokers;

    FakeKafkaCluster(int brokers) throws IOException {
        this.brokers = brokers;
        answer(
                ApiKeys.API_VERSIONS,
                request ->
                        new ApiVersionsResponseData()
                                .setApiKeys(
                                        ApiVersionsResponse.filterApis(
                                                ListenerType.BROKER, false, false)));
        answer(ApiKeys.METADATA, request -> metadata());
        Thread.ofVirtual().start(this::accept);
    }

    String endpoint() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Sets the response to a type of request. Other requests close their connection. */
    void answer(ApiKeys type, Function<AbstractRequest, ApiMessage> handler) {
        handlers.put(type, handler);
    }

    MetadataResponseData metadata() {
        var metadata = new MetadataResponseData();
        var topic = new MetadataResponseTopic().setName(TOPIC).setTopicId(TOPIC_ID);
        metadata.topics().add(topic);
        for (int id = 0; id < brokers; id++) {
            var broker = new MetadataResponseBroker().setNodeId(id).setHost("127.0.0.1");
            metadata.brokers().add(broker.setPort(server.getLocalPort()));
            topic.partitions()
                    .add(new MetadataResponsePartition().setPartitionIndex(id).setLeaderId(id));
        }
        return metadata;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Thread.ofVirtual().start(() -> serve(client));
            }
        } catch (IOException e) {
            // The test has ended.
        }
    }

    private void serve(Socket client) {
        try (client) {
            var input = new DataInputStream(client.getInputStream());
            var output = new DataOutputStream(client.getOutputStream());
            while (true) {
                var bytes = ByteBuffer.wrap(input.readNBytes(input.readInt()));
                RequestHeader header = RequestHeader.parse(bytes);
                var handler = handlers.get(header.apiKey());
                if (handler == null) {
                    return;
                }
                var body = new ByteBufferAccessor(bytes);
                var request =
                        AbstractRequest.parseRequest(header.apiKey(), header.apiVersion(), body);
                ByteBuffer response =
                        RequestUtils.serialize(
                                header.toResponseHeader().data(),
                                header.toResponseHeader().headerVersion(),
                                handler.apply(request.request),
                                header.apiVersion());
                output.writeInt(response.limit());
                output.write(response.array(), 0, response.limit());
            }
        } catch (IOException e) {
            // The client has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
