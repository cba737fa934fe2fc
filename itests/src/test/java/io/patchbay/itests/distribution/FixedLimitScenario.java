package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.OverloadScenario.manyMaps;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.itests.distribution.Flood.Peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.function.LongFunction;
import java.util.zip.Deflater;

/**
 * Loads on the memory that has a fixed limit instead of a budget, and on the buffers of bridges.
 * Reaching such a limit is not a memory action, so each load has a number of rounds that is well
 * beyond the limit. {@link FixedLimitFixture} has the realms, APIs and links that the loads use.
 */
enum FixedLimitScenario {
    COMPRESSED_MESSAGES("noisy", 60, FixedLimitScenario::sendCompressedMessages),
    TRANSCODED_MESSAGES("noisy", 30, FixedLimitScenario::publishToOtherSerializer),
    DECODED_MESSAGES("noisy", 60, FixedLimitScenario::callMetaProcedure),
    AUTHORIZER_CACHE("cached", 40_000, FixedLimitScenario::fillAuthorizerCache),
    AUTHENTICATOR_CALLS("delegated", 1500, FixedLimitScenario::stallAuthenticator),
    PASSWORD_GUESSES("noisy", 3000, FixedLimitScenario::guessPasswords),
    GATEWAY_CACHE("noisy", 10_000, FixedLimitScenario::fillGatewayCache),
    GATEWAY_RATE_LIMITS("noisy", 10_000, FixedLimitScenario::fillRateLimits),
    GATEWAY_TUNNELS("noisy", 3000, FixedLimitScenario::stallTunnels),
    HISTORY_WRITES("durable", 400, (flood, fixture) -> publish(flood, "durable", 1_000_000)),
    STORE_WRITES("durable", 300, FixedLimitScenario::churnDurableSubscriptions),
    STORED_RECORDS("noisy", 1000, FixedLimitScenario::addUsers),
    WEBHOOK_QUEUES("noisy", 400, FixedLimitScenario::publishToStalledWebhook),
    KAFKA_RECORDS("noisy", 400, FixedLimitScenario::publishThroughKafka),
    FETCHED_SCHEMAS("noisy", 200, FixedLimitScenario::publishWithNewSchemas),
    MQTT_MESSAGES("noisy", 400, FixedLimitScenario::publishThroughMqtt),
    MQTT_REPLIES("noisy", 400, FixedLimitScenario::callThroughMqtt),
    MQTT_LOOP_DETECTION("noisy", 200, FixedLimitScenario::publishToMqtt311);

    private static final String TICKET_HELLO =
            """
            [1,"delegated",{"roles":{"caller":{}},"authmethods":["ticket"],"authid":"u%d",\
            "authextra":{"x":%s}}]""";

    private interface Load {
        void start(Flood flood, FixedLimitFixture fixture) throws Exception;
    }

    /** The number of {@linkplain Flood#rounds rounds} that exhausts the limit. */
    final int rounds;

    private final String realm;

    @SuppressWarnings("ImmutableEnumChecker") // the loads have no state
    private final Load load;

    FixedLimitScenario(String realm, int rounds, Load load) {
        this.realm = realm;
        this.rounds = rounds;
        this.load = load;
    }

    Flood start(FixedLimitFixture fixture) throws Exception {
        var flood = new Flood(fixture.routers, realm);
        try {
            load.start(flood, fixture);
        } catch (IOException refused) {
            // In a mix, the realm may be full before this load is set up.
        }
        return flood;
    }

    /** Sends requests on several sessions. A round is one request and its response. */
    private static void ask(Flood flood, LongFunction<String> request) {
        flood.repeat(
                8,
                () -> {
                    try (Peer peer = flood.join()) {
                        while (true) {
                            peer.ask(request.apply(flood.nextId()));
                            flood.countRound();
                        }
                    }
                });
    }

    /** Registers a procedure with a constant result. A round is one invocation. */
    private static void answerCalls(Flood flood, String procedure, String result) {
        flood.repeat(
                () -> {
                    try (Peer callee = flood.join()) {
                        String message = callee.ask("[64,1,{},\"" + procedure + "\"]");
                        while (!message.startsWith("[8,")) {
                            if (message.startsWith("[68,")) {
                                String id = message.substring(4, message.indexOf(',', 4));
                                callee.write(Flood.frame("[70," + id + ",{},[" + result + "]]"));
                                flood.countRound();
                            }
                            message = callee.read();
                        }
                    }
                });
    }

    private static void publish(Flood flood, String topic, int bytes) {
        String event = ",{\"acknowledge\":true},\"" + topic + "\",[\"" + "x".repeat(bytes) + "\"]]";
        ask(flood, id -> "[16," + id + event);
    }

    private static void sendCompressedMessages(Flood flood, FixedLimitFixture fixture) {
        String frame =
                compressedFrame(
                        "[16,1,{\"acknowledge\":true},\"t\",[\"" + "x".repeat(15_000_000) + "\"]]");
        flood.repeat(
                30,
                () -> {
                    try (Peer peer =
                            flood.joinOverWebSocket(
                                    "sec-websocket-extensions: permessage-deflate\r\n")) {
                        peer.write(frame);
                        peer.readUntil(",1,");
                        flood.countRound();
                    }
                });
    }

    static String compressedFrame(String message) {
        var deflater = new Deflater(Deflater.BEST_COMPRESSION, true);
        deflater.setInput(message.getBytes(ISO_8859_1));
        byte[] buffer = new byte[0xffff];
        // RFC 7692 omits the last four bytes of a flushed block.
        int length = deflater.deflate(buffer, 0, buffer.length, Deflater.SYNC_FLUSH) - 4;
        deflater.end();
        return Flood.webSocketFrame(0xc1, new String(buffer, 0, length, ISO_8859_1));
    }

    /** Each number grows from four bytes in JSON to nine in MessagePack. */
    private static void publishToOtherSerializer(Flood flood, FixedLimitFixture fixture)
            throws IOException {
        Peer subscriber = flood.rawSocket(2);
        subscriber.ask("\223\1\245noisy\201\245roles\201\252subscriber\200");
        subscriber.ask("\224\40\1\200\247numbers");
        subscriber.discardInput();
        String event = ",{\"acknowledge\":true},\"numbers\",[" + "0.1,".repeat(1_500_000) + "0]]";
        ask(flood, id -> "[16," + id + event);
    }

    private static void callMetaProcedure(Flood flood, FixedLimitFixture fixture) {
        String call = ",{},\"wamp.session.get\"," + manyMaps(800_000) + "]";
        ask(flood, id -> "[48," + id + call);
    }

    private static void fillAuthorizerCache(Flood flood, FixedLimitFixture fixture)
            throws IOException {
        answerCalls(flood, "authorize", "{\"allow\":true,\"cache\":true}");
        String topic = "x".repeat(990);
        flood.repeat(
                32,
                () -> {
                    try (Peer peer = flood.join()) {
                        peer.send(100, id -> "[16," + id + ",{},\"" + topic + id + "\"]");
                        peer.ask("[16," + flood.nextId() + ",{\"acknowledge\":true},\"t\"]");
                    }
                });
    }

    private static void stallAuthenticator(Flood flood, FixedLimitFixture fixture)
            throws IOException {
        Peer authenticator = flood.join();
        authenticator.ask("[64,1,{},\"authenticate\"]");
        authenticator.discardInput();
        flood.repeat(
                8,
                () -> {
                    // The call outlives the connection.
                    try (Peer peer = flood.rawSocketFrom(flood.nextId())) {
                        peer.ask(TICKET_HELLO.formatted(flood.nextId(), manyMaps(8000)));
                        peer.write(Flood.frame("[5,\"ticket\",{}]"));
                        flood.countRound();
                    }
                });
    }

    private static void guessPasswords(Flood flood, FixedLimitFixture fixture) {
        flood.repeat(
                100,
                () -> {
                    long id = flood.nextId();
                    String credentials = id + "u".repeat(200) + ":" + "x".repeat(1000);
                    try (Peer peer = flood.httpFrom(id)) {
                        peer.write(
                                "POST /overload/x HTTP/1.1\r\nhost: h\r\nauthorization: Basic "
                                        + Base64.getEncoder()
                                                .encodeToString(credentials.getBytes(ISO_8859_1))
                                        + "\r\n\r\n");
                        peer.readUntil("\r\n\r\n");
                        flood.countRound();
                    }
                });
    }

    private static void fillGatewayCache(Flood flood, FixedLimitFixture fixture) {
        flood.repeat(
                () -> {
                    try (Peer peer = flood.http()) {
                        for (int route = 0; route < FixedLimitFixture.ROUTES; route++) {
                            get(peer, "/limits/cached" + route + "?" + flood.nextId());
                            flood.countRound();
                        }
                    }
                });
    }

    private static void fillRateLimits(Flood flood, FixedLimitFixture fixture) {
        flood.repeat(
                8,
                () -> {
                    try (Peer peer = flood.httpFrom(flood.nextId())) {
                        for (int route = 0; route < FixedLimitFixture.ROUTES; route++) {
                            get(peer, "/limits/limited" + route);
                        }
                        flood.countRound();
                    }
                });
    }

    private static void get(Peer peer, String path) throws IOException {
        peer.write("GET " + path + " HTTP/1.1\r\nhost: h\r\n\r\n");
        String head = peer.readUntil("\r\n\r\n");
        if (!head.startsWith("HTTP/1.1 200")) {
            throw new IOException(head);
        }
        peer.skip(Long.parseLong(head.replaceAll("(?si).*content-length: (\\d+).*", "$1")));
    }

    /** Neither end of the connections reads. Half of them are authenticated. */
    private static void stallTunnels(Flood flood, FixedLimitFixture fixture) {
        String credentials = OverloadScenario.USER + ":" + OverloadScenario.PASSWORD;
        String authorization =
                "authorization: Basic "
                        + Base64.getEncoder().encodeToString(credentials.getBytes(ISO_8859_1))
                        + "\r\n";
        String frame = Flood.webSocketFrame(0x82, "x".repeat(0xffff));
        flood.repeat(
                () -> {
                    boolean isPublic = flood.nextId() % 2 == 0;
                    Peer peer = flood.http();
                    peer.write(
                            isPublic
                                    ? Flood.webSocketHandshake("/limits/public-tunnel", "")
                                    : Flood.webSocketHandshake("/limits/tunnel", authorization));
                    if (!peer.readUntil("\r\n\r\n").startsWith("HTTP/1.1 101")) {
                        peer.close();
                    } else {
                        peer.writeInBackground(frame);
                        flood.countRound();
                    }
                });
    }

    /** A round is one decoded record. */
    private static void publishWithNewSchemas(Flood flood, FixedLimitFixture fixture)
            throws Exception {
        for (int i = 0; i < 4; i++) {
            fixture.addAvroInbound(flood, "from-avro" + i);
        }
        String options = "{\"encoding\": \"raw\"}";
        fixture.addOutbound(flood, "to-avro", "kafka-out", "avro", "at_least_once", options);
        flood.repeat(
                () -> {
                    try (Peer peer = flood.join()) {
                        peer.ask("[32,1,{},\"decoded\"]");
                        while (true) {
                            peer.send(8, FixedLimitScenario::publicationWithSchemaId);
                            peer.read();
                            flood.countRound();
                        }
                    }
                });
    }

    private static String publicationWithSchemaId(long id) {
        byte[] record = ByteBuffer.allocate(5).putInt(1, (int) id).array();
        return "[16,%d,{},\"avro\",[\"\\u0000%s\"]]"
                .formatted(id, Base64.getEncoder().encodeToString(record));
    }

    /** A client's cheapest writes to the store. A round is one batch, which awaits no result. */
    private static void churnDurableSubscriptions(Flood flood, FixedLimitFixture fixture) {
        String create =
                "[48,%d,{},\"wamp.history.read\",[\"durable\"],{\"name\":\"s%d\",\"after\":\"latest\"}]";
        String delete = "[48,%d,{},\"wamp.history.unsubscribe\",[\"s%d\"]]";
        flood.repeat(
                4,
                () -> {
                    try (Peer peer = flood.joinAsUser().discardInput()) {
                        while (true) {
                            peer.send(
                                    1000,
                                    id ->
                                            (id / 100 % 2 == 0 ? create : delete)
                                                    .formatted(id, id % 100));
                            flood.countRound();
                        }
                    }
                });
    }

    private static void addUsers(Flood flood, FixedLimitFixture fixture) throws Exception {
        fixture.create(flood, "/realms", "tenant?force=true", "{\"uri\": \"tenant\"}");
        String meta = "\",\"meta\":{\"text\":\"" + "x".repeat(12_000) + "\",\"maps\":";
        String rest = meta + manyMaps(400) + "}}";
        flood.repeat(
                4,
                () -> {
                    fixture.post(
                            "/realms/tenant/users", "{\"username\":\"u" + flood.nextId() + rest);
                    flood.countRound();
                });
    }

    private static void publishToStalledWebhook(Flood flood, FixedLimitFixture fixture)
            throws Exception {
        for (int i = 0; i < 6; i++) {
            fixture.addOutbound(
                    flood,
                    "hook" + i,
                    "stalled",
                    "hook",
                    i == 0 ? "at_least_once" : "at_most_once",
                    "{}");
        }
        publish(flood, "hook", 1_000_000);
    }

    private static void publishThroughKafka(Flood flood, FixedLimitFixture fixture)
            throws Exception {
        consumeSlowly(flood, fixture, "kafka");
        String options = "{\"compression\": \"zstd\"}";
        fixture.addOutbound(flood, "to-kafka", "kafka-out", "kafka", "at_least_once", options);
        publish(flood, "kafka", 900_000);
    }

    private static void publishThroughMqtt(Flood flood, FixedLimitFixture fixture)
            throws Exception {
        consumeSlowly(flood, fixture, "mqtt");
        fixture.addOutbound(flood, "to-mqtt", "mqtt-out", "mqtt", "at_least_once", "{}");
        publish(flood, "mqtt", 1_500_000);
    }

    /** Adds inbound mappings whose calls are never answered. */
    private static void consumeSlowly(Flood flood, FixedLimitFixture fixture, String broker)
            throws Exception {
        for (int i = 0; i < 4; i++) {
            fixture.addInbound(flood, "from-" + broker + i, broker + "-in", broker, broker, "");
        }
        Peer callee = flood.join();
        callee.ask("[64,1,{},\"" + broker + "\"]");
        callee.discardInput();
    }

    private static void callThroughMqtt(Flood flood, FixedLimitFixture fixture) throws Exception {
        String reply = ", \"authid\": \"ann\", \"reply\": {\"topic_prefix\": \"replies/\"}";
        fixture.addInbound(flood, "requests", "mqtt-in", "requests", "large.reply", reply);
        String options = "{\"response_topic\": \"replies/1\"}";
        fixture.addOutbound(flood, "device", "mqtt-out", "requests", "at_most_once", options);
        answerCalls(flood, "large.reply", "\"" + "x".repeat(1_500_000) + "\"");
        flood.repeat(
                () -> {
                    try (Peer peer = flood.join()) {
                        peer.send(100, id -> "[16," + id + ",{},\"requests\",[1]]");
                        peer.ask("[16," + flood.nextId() + ",{\"acknowledge\":true},\"t\"]");
                    }
                });
    }

    private static void publishToMqtt311(Flood flood, FixedLimitFixture fixture) throws Exception {
        fixture.addInbound(flood, "from-mqtt311", "mqtt311", "unused", "unused", "");
        fixture.addOutbound(flood, "to-mqtt311", "mqtt311", "loop", "at_most_once", "{\"qos\": 0}");
        flood.repeat(
                () -> {
                    try (Peer peer = flood.join()) {
                        peer.send(2000, id -> "[16," + id + ",{},\"loop\",[" + id + "]]");
                        peer.ask("[16," + flood.nextId() + ",{\"acknowledge\":true},\"t\"]");
                        flood.countRound();
                    }
                });
    }
}
