package io.patchbay.core.dealer;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A property test of calls across event loops that run in arbitrary order. Messages carry sequence
 * numbers so that receivers can verify ordering.
 */
class CallOrderingTest {
    private static final int PARTICIPANTS = 6;
    private static final int LOOPS = 3;
    private static final String[] MODES = {"skip", "kill", "killnowait"};
    private static final String[] PROCEDURES = {
        "com.example.own0",
        "com.example.own1",
        "com.example.shared",
        "com.example.shared",
        "com.example.shared",
        "com.example.shared",
        "com.prefix.any",
        "com.any.wild",
        "com.nobody"
    };

    private final List<Participant> participants = new ArrayList<>();
    private RouterKit kit;

    /** The caller's view of a call. */
    private static final class SentCall {
        final String procedure;
        boolean expectsMore;
        boolean isSkipped;
        boolean isCompleted;

        SentCall(String procedure, boolean expectsMore) {
            this.procedure = procedure;
            this.expectsMore = expectsMore;
        }
    }

    /** The callee's view of an invocation. */
    private record ReceivedInvocation(Participant caller, long call) {}

    /** A client that tracks its calls and verifies the messages it receives. */
    private final class Participant {
        final int number;
        final boolean isInterruptible;
        final TestClient client;
        final Map<Long, SentCall> calls = new LinkedHashMap<>();
        final Map<Long, ReceivedInvocation> invocations = new LinkedHashMap<>();
        final Map<Object, Long> latestCallFrom = new HashMap<>();
        final Map<Object, Long> latestResponseFrom = new HashMap<>();
        long sent;
        long lastInvocation;
        boolean isDisconnected;

        Participant(int number) {
            this.number = number;
            this.isInterruptible = number != 0;
            this.client =
                    isInterruptible
                            ? kit.join(number % LOOPS)
                            : kit.joinUninterruptible(number % LOOPS);
        }

        Payload numbered(long call) {
            return Payload.of((long) number, ++sent, call);
        }

        void read() {
            byte[] bytes;
            while ((bytes = client.connection().pollSent()) != null) {
                onMessage(client.decode(bytes));
            }
        }

        private void onMessage(Message message) {
            switch (message) {
                case Message.Result m -> result(m);
                case Message.Error m -> error(m);
                case Message.Invocation m -> invocation(m);
                case Message.Interrupt m -> {
                    if (m.options().string("mode", "").equals("killnowait")) {
                        invocations.remove(m.request());
                    }
                }
                case Message.Registered m -> {}
                case Message.Unregistered m -> {}
                default -> throw new AssertionError("unexpected " + message);
            }
        }

        private static void checkOrder(Map<Object, Long> latest, Payload payload) {
            Object sender = payload.args().get(0);
            long number = (long) payload.args().get(1);
            assertThat(number).isGreaterThan(latest.getOrDefault(sender, 0L));
            latest.put(sender, number);
        }

        private void result(Message.Result result) {
            checkOrder(latestResponseFrom, result.payload());
            SentCall call = calls.get(result.request());
            assertThat(call.isCompleted).isFalse();
            call.isCompleted = !result.details().bool("progress", false);
        }

        private void error(Message.Error error) {
            if (error.requestType() == Message.CALL) {
                SentCall call = calls.get(error.request());
                assertThat(call.isCompleted).isFalse();
                call.isCompleted = true;
                if (error.error().toString().startsWith("com.")) {
                    checkOrder(latestResponseFrom, error.payload());
                }
            }
        }

        private void invocation(Message.Invocation invocation) {
            checkOrder(latestCallFrom, invocation.payload());
            List<Object> args = invocation.payload().args();
            if (invocation.request() > lastInvocation) {
                assertThat(invocation.request()).isEqualTo(++lastInvocation);
                Participant caller = participants.get(((Long) args.get(0)).intValue());
                invocations.put(
                        invocation.request(), new ReceivedInvocation(caller, (long) args.get(2)));
            }
        }
    }

    @Property(tries = 150, seed = "1")
    void completesEachCallOnceAndPreservesOrder(
            @ForAll InvocationPolicy policy,
            @ForAll @Size(max = 300) List<@IntRange(max = 1 << 28) Integer> actions) {
        kit = new RouterKit(LOOPS);
        kit.limits(DealerTest.limits(kit.limits(), 4 << 20, 5));
        participants.clear();
        for (int i = 0; i < PARTICIPANTS; i++) {
            participants.add(new Participant(i));
        }
        registerAll(policy);

        for (int action : actions) {
            act(action, policy);
        }
        finish();

        kit.close();
    }

    private void registerAll(InvocationPolicy policy) {
        participants.get(0).client.register("com.example.own0");
        participants.get(1).client.register("com.example.own1");
        for (int i = 0; i < 4; i++) {
            if (i == 0 || policy != InvocationPolicy.SINGLE) {
                participants.get(i).client.register("com.example.shared", shared(policy));
            }
        }
        participants.get(4).client.register("com.prefix", Dict.of("match", "prefix"));
        participants.get(5).client.register("com..wild", Dict.of("match", "wildcard"));
    }

    private static Dict shared(InvocationPolicy policy) {
        return Dict.of("invoke", policy.wireName());
    }

    /** Decodes a generated integer into a sequence of choices. */
    private static final class ActionDecoder {
        private int remaining;

        ActionDecoder(int number) {
            this.remaining = number;
        }

        int next(int size) {
            int chosen = remaining % size;
            remaining /= size;
            return chosen;
        }
    }

    private void act(int action, InvocationPolicy policy) {
        var decoder = new ActionDecoder(action);
        int kind = decoder.next(32);
        Participant participant = participants.get(decoder.next(PARTICIPANTS));
        participant.read();
        if (kind < 10 || participant.isDisconnected) {
            kit.loop(decoder.next(LOOPS)).step();
        } else if (kind < 16) {
            call(participant, decoder);
        } else if (kind < 19) {
            continueCall(participant, decoder);
        } else if (kind < 21) {
            cancel(participant, decoder);
        } else if (kind < 23) {
            respond(participant, decoder, true);
        } else if (kind < 26) {
            respond(participant, decoder, false);
        } else if (kind == 26) {
            kit.advance(Duration.ofMillis(decoder.next(40)));
        } else if (kind < 31) {
            toggleRegistration(participant, decoder, policy);
        } else if (decoder.next(8) == 0) {
            participant.isDisconnected = true;
            participant.client.connection().disconnect();
        }
    }

    private static void call(Participant participant, ActionDecoder decoder) {
        var options = new HashMap<String, Object>();
        options.put("_routing_key", (long) decoder.next(5));
        if (decoder.next(2) == 0) {
            options.put("receive_progress", true);
        }
        boolean isProgressive = decoder.next(3) == 0;
        if (isProgressive) {
            options.put("progress", true);
        }
        if (decoder.next(2) == 0) {
            options.put("timeout", (long) decoder.next(50));
        }
        String procedure = PROCEDURES[decoder.next(PROCEDURES.length)];
        long request = participant.client.nextRequest();
        participant.calls.put(request, new SentCall(procedure, isProgressive));
        send(participant, request, options);
    }

    private static void send(Participant participant, long request, Map<String, Object> options) {
        Uri procedure = Uri.of(participant.calls.get(request).procedure);
        participant.client.send(
                new Message.Call(
                        request, Dict.of(options), procedure, participant.numbered(request)));
    }

    /** Sends a further chunk, even after the response, to simulate crossing messages. */
    private static void continueCall(Participant participant, ActionDecoder decoder) {
        List<Long> open =
                participant.calls.entrySet().stream()
                        .filter(call -> call.getValue().expectsMore)
                        .map(Map.Entry::getKey)
                        .toList();
        if (!open.isEmpty()) {
            long request = open.get(decoder.next(open.size()));
            boolean isLast = decoder.next(4) == 0;
            participant.calls.get(request).expectsMore = !isLast;
            send(participant, request, isLast ? Map.of() : Map.of("progress", true));
        }
    }

    private static void cancel(Participant participant, ActionDecoder decoder) {
        List<Long> calls = List.copyOf(participant.calls.keySet());
        if (!calls.isEmpty()) {
            long request = calls.get(decoder.next(calls.size()));
            String mode = MODES[decoder.next(3)];
            participant.calls.get(request).isSkipped |= mode.equals("skip");
            participant.client.cancel(request, mode);
        }
    }

    private static void respond(
            Participant participant, ActionDecoder decoder, boolean isProgress) {
        List<Long> invocations = List.copyOf(participant.invocations.keySet());
        if (invocations.isEmpty()) {
            return;
        }
        long invocation = invocations.get(decoder.next(invocations.size()));
        if (isProgress) {
            participant.client.send(
                    new Message.Yield(
                            invocation, Dict.of("progress", true), participant.numbered(0)));
        } else {
            respond(participant, invocation, decoder.next(2) == 0);
        }
    }

    private static void respond(Participant participant, long invocation, boolean fails) {
        participant.invocations.remove(invocation);
        Payload payload = participant.numbered(0);
        participant.client.send(
                fails
                        ? new Message.Error(
                                Message.INVOCATION,
                                invocation,
                                Dict.EMPTY,
                                Uri.of("com.example.error"),
                                payload)
                        : new Message.Yield(invocation, Dict.EMPTY, payload));
    }

    /** Unregisters or registers the shared procedure. Either request may be rejected. */
    private void toggleRegistration(
            Participant participant, ActionDecoder decoder, InvocationPolicy policy) {
        Uri shared = Uri.of("com.example.shared");
        Registration registration = kit.realm().dealer().registrations().find(shared);
        long request = participant.client.nextRequest();
        participant.client.send(
                decoder.next(2) == 0 && registration != null
                        ? new Message.Unregister(request, registration.id())
                        : new Message.Register(request, shared(policy), shared));
    }

    private void finish() {
        kit.settle();
        participants.forEach(Participant::read);
        checkThatNoInvocationOutlivesItsCall();
        for (Participant participant : participants) {
            if (!participant.isDisconnected) {
                List.copyOf(participant.invocations.keySet())
                        .forEach(invocation -> respond(participant, invocation, false));
            }
        }
        kit.settle();
        for (Participant participant : participants) {
            participant.read();
            if (!participant.isDisconnected) {
                assertThat(participant.client.connection().isClosed()).isFalse();
                assertThat(participant.calls.values()).allMatch(call -> call.isCompleted);
            }
        }
        assertThat(kit.counters().openCalls()).isZero();
        assertThat(kit.counters().timeoutsPending.sum()).isZero();
    }

    /** Asserts that interruptible callees were interrupted for all abandoned calls. */
    private void checkThatNoInvocationOutlivesItsCall() {
        for (Participant participant : participants) {
            if (participant.isInterruptible && !participant.isDisconnected) {
                assertThat(participant.invocations.values())
                        .allMatch(
                                received -> {
                                    SentCall call = received.caller.calls.get(received.call);
                                    return call.isSkipped
                                            || !call.isCompleted && !received.caller.isDisconnected;
                                });
            }
        }
    }
}
