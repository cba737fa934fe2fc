package io.patchbay.itests.client;

import static io.patchbay.testsupport.Timeouts.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * An open-loop load generator with sessions arranged in a ring. In round-robin order, each session
 * calls its neighbour's procedure and publishes to a topic with two subscribers. Sequence numbers
 * reveal lost, duplicated and reordered messages.
 */
public final class LoadGenerator implements AutoCloseable {
    /** The distance in the ring between the two subscribers of a topic. */
    private static final int SECOND_SUBSCRIBER_OFFSET = 7;

    private final List<Member> members = new ArrayList<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final AtomicLong callsInFlight = new AtomicLong();
    private final AtomicLong eventsInFlight = new AtomicLong();
    private final AtomicLong received = new AtomicLong();
    private final Duration interval;
    private volatile boolean sending = true;
    private volatile boolean closing;
    private Thread pacer;

    /**
     * Creates an idle generator.
     *
     * @param interval the time between the sends of consecutive sessions
     */
    private LoadGenerator(Duration interval) {
        this.interval = interval;
    }

    /** Opens the sessions, cycling through the given formats, and starts sending. */
    public static LoadGenerator start(
            Client.Transport transport,
            int port,
            int sessions,
            Duration interval,
            Format... formats)
            throws IOException {
        var load = new LoadGenerator(interval);
        try {
            for (int i = 0; i < sessions; i++) {
                Format format = formats[i % formats.length];
                load.members.add(load.new Member(i, Client.join(transport, port, format)));
            }
            for (Member member : load.members) {
                member.prepare(sessions);
            }
        } catch (IOException | RuntimeException e) {
            load.close();
            throw e;
        }
        load.members.forEach(member -> Background.start(member::read));
        load.pacer = Thread.ofPlatform().daemon().name("load").start(load::pace);
        return load;
    }

    /** Returns the errors detected so far. */
    public List<String> errors() {
        return List.copyOf(errors);
    }

    /** Returns the number of results and events that have not arrived yet. */
    public long inFlight() {
        return callsInFlight.get() + eventsInFlight.get();
    }

    /** Waits until the given number of further results and events has been received. */
    public void awaitMessages(int count) {
        long target = received.get() + count;
        await().until(() -> received.get() >= target);
    }

    /** Stops sending. Messages in flight may still arrive. */
    public void stopSending() throws InterruptedException {
        sending = false;
        pacer.join();
    }

    private void pace() {
        long next = System.nanoTime();
        try {
            for (int tick = 0; sending; tick++) {
                while (System.nanoTime() - next < 0) {
                    LockSupport.parkNanos(next - System.nanoTime());
                }
                members.get(tick % members.size()).callAndPublish();
                next += interval.toNanos();
            }
        } catch (IOException e) {
            errors.add("cannot send: " + e);
        }
    }

    @Override
    public void close() {
        closing = true;
        sending = false;
        members.forEach(member -> member.client.close());
    }

    private final class Member {
        private final int index;
        private final Client client;
        private final Map<Long, Long> nextEvents = new HashMap<>();
        private long nextCall;
        private long nextPublication;
        private long nextResult;
        private long nextInvocation;
        private String procedure = "";
        private String topic = "";

        private Member(int index, Client client) {
            this.index = index;
            this.client = client;
        }

        private void prepare(int sessions) throws IOException {
            client.register(procedureOf(index));
            nextEvents.put(client.subscribe(topicOf(index)), 0L);
            nextEvents.put(
                    client.subscribe(topicOf((index + SECOND_SUBSCRIBER_OFFSET) % sessions)), 0L);
            procedure = procedureOf((index + 1) % sessions);
            topic = topicOf((index + 2) % sessions);
        }

        private static String procedureOf(int index) {
            return "com.example.load.procedure" + index;
        }

        private static String topicOf(int index) {
            return "com.example.load.topic" + index;
        }

        private void callAndPublish() throws IOException {
            callsInFlight.incrementAndGet();
            List<Object> call = List.of(nextCall++);
            client.request(Wamp.CALL, Map.of(), procedure, call);
            eventsInFlight.addAndGet(2);
            List<Object> publication = List.of(nextPublication++);
            client.request(Wamp.PUBLISH, Map.of(), topic, publication);
        }

        private void read() {
            try {
                for (List<Object> m = client.receive(); m != null; m = client.receive()) {
                    handle(m);
                }
                recordError("ended");
            } catch (IOException | RuntimeException e) {
                recordError(e.toString());
            }
        }

        private void handle(List<Object> message) throws IOException {
            switch ((int) (long) message.get(0)) {
                case (int) Wamp.INVOCATION -> {
                    nextInvocation = checkSequence(nextInvocation, message, 4);
                    client.send(Wamp.YIELD, message.get(1), Map.of(), message.get(4));
                }
                case (int) Wamp.RESULT -> {
                    nextResult = checkSequence(nextResult, message, 3);
                    callsInFlight.decrementAndGet();
                    received.incrementAndGet();
                }
                case (int) Wamp.EVENT -> {
                    long subscription = (long) message.get(1);
                    nextEvents.compute(subscription, (id, next) -> checkSequence(next, message, 4));
                    eventsInFlight.decrementAndGet();
                    received.incrementAndGet();
                }
                default -> recordError("unexpected message " + message);
            }
        }

        private long checkSequence(long expected, List<Object> message, int argsIndex) {
            long sequence = (long) ((List<?>) message.get(argsIndex)).get(0);
            if (sequence != expected) {
                recordError("expected sequence number " + expected + " but received " + message);
            }
            return sequence + 1;
        }

        private void recordError(String description) {
            if (!closing) {
                errors.add("session " + index + ": " + description);
            }
        }
    }
}
