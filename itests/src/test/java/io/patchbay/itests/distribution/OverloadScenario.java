package io.patchbay.itests.distribution;

import io.patchbay.itests.distribution.Flood.Peer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.LongFunction;

/** Ways to make a router hold unlimited memory while staying within all per-session limits. */
enum OverloadScenario {
    SESSIONS(OverloadScenario::openSessions),
    BEFORE_LOGIN(
            flood ->
                    flood.repeat(
                            () ->
                                    flood.rawSocket()
                                            .write(Flood.header(131_000) + " ".repeat(130_000)))),
    PARTIAL_MESSAGES(
            flood ->
                    flood.repeat(
                            () ->
                                    flood.join()
                                            .write(
                                                    Flood.header(16_000_000)
                                                            + " ".repeat(15_000_000)))),
    PARTIAL_WEBSOCKET_MESSAGES(flood -> flood.repeat(() -> sendPartialWebSocketMessage(flood))),
    SLOW_SUBSCRIBERS(flood -> publishToSubscribers(flood, "slow", 120, 64_000)),
    LARGE_EVENTS(flood -> publishToSubscribers(flood, "large", 100, 4_000_000)),
    SLOW_CALLEES(OverloadScenario::callSlowCallees),
    UNREAD_META_RESULTS(OverloadScenario::ignoreMetaResults),
    LONG_SUBSCRIPTIONS(
            flood ->
                    send(
                            flood,
                            190_000,
                            id -> "[32," + id + ",{},\"s." + id + "x".repeat(990) + "\"]")),
    SHORT_SUBSCRIPTIONS(flood -> send(flood, 190_000, id -> "[32," + id + ",{},\"s." + id + "\"]")),
    REGISTRATIONS(flood -> send(flood, 190_000, id -> "[64," + id + ",{},\"r." + id + "\"]")),
    PENDING_CALLS(flood -> callWithoutAnswer(flood, "{}", "{\"_x\":" + manyMaps(100) + "}", "")),
    QUEUED_CALLS(
            flood -> callWithoutAnswer(flood, "{\"concurrency\":1}", "{}", "x".repeat(100_000))),
    TESTAMENTS(
            flood ->
                    send(
                            flood,
                            1,
                            id ->
                                    "[48,"
                                            + id
                                            + ",{},\"wamp.session.add_testament\",[\"t\","
                                            + manyMaps(2000)
                                            + ",{}]]")),
    AUTHORIZATION_BACKLOG("authorized", OverloadScenario::stallAuthorizer),
    LONG_POLL_QUEUES(OverloadScenario::publishToLongPollClients),
    SSE_QUEUES(OverloadScenario::publishToSseClients),
    RPC_GATEWAY_RESPONSES(flood -> send(flood, 25, id -> "[48," + id + ",{},\"download\"]")),
    HTTP_BODIES(
            flood ->
                    flood.repeat(
                            () ->
                                    flood.http()
                                            .write(
                                                    request("POST /overload/x", 8_000_000)
                                                            + " ".repeat(7_000_000)))),
    UNREAD_HTTP_RESPONSES(
            flood ->
                    flood.repeat(
                            () ->
                                    flood.http()
                                            .write(
                                                    request("POST /overload/x", 6_000_002)
                                                            + "\""
                                                            + "x".repeat(6_000_000)
                                                            + "\""))),
    RETAINED_EVENTS(
            "stored",
            flood ->
                    send(
                            flood,
                            10_000,
                            id ->
                                    "[16,"
                                            + id
                                            + ",{\"retain\":true,\"_x\":"
                                            + manyMaps(100)
                                            + "},\"k."
                                            + id
                                            + "\",[\""
                                            + "x".repeat(30_000)
                                            + "\"]]")),
    EVENT_HISTORY(
            "stored",
            flood ->
                    send(
                            flood,
                            10_000,
                            id ->
                                    "[16,"
                                            + id
                                            + ",{},\"h"
                                            + id % 4
                                            + ".t\",[\""
                                            + "x".repeat(60_000)
                                            + "\"]]"));

    static final String USER = "ann";
    static final String PASSWORD = "overload-password";

    private interface Load {
        void start(Flood flood) throws IOException;
    }

    /** The realm that the clients join. */
    final String realm;

    @SuppressWarnings("ImmutableEnumChecker") // the loads have no state
    private final Load load;

    OverloadScenario(Load load) {
        this("noisy", load);
    }

    OverloadScenario(String realm, Load load) {
        this.realm = realm;
        this.load = load;
    }

    Flood start(List<RouterProcess> routers) {
        var flood = new Flood(routers, realm);
        try {
            load.start(flood);
        } catch (IOException refused) {
            // In a mix, the realm may be full before this load is set up.
        }
        return flood;
    }

    /** Returns a JSON list that is about 30 times as large once it is decoded. */
    static String manyMaps(int count) {
        return "[" + "{\"\":0},".repeat(count) + "0]";
    }

    private static void send(Flood flood, int perSession, LongFunction<String> message) {
        flood.repeat(() -> flood.join().discardInput().send(perSession, message));
    }

    private static void openSessions(Flood flood) {
        for (int i = 0; i < 32; i++) {
            flood.repeat(() -> flood.join().write(Flood.header(9000) + " ".repeat(2000)));
        }
    }

    private static void publish(Flood flood, String topic, int bytes) {
        String event = ",{},\"" + topic + "\",[\"" + "x".repeat(bytes) + "\"]]";
        send(flood, 1000, id -> "[16," + id + event);
    }

    private static void publishToSubscribers(Flood flood, String topic, int count, int bytes)
            throws IOException {
        for (int i = 0; i < count; i++) {
            flood.join().ask("[32,1,{},\"" + topic + "\"]");
        }
        publish(flood, topic, bytes);
    }

    private static void callSlowCallees(Flood flood) throws IOException {
        for (int i = 0; i < 100; i++) {
            flood.join().ask("[64,1,{\"invoke\":\"roundrobin\"},\"slow.callee\"]");
        }
        String call = ",{},\"slow.callee\",[\"" + "x".repeat(2_000_000) + "\"]]";
        send(flood, 1000, id -> "[48," + id + call);
    }

    private static void ignoreMetaResults(Flood flood) throws IOException {
        // Each result lists about 7 KB of subscription IDs.
        Peer subscriber = flood.join();
        for (int i = 0; i < 400; i++) {
            subscriber.ask("[32,1,{},\"meta." + i + "\"]");
        }
        flood.repeat(
                () ->
                        flood.join()
                                .send(700, id -> "[48," + id + ",{},\"wamp.subscription.list\"]"));
    }

    private static void callWithoutAnswer(
            Flood flood, String registerOptions, String callOptions, String argument) {
        flood.repeat(
                () -> {
                    String procedure = "\"p." + System.nanoTime() + "\"";
                    Peer callee = flood.join();
                    callee.ask("[64,1," + registerOptions + "," + procedure + "]");
                    callee.discardInput();
                    String call = "," + callOptions + "," + procedure + ",[\"" + argument + "\"]]";
                    flood.join()
                            .discardInput()
                            .send(argument.isEmpty() ? 1000 : 35, id -> "[48," + id + call);
                });
    }

    private static void stallAuthorizer(Flood flood) throws IOException {
        Peer authorizer = flood.join();
        authorizer.ask("[64,1,{},\"authorize\"]");
        authorizer.discardInput();
        send(
                flood,
                1,
                id -> "[16," + id + ",{},\"t." + id + "\",[\"" + "x".repeat(4_000_000) + "\"]]");
    }

    private static void sendPartialWebSocketMessage(Flood flood) throws IOException {
        Peer peer = flood.joinOverWebSocket("");
        String mask = "\0\0\0\0";
        peer.write("\1\377\0\0\0\0" + Flood.header(8_000_000) + mask + " ".repeat(8_000_000));
    }

    private static void publishToLongPollClients(Flood flood) throws IOException {
        for (int i = 0; i < 40; i++) {
            Peer peer = flood.http();
            String id = openTransport(peer, "longpoll", "wamp.2.json");
            post(peer, id + "/send", flood.hello());
            post(peer, id + "/receive", "");
            post(peer, id + "/send", "[32,1,{},\"polled\"]");
        }
        publish(flood, "polled", 500_000);
    }

    private static void publishToSseClients(Flood flood) throws IOException {
        for (int i = 0; i < 40; i++) {
            Peer peer = flood.http();
            String id = openTransport(peer, "sse", "wamp.2.json.sse");
            post(peer, id + "/send", flood.hello());
            // The stream is opened on this connection, so the subscription must be sent first.
            post(peer, id + "/send", "[32,1,{},\"streamed\"]");
            peer.write(request("GET /wamp/" + id + "/receive", 0));
        }
        publish(flood, "streamed", 500_000);
    }

    /** Returns the path of a new HTTP transport, relative to {@code /wamp/}. */
    static String openTransport(Peer peer, String type, String protocol) throws IOException {
        post(peer, type + "/open", "{\"protocols\":[\"" + protocol + "\"]}");
        return type
                + "/"
                + peer.readUntil("}").replaceAll("(?s).*\"transport(?:_id)?\":\"([^\"]*).*", "$1");
    }

    static void post(Peer peer, String operation, String body) throws IOException {
        peer.write(request("POST /wamp/" + operation, body.length()) + body);
        peer.readUntil("\r\n\r\n");
    }

    static String request(String methodAndPath, int length) {
        byte[] credentials = (USER + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        return """
               %s HTTP/1.1\r
               host: h\r
               authorization: Basic %s\r
               content-type: application/json\r
               content-length: %d\r
               \r
               """
                .formatted(methodAndPath, Base64.getEncoder().encodeToString(credentials), length);
    }
}
