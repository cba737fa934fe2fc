package io.patchbay.core.cluster;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.api.session.LocalSession;
import io.patchbay.core.RouterKit;
import io.patchbay.core.broker.RetainedVersion;
import io.patchbay.core.meta.MetaApi;
import io.patchbay.core.remote.RouteDigest;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.testsupport.RecordingPeer;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Replays to a node what a node of each supported version has sent: routes, events, calls and
 * queries. The name of a sample is its position and its channel.
 */
class RoutingCompatibilityTest {
    private static final FrozenSamples FROZEN = new FrozenSamples("routes");
    private static final Node SENDER = new Node("n1", 1);
    private static final String TOPIC = "com.example.topic";
    private static final String RETAINED = "com.example.retained";
    private static final String LOCAL_PROCEDURE = "com.example.local";
    private static final String REMOTE_PROCEDURE = "com.example.remote";

    /** The frames that end with a WAMP message, a name or routes, and so cannot be extended. */
    private static final Set<Integer> VARIABLE_LENGTH =
            Set.of(
                    FrameType.INIT,
                    FrameType.SYMBOL,
                    FrameType.MESSAGE,
                    FrameType.EVENT,
                    FrameType.QUERY,
                    FrameType.QUERY_RESULT,
                    FrameType.CALLER_OPEN,
                    FrameType.CALL_REJECTED,
                    FrameType.ROUTE_UPDATE);

    private final List<ManualLoop> loops = ManualLoop.group(2);
    private final RouterKit receiver = new RouterKit(loops.subList(0, 1), "n2");
    private final TestClient client = receiver.join();
    private final List<InMemoryChannel> channels = new ArrayList<>();
    private final RecordingPeer replies = new RecordingPeer();

    RoutingCompatibilityTest() {
        client.subscribe(TOPIC);
        client.register(LOCAL_PROCEDURE);
        // With a member, a position of the recording is answered at once, by a new list.
        receiver.setPresenceRunning(true);
        receiver.join().call("wamp.presence.enter", TOPIC);
        receiver.settle();
    }

    @BeforeAll
    static void updateSamplesOnRequest() throws Exception {
        FROZEN.updateOnRequest(() -> new RoutingCompatibilityTest().record());
    }

    @AfterEach
    void closeAndCheckForErrors() {
        channels.forEach(InMemoryChannel::disconnect);
        receiver.advance(Duration.ofSeconds(10)); // publishes the testament
        receiver.close();
    }

    private Map<String, byte[]> record() {
        var sender = new RouterKit(loops.subList(1, 2), SENDER.name());
        var frames = new LinkedHashMap<String, byte[]>();
        var ends = new ArrayList<PeerChannel>();
        for (int i = 0; i < sender.routingProtocol().channels(); i++) {
            int index = i;
            InMemoryChannel.open(
                    sender.loop(0),
                    end -> {
                        end.observeSent(frame -> frames.put(frames.size() + " " + index, frame));
                        ends.add(
                                (PeerChannel)
                                        sender.routingProtocol()
                                                .open(end, new Node("n2", 1), index));
                        return ends.getLast();
                    },
                    receiver.loop(0),
                    end -> receiver.routingProtocol().open(end, SENDER, index));
        }
        sender.settle();
        TestClient remote = sender.join();
        remote.register(REMOTE_PROCEDURE, Dict.of("invoke", "roundrobin"));
        remote.subscribe("com.example.", Dict.of("match", "prefix"));
        remote.publish(TOPIC, "event");
        remote.publish(RETAINED, Dict.of("retain", true), Payload.of("retained"));
        remote.call("wamp.session.add_testament", "com.example.left", List.of(), Map.of());
        sender.setPresenceRunning(true);
        remote.call("wamp.presence.read", TOPIC);
        query(sender);
        query(receiver);
        TestClient caller = sender.join();
        caller.call(LOCAL_PROCEDURE, "call");
        sender.settle();
        caller.disconnect();
        sender.settle();
        sender.loop(0).execute(() -> sendRareFrames(sender, ends.getFirst().writer));
        sender.settle();
        return frames;
    }

    private void query(RouterKit node) {
        LocalSession operator = node.local("operator");
        node.settle();
        var query =
                new Message.Call(
                        1,
                        Dict.EMPTY,
                        Uri.of("bondy.subscription.get"),
                        Payload.of((Object) List.of(1L)));
        var result = new CompletableFuture<Message>();
        node.realm()
                .remoteRealms()[0]
                .query(node.realm().session(operator.id()), query, result::complete);
        settleUntil(result::isDone);
    }

    private static void sendRareFrames(RouterKit sender, ChannelWriter writer) {
        writer.sendControl(FrameType.SYNC_REQUEST, sender.realm(), 0);
        writer.sendNumbers(FrameType.ROUTE_ACK, 0);
        writer.sendControl(FrameType.PAUSE, sender.realm(), 1);
        writer.sendControl(FrameType.RESUME, sender.realm(), 1);
        writer.sendDigest(sender.realm(), new RouteDigest.Snapshot(1, 2));
        writer.sendNumbers(FrameType.SYNC_BARRIER);
        writer.sendNumbers(FrameType.CALLER_IDLE, 1, 2);
        Uri realm = sender.realm().clusterName();
        writer.sendRetainedDigest(sender.realm(), 1);
        writer.sendRetainedOffer(realm, List.of(new RetainedVersion(Uri.of(RETAINED), 1, 2, true)));
        writer.sendRetainedFetch(realm, List.of(Uri.of(TOPIC)));
        var rejection = Message.Error.of(Message.CALL, 1, WampError.NO_SUCH_PROCEDURE, "gone");
        writer.send(FrameType.CALL_REJECTED, realm, 1, rejection);
        writer.sendNumbers(FrameType.ROUTES_SAVED);
        writer.sendNumbers(FrameType.ROUTES_RESUMED, 0);
    }

    /** Queries run on other threads. */
    private void settleUntil(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .until(
                        () -> {
                            receiver.settle();
                            return condition.call();
                        });
    }

    private void replay(Map<String, byte[]> frames, UnaryOperator<byte[]> change) {
        channels.forEach(InMemoryChannel::disconnect);
        channels.clear();
        receiver.settle();
        replies.received().clear();
        for (int i = 0; i < receiver.routingProtocol().channels(); i++) {
            int index = i;
            channels.add(
                    InMemoryChannel.open(
                            receiver.loop(0),
                            end -> receiver.routingProtocol().open(end, SENDER, index),
                            receiver.loop(0),
                            end -> replies));
        }
        frames.forEach(
                (name, frame) ->
                        send(Integer.parseInt(name.split(" ", 2)[1]), change.apply(frame)));
        settleUntil(
                () ->
                        count(replies.received(), FrameType.QUERY_RESULT)
                                == count(frames.values(), FrameType.QUERY));
    }

    private void send(int channel, byte[] frame) {
        channels.get(channel).other().sendLater(frame);
        receiver.settle();
    }

    private static long count(Collection<byte[]> frames, int type) {
        return frames.stream().filter(frame -> frame[0] == type).count();
    }

    private List<UnknownData> skipped() {
        return channels.stream().flatMap(channel -> channel.skipped().stream()).toList();
    }

    private void assertEffects() {
        List<Message> received = client.received();
        assertThat(received)
                .filteredOn(Message.Event.class::isInstance)
                .map(Message.Event.class::cast)
                .map(event -> event.payload().args().getFirst())
                .containsExactly("event");
        assertThat(received)
                .filteredOn(Message.Invocation.class::isInstance)
                .map(Message.Invocation.class::cast)
                .map(call -> call.payload().args().getFirst())
                .containsExactly("call");

        TestClient other = receiver.join();
        other.subscribe(RETAINED, Dict.of("get_retained", true));
        assertThat(other.next(Message.Event.class).payload().args().getFirst())
                .isEqualTo("retained");
        TestClient caller = receiver.join();
        caller.call(REMOTE_PROCEDURE);
        caller.publish("com.example.other");
        receiver.settle();
        assertThat(count(replies.received(), FrameType.CALLER_OPEN)).isOne();
        assertThat(count(replies.received(), FrameType.EVENT)).isOne();
    }

    private static Map<String, byte[]> newest() {
        return FROZEN.ofSupportedVersions().getLast();
    }

    @Test
    void hasSampleOfEachFrameType() throws IllegalAccessException {
        for (Field type : FrameType.class.getDeclaredFields()) {
            if (type.getType() == int.class) {
                assertThat(count(newest().values(), type.getInt(null)))
                        .as(type.getName())
                        .isPositive();
            }
        }
    }

    @Test
    void hasSampleOfEachInternalQuery() throws ReflectiveOperationException {
        Field queries = MetaApi.class.getDeclaredField("nodeQueries");
        queries.setAccessible(true);

        assertThat(((Map<?, ?>) queries.get(receiver.realm().meta())).keySet())
                .isNotEmpty()
                .allMatch(name -> contains(newest().values(), FrameType.QUERY, name.toString()));
    }

    private static boolean contains(Collection<byte[]> frames, int type, String text) {
        return frames.stream()
                .anyMatch(
                        frame -> frame[0] == type && new String(frame, ISO_8859_1).contains(text));
    }

    @Test
    void appliesFrozenFrames() {
        for (Map<String, byte[]> frames : FROZEN.ofSupportedVersions()) {
            replay(frames, frame -> frame);

            assertEffects();
            assertThat(skipped()).isEmpty();
            assertThat(contains(replies.received(), FrameType.QUERY_RESULT, ".error.")).isFalse();
        }
    }

    @Test
    void skipsAndCountsUnknownFields() {
        replay(
                newest(),
                frame -> isExtensible(frame) ? Arrays.copyOf(frame, frame.length + 2) : frame);

        assertEffects();
        long extended =
                newest().values().stream().filter(RoutingCompatibilityTest::isExtensible).count();
        assertThat(skipped()).hasSize((int) extended).containsOnly(UnknownData.FIELD);
    }

    private static boolean isExtensible(byte[] frame) {
        return !VARIABLE_LENGTH.contains((int) frame[0]);
    }

    @Test
    void skipsAndCountsUnknownFrameAndAnswersUnknownQuery() {
        replay(newest(), RoutingCompatibilityTest::renameQuery);
        send(0, new byte[] {Byte.MAX_VALUE, 1, 2});

        assertEffects();
        assertThat(skipped()).containsExactly(UnknownData.MESSAGE, UnknownData.MESSAGE);
    }

    private static byte[] renameQuery(byte[] frame) {
        return new String(frame, ISO_8859_1)
                .replace("bondy.subscription.get", "bondy.subscription.new")
                .getBytes(ISO_8859_1);
    }
}
