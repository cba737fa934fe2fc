package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.epoll.Epoll;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;
import io.patchbay.testsupport.HttpTransportClient;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests that the sessions of unreachable clients end on every transport. */
@Tag("extended")
class DeadPeerIT {
    private static final List<String> TRANSPORTS =
            List.of("rawsocket", "websocket", "sse", "longpoll");

    private final List<AutoCloseable> resources = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources.reversed()) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T track(T resource) {
        resources.add(resource);
        return resource;
    }

    private static void configure(RouterProcess router, String pid, String settings)
            throws IOException {
        Files.writeString(
                router.etc("io.patchbay." + pid + ".cfg"),
                "\n" + settings + "\n",
                StandardOpenOption.APPEND);
    }

    /** An idle connection is closed by TCP keep-alive, and a busy one by its retransmissions. */
    @Test
    void releasesRegistrationsOfUnreachableClientsOnly(@TempDir Path folder) throws Exception {
        assumeTrue(Epoll.isAvailable(), "needs Linux on x86-64");
        RouterProcess router = track(RouterProcess.in(folder));
        configure(router, "net", "dead.peer.timeout = 2s");
        configure(router, "transport.websocket", "ping.interval = 0");
        configure(router, "transport.sse", "reconnect.timeout = 6s");
        configure(router, "transport.longpoll", "poll.timeout = 2s\nreconnect.timeout = 6s");
        router.start();
        int http = router.port("http-public");
        int raw = router.port("rawsocket-default");
        Client observer = track(Client.overRawSocket(raw, Format.JSON));
        observer.assertSelfCall();
        Client stalled = track(Client.overRawSocket(raw, Format.JSON));
        stalled.register("stalled");
        stalled.subscribe("stalled");
        publish(observer, "stalled", "x".repeat(1 << 19));
        HttpCallee reachable = joinOverHttp(http, "sse", "reachable");

        BlackholeProxy proxy = track(new BlackholeProxy());
        int proxiedHttp = proxy.forward(http);
        int proxiedRaw = proxy.forward(raw);
        var procedures = new ArrayList<String>();
        for (String transport : TRANSPORTS) {
            for (String state : List.of("idle", "busy")) {
                String procedure = transport + "." + state;
                procedures.add(procedure);
                switch (transport) {
                    case "rawsocket" ->
                            prepare(Client.overRawSocket(proxiedRaw, Format.JSON), procedure);
                    case "websocket" ->
                            prepare(Client.overWebSocket(proxiedHttp, Format.JSON), procedure);
                    default -> joinOverHttp(proxiedHttp, transport, procedure);
                }
            }
        }
        proxy.dropPackets();
        for (String transport : TRANSPORTS) {
            publish(observer, transport + ".busy", "never acknowledged");
        }

        eventually().untilAsserted(() -> assertThat(registered(observer, procedures)).isEmpty());
        assertThat(registered(observer, List.of("stalled", "reachable"))).hasSize(2);
        publish(observer, "reachable", "still connected");
        reachable.awaitText("still connected");
    }

    private void prepare(Client client, String name) throws IOException {
        track(client).register(name);
        client.subscribe(name);
    }

    private HttpCallee joinOverHttp(int port, String transport, String name) throws IOException {
        var client = new HttpCallee(port, transport);
        resources.add(client::disconnect);
        client.request("[1,\"realm1\",{\"roles\":{\"callee\":{},\"subscriber\":{}}}]", "[2,");
        client.request("[64,1,{},\"" + name + "\"]", "[65,");
        client.request("[32,2,{},\"" + name + "\"]", "[33,");
        client.requestMessages();
        return client;
    }

    private static void publish(Client publisher, String topic, String text) throws IOException {
        publisher.request(Wamp.PUBLISH, Map.of("acknowledge", true), topic, List.of(text));
        publisher.expect(Wamp.PUBLISHED);
    }

    private static List<String> registered(Client observer, List<String> procedures)
            throws IOException {
        var found = new ArrayList<String>();
        for (String procedure : procedures) {
            observer.request(Wamp.CALL, Map.of(), "wamp.registration.lookup", List.of(procedure));
            if (((List<?>) observer.expect(Wamp.RESULT).get(3)).getFirst() != null) {
                found.add(procedure);
            }
        }
        return found;
    }

    /** A client of the SSE or the long-poll transport. */
    private static final class HttpCallee extends HttpTransportClient {
        private final boolean isSse;
        private boolean isReceiving;
        private boolean hasHead;

        HttpCallee(int port, String transport) throws IOException {
            super(
                    new InetSocketAddress(port),
                    "/wamp/" + transport,
                    transport.equals("sse") ? "wamp.2.json.sse" : "wamp.2.json");
            this.isSse = transport.equals("sse");
        }

        /** Opens the event stream or starts a poll, unless one is open. */
        void requestMessages() throws IOException {
            if (!isReceiving) {
                downstream.send(isSse ? "GET" : "POST", path + "/receive", new byte[0]);
                isReceiving = true;
            }
        }

        @Override
        public byte[] receive() throws IOException {
            requestMessages();
            if (!isSse) {
                isReceiving = false;
                var response = downstream.receive();
                assertThat(response.status()).isIn(200, 204);
                return response.body();
            }
            if (!hasHead) {
                assertThat(downstream.receiveHead().status()).isEqualTo(200);
                hasHead = true;
            }
            return downstream.receiveChunk();
        }

        void request(String message, String responsePrefix) throws IOException {
            send(message.getBytes(UTF_8));
            awaitText(responsePrefix);
        }

        void awaitText(String text) throws IOException {
            var received = new StringBuilder();
            while (received.indexOf(text) < 0) {
                received.append(new String(receive(), UTF_8));
            }
        }
    }
}
