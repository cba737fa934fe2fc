package io.patchbay.relay.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests the forwarding between two clients, whose routers are lists of messages. */
class MessageForwarderTest {
    private static final Uri URI = Uri.of("com.example");
    private static final Payload PAYLOAD = Payload.of("value");
    private static final long INVOCATION = 7;

    private final List<Message> toSource = new ArrayList<>();
    private final List<Message> toTarget = new ArrayList<>();
    private final MemoryBudget memory = new NodeMemory(1 << 20).root();
    private final RelayClient source = new RelayClient(Runnable::run, memory);
    private final RelayClient target = new RelayClient(Runnable::run, memory);
    private final RelayCounters counters = new RelayCounters();
    private final OfflineBuffer buffer = new OfflineBuffer(2200, memory); // for two messages
    private final MessageForwarder forwarder =
            new MessageForwarder(
                    source,
                    target,
                    buffer,
                    counters.out,
                    new MessageForwarder.Shared(
                            Runnable::run,
                            new ForwardingOptions(42),
                            counters,
                            new RejectionLog("test", new ProblemReporter())));

    @BeforeEach
    void open() {
        source.open(1, toSource::add);
        target.open(2, toTarget::add);
    }

    private void invoke(Dict details) {
        var invocation = new Message.Invocation(INVOCATION, 1, details, PAYLOAD);
        forwarder.forwardInvocation(URI, MatchPolicy.EXACT, invocation);
    }

    private void publish(long publication, Dict details) {
        var event = new Message.Event(1, publication, details, PAYLOAD);
        forwarder.forwardEvent(URI, MatchPolicy.EXACT, topic -> false, event);
    }

    private List<Uri> errors() {
        return toSource.stream().map(message -> ((Message.Error) message).error()).toList();
    }

    @Test
    void forwardsProgressiveAndFinalResults() {
        invoke(Dict.of("receive_progress", true));
        Dict progress = Dict.of("progress", true);

        target.receive(new Message.Result(1, progress, PAYLOAD));
        target.receive(new Message.Result(1, Dict.EMPTY, PAYLOAD));

        assertThat(((Message.Call) toTarget.getFirst()).options().has("receive_progress")).isTrue();
        assertThat(toSource)
                .containsExactly(
                        new Message.Yield(INVOCATION, progress, PAYLOAD),
                        new Message.Yield(INVOCATION, Dict.EMPTY, PAYLOAD));
        assertThat(source.findInvocation(INVOCATION)).isNull();
        assertThat(target.pendingCalls()).isEmpty();
    }

    @Test
    void sendsChunksOfProgressiveCallWithOneRequestId() {
        invoke(Dict.of("progress", true));
        invoke(Dict.EMPTY);

        assertThat(toTarget).map(call -> ((Message.Call) call).request()).containsExactly(1L, 1L);
    }

    @Test
    void ignoresChunkThatCrossesTheEndOfItsCall() {
        invoke(Dict.of("progress", true));
        target.receive(new Message.Error(Message.CALL, 1, Dict.EMPTY, URI, PAYLOAD));

        invoke(Dict.EMPTY);

        assertThat(toTarget).hasSize(1);
    }

    @Test
    void abortsCallWhoseChunkIsTooLarge() {
        target.open(2, message -> toTarget.add(message) && toTarget.size() != 2);
        invoke(Dict.of("progress", true));

        invoke(Dict.of("progress", true));

        assertThat(toTarget.getLast()).isInstanceOf(Message.Cancel.class);
        assertThat(errors()).containsExactly(WampError.PAYLOAD_SIZE_EXCEEDED);
    }

    @Test
    void takesOnlyRoutingOptionsFromTheRemoteRouter() {
        publish(
                1,
                Dict.of("forward_options", Map.of("retain", true, "exclude_me", false))
                        .with("_retained_restore", true));

        assertThat(((Message.Publish) toTarget.getFirst()).options().asMap())
                .containsOnlyKeys("retain", "acknowledge", "x_relay_path");
    }

    @Test
    void forwardsInterruptAndError() {
        invoke(Dict.EMPTY);

        source.receive(new Message.Interrupt(INVOCATION, Dict.of("mode", "kill")));
        target.receive(new Message.Error(Message.CALL, 1, Dict.EMPTY, URI, PAYLOAD));

        assertThat(toTarget.getLast()).isEqualTo(new Message.Cancel(1, Dict.of("mode", "kill")));
        assertThat(errors()).containsExactly(URI);
    }

    @Test
    void cancelsLocallyIfTargetCannotCancel() {
        target.setFeatures(RouterFeatures.of(Dict.EMPTY));
        invoke(Dict.EMPTY);

        source.receive(new Message.Interrupt(INVOCATION, Dict.EMPTY));
        target.receive(new Message.Result(1, Dict.EMPTY, PAYLOAD));

        assertThat(toTarget).hasSize(1);
        assertThat(errors()).containsExactly(WampError.CANCELED);
    }

    @Test
    void dropsCallThatIsCanceledWhileBuffered() {
        buffer.startBuffering();
        invoke(Dict.EMPTY);

        source.receive(new Message.Interrupt(INVOCATION, Dict.EMPTY));
        buffer.flush();

        assertThat(toTarget).isEmpty();
        assertThat(errors()).containsExactly(WampError.CANCELED);
    }

    @Test
    void rejectsCallsAndCountsEventsThatAreTooLarge() {
        target.open(2, message -> false);

        invoke(Dict.EMPTY);
        publish(1, Dict.EMPTY);

        assertThat(errors()).containsExactly(WampError.PAYLOAD_SIZE_EXCEEDED);
        assertThat(counters.dropped.sum()).isEqualTo(1);
        assertThat(target.pendingRequests()).isEmpty();
    }

    @Test
    void buffersEventsUpToLimit() {
        buffer.startBuffering();
        List.of(1, 2, 3).forEach(publication -> publish(publication, Dict.EMPTY));
        assertThat(toTarget).isEmpty();

        buffer.flush();

        assertThat(toTarget).hasSize(2);
        assertThat(counters.dropped.sum()).isEqualTo(1);
    }

    @Test
    void countsEveryRejectedEventUntilItsTopicIsAccepted() {
        List.of(1, 2, 3).forEach(publication -> publish(publication, Dict.EMPTY));

        target.receive(new Message.Error(Message.PUBLISH, 1, Dict.EMPTY, URI, Payload.EMPTY));
        target.receive(new Message.Error(Message.PUBLISH, 2, Dict.EMPTY, URI, Payload.EMPTY));
        assertThat(counters.rejected.sum()).isEqualTo(2);
        assertThat(forwarder.rejections().summary()).contains("publishing to " + URI);

        target.receive(new Message.Published(3, 1));
        assertThat(forwarder.rejections().summary()).isEmpty();
    }

    @Test
    void limitsTheEventsThatAwaitAnAcknowledgement() {
        for (int i = 1; i <= RelayClient.MAX_UNACKNOWLEDGED_EVENTS + 1; i++) {
            publish(i, Dict.EMPTY);
        }

        assertThat(toTarget).hasSize(RelayClient.MAX_UNACKNOWLEDGED_EVENTS + 1);
        assertThat(target.pendingRequests()).hasSize(RelayClient.MAX_UNACKNOWLEDGED_EVENTS);
    }

    @Test
    void stopsMessagesThatHavePassedThisRelay() {
        publish(1, Dict.EMPTY);
        Dict returned = ((Message.Publish) toTarget.removeFirst()).options();

        publish(2, returned);
        invoke(returned);

        assertThat(toTarget).isEmpty();
        assertThat(errors()).containsExactly(WampError.NO_SUCH_PROCEDURE);
        assertThat(counters.looped.sum()).isEqualTo(2);
    }
}
