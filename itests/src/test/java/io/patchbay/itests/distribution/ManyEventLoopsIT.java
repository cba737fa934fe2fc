package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Gives each of 16 event loops a large message, of which a 256 MiB heap holds only a few. */
@Tag("load")
class ManyEventLoopsIT {
    private static final int LOOPS = 16;
    private static final String LARGE = "x".repeat(15_000_000);
    private static final String PUBLISH = "[16,1,{\"acknowledge\":true},\"t\",[\"" + LARGE + "\"]]";

    @TempDir private static Path folder;
    private static RouterProcess router;

    private final Flood flood = new Flood(List.of(router), "realm1");

    @BeforeAll
    static void start() throws IOException {
        router = RouterProcess.in(folder, "-Xmx256m");
        Files.writeString(router.etc("io.patchbay.net.cfg"), "io.threads = " + LOOPS);
        router.start();
    }

    @AfterAll
    static void stop() {
        router.close();
    }

    @AfterEach
    void releasesTheMemory() throws Exception {
        flood.close();
        assertThat(router.log()).doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError");
        RouterProcess.eventually().until(() -> router.metric("patchbay_memory_bytes") < 1_000_000);
    }

    @Test
    void retainsNoReceivedMessage() throws IOException {
        for (int i = 0; i < LOOPS; i++) {
            assertThat(flood.join().ask(PUBLISH)).startsWith("[17,");
        }
    }

    @Test
    void decompressesMessagesInTurn() throws IOException {
        String frame = FixedLimitScenario.compressedFrame(PUBLISH);
        var peers = new ArrayList<Flood.Peer>();
        for (int i = 0; i < 2 * LOOPS; i++) {
            peers.add(flood.joinOverWebSocket("sec-websocket-extensions: permessage-deflate\r\n"));
        }
        for (Flood.Peer peer : peers) {
            peer.write(frame);
        }
        for (Flood.Peer peer : peers) {
            peer.readUntil("[17,1,");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"[6,{},\"%s\"]", "[8,68,1,{},\"%s\"]", "[70,1,{\"%s\":1}]"})
    void rejectsALargeHeadWithoutDecodingIt(String message) throws IOException {
        assertThat(flood.join().ask(message.formatted(LARGE)))
                .contains(
                        "the URI, options or details are larger", "wamp.error.protocol_violation");
    }

    /** Each subscription has its own encoding, in which JSON takes six bytes per character. */
    @ParameterizedTest
    @EnumSource
    void deliversOrDropsAnEventForManySubscriptions(Format format) throws Exception {
        String topic = "t".repeat(2 * LOOPS);
        for (int i = 1; i <= topic.length(); i++) {
            Flood.Peer subscriber = flood.join();
            subscriber.ask("[32,1,{\"match\":\"prefix\"},\"" + topic.substring(0, i) + "\"]");
            subscriber.discardInput();
        }
        double expected = sentOrDroppedEvents() + topic.length();
        try (Client publisher = Client.overRawSocket(router.port("rawsocket-default"), format)) {
            publisher.request(Wamp.PUBLISH, Map.of(), topic, List.of("\1".repeat(2_500_000)));
            RouterProcess.eventually().until(() -> sentOrDroppedEvents() >= expected);
        }
    }

    private static double sentOrDroppedEvents() throws Exception {
        return router.metric("(?i)patchbay_messages_sent_total\\{type=\"event\"}")
                + router.metric("patchbay_events_dropped_total");
    }

    @ParameterizedTest
    @EnumSource
    void transcodesALargeCall(Format format) throws Exception {
        int port = router.port("rawsocket-default");
        try (Client caller = Client.overRawSocket(port, Format.JSON);
                Client callee = Client.overRawSocket(port, format)) {
            String procedure = "echo." + format.name().toLowerCase(Locale.ROOT);
            callee.register(procedure);
            caller.request(Wamp.CALL, Map.of(), procedure, List.of(LARGE));
            List<?> invocation = callee.expect(Wamp.INVOCATION);
            callee.send(Wamp.YIELD, invocation.get(1), Map.of(), invocation.getLast());
            assertThat(caller.expect(Wamp.RESULT).getLast()).isEqualTo(List.of(LARGE));
        }
    }
}
