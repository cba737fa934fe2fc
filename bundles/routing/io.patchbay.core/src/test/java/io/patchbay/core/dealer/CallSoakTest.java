package io.patchbay.core.dealer;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.RouterKit;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * A multithreaded soak test with random cancellations, timeouts and disconnects. Verifies that each
 * call gets exactly one response, nothing leaks, and concurrency-limited callees receive each
 * caller's calls in order.
 */
@Tag("slow")
class CallSoakTest {
    private static final int CALLS = Integer.getInteger("patchbay.soak.calls", 100_000);
    private static final int LOOPS = 3;
    private static final int CLIENTS = 12;
    private static final int MAX_PENDING = 30;
    private static final String[] POLICIES = {"roundrobin", "load", "first", "random"};
    private static final String LIMITED = "com.example.limited";
    private static final String[] PROCEDURES = {
        "com.example.roundrobin",
        "com.example.load",
        "com.example.first",
        "com.example.random",
        LIMITED,
        "com.prefix.any",
        "com.nobody"
    };
    private static final Dict ROLES =
            TestClient.roles(
                    Set.of("progressive_call_results", "progressive_call_invocations"),
                    Set.of(
                            "call_reroute",
                            "call_canceling",
                            "call_timeout",
                            "progressive_call_results",
                            "progressive_call_invocations"));
    private static final String[] ERRORS = {"com.error", "wamp.error.unavailable"};
    private static final String[] MODES = {"skip", "kill", "killnowait"};

    private final RouterKit kit = new RouterKit(1);
    private final List<DedicatedEventLoop> loops =
            IntStream.range(0, LOOPS).mapToObj(i -> new DedicatedEventLoop("soak-" + i)).toList();
    private final Queue<Throwable> errors = new ConcurrentLinkedQueue<>();
    private final Set<Client> clients = ConcurrentHashMap.newKeySet();
    private final AtomicInteger started = new AtomicInteger();
    private final AtomicLong clientIds = new AtomicLong();
    private final AtomicInteger completed = new AtomicInteger();
    private final AtomicInteger abandoned = new AtomicInteger();
    private volatile boolean isStopping;

    @AfterEach
    void stop() {
        loops.forEach(DedicatedEventLoop::stop);
    }

    /** A client that performs random actions. Confined to its event loop. */
    private final class Client implements Connection {
        private final DedicatedEventLoop loop;
        private final Random random;
        private final MessageCodec codec = new CodecCache().of(RouterKit.MSGPACK);
        private final ConnectionHandler handler;
        private final Set<Long> calls = new HashSet<>();
        private final Set<Long> invocations = new HashSet<>();

        /** Invocations of the concurrency-limited procedure, which are never declined. */
        private final Set<Long> limited = new HashSet<>();

        /** The latest request ID per caller of that procedure. */
        private final Map<Object, Long> latest = new HashMap<>();

        private final long clientId = clientIds.incrementAndGet();
        private long lastRequest;
        private long lastInvocation;
        private boolean isClosed;

        Client(DedicatedEventLoop loop, long seed) {
            this.loop = loop;
            this.random = new Random(seed);
            this.handler = kit.open(this, RouterKit.MSGPACK).orElseThrow();
            clients.add(this);
            sendToRouter(new Message.Hello(Uri.of(RouterKit.REALM), ROLES));
            for (String policy : POLICIES) {
                register("com.example." + policy, Dict.of("invoke", policy));
            }
            register(LIMITED, Dict.of(Map.of("invoke", "random", "concurrency", 2L)));
            register("com.prefix", Dict.of(Map.of("match", "prefix", "invoke", "random")));
            step();
        }

        private void register(String procedure, Dict options) {
            sendToRouter(new Message.Register(++lastRequest, options, Uri.of(procedure)));
        }

        private void sendToRouter(Message message) {
            if (!isClosed) {
                codec.encode(message);
                byte[] bytes = codec.toBytes();
                handler.receive(bytes, 0, bytes.length);
            }
        }

        /** Performs one action and schedules the next behind any incoming messages. */
        private void step() {
            if (isClosed) {
                return;
            }
            try {
                act();
            } catch (RuntimeException | AssertionError e) {
                errors.add(e);
            }
            if (isStopping) {
                loop.schedule(this::step, Duration.ofMillis(1));
            } else {
                loop.execute(this::step);
            }
        }

        private void act() {
            int kind = random.nextInt(1000);
            if (isStopping || kind < 500) {
                respondToOne();
            } else if (kind < 900) {
                call();
            } else if (kind < 960) {
                cancelOne();
            } else if (kind < 999) {
                yieldProgress();
            } else if (random.nextInt(5) == 0) {
                leave();
            }
        }

        private void call() {
            if (calls.size() >= MAX_PENDING || started.get() >= CALLS) {
                return;
            }
            started.incrementAndGet();
            var options = new HashMap<String, Object>();
            if (random.nextBoolean()) {
                options.put("timeout", (long) random.nextInt(30));
            }
            if (random.nextInt(4) == 0) {
                options.put("receive_progress", true);
            }
            boolean isProgressive = random.nextInt(8) == 0;
            if (isProgressive) {
                options.put("progress", true);
            }
            String procedure = PROCEDURES[random.nextInt(PROCEDURES.length)];
            long request = ++lastRequest;
            calls.add(request);
            sendCall(request, procedure, Dict.of(options));
            if (isProgressive) {
                sendCall(request, procedure, Dict.of("progress", true));
                sendCall(request, procedure, Dict.EMPTY);
            }
        }

        private void sendCall(long request, String procedure, Dict options) {
            boolean isLimited = procedure.equals(LIMITED);
            Payload payload = isLimited ? Payload.of(clientId, request) : Payload.EMPTY;
            sendToRouter(new Message.Call(request, options, Uri.of(procedure), payload));
        }

        private void cancelOne() {
            calls.stream()
                    .skip(random.nextInt(calls.size() + 1))
                    .findFirst()
                    .ifPresent(
                            call ->
                                    sendToRouter(
                                            new Message.Cancel(
                                                    call,
                                                    Dict.of("mode", MODES[random.nextInt(3)]))));
        }

        private void yieldProgress() {
            invocations.stream()
                    .findAny()
                    .ifPresent(
                            id ->
                                    sendToRouter(
                                            new Message.Yield(
                                                    id,
                                                    Dict.of("progress", true),
                                                    Payload.of("part"))));
        }

        private void respondToOne() {
            Long id =
                    invocations.stream()
                            .skip(isStopping ? 0 : random.nextInt(invocations.size() + 1))
                            .findFirst()
                            .orElse(null);
            if (id != null) {
                invocations.remove(id);
                boolean isLimited = limited.remove(id);
                String error = isLimited ? "com.error" : ERRORS[random.nextInt(ERRORS.length)];
                sendToRouter(
                        random.nextInt(4) > 0
                                ? new Message.Yield(id, Dict.EMPTY, Payload.of("all"))
                                : new Message.Error(
                                        Message.INVOCATION,
                                        id,
                                        Dict.EMPTY,
                                        Uri.of(error),
                                        Payload.EMPTY));
            }
        }

        private void leave() {
            end();
            if (!isStopping) {
                loop.execute(() -> new Client(loop, random.nextLong()));
            }
        }

        private void end() {
            if (!isClosed) {
                isClosed = true;
                clients.remove(this);
                abandoned.addAndGet(calls.size());
                handler.closed();
            }
        }

        private void onMessage(Message message) {
            switch (message) {
                case Message.Result m -> {
                    if (m.details().bool("progress", false)) {
                        assertThat(calls).contains(m.request());
                    } else {
                        onCompleted(m.request());
                    }
                }
                case Message.Error m when m.requestType() == Message.CALL ->
                        onCompleted(m.request());
                case Message.Invocation m -> {
                    if (m.request() > lastInvocation) {
                        lastInvocation = m.request();
                        invocations.add(m.request());
                        checkOrder(m);
                    }
                }
                case Message.Interrupt m -> {
                    if (m.options().string("mode", "").equals("killnowait")) {
                        invocations.remove(m.request());
                    }
                }
                case Message.Abort m -> throw new AssertionError(m.toString());
                default -> {}
            }
        }

        private void checkOrder(Message.Invocation invocation) {
            List<Object> args = invocation.payload().args();
            if (!args.isEmpty()) {
                limited.add(invocation.request());
                long call = (long) args.get(1);
                Long before = latest.put(args.get(0), call);
                assertThat(before == null || before < call).as("order of calls").isTrue();
            }
        }

        private void onCompleted(long request) {
            assertThat(calls.remove(request)).as("exactly one final response").isTrue();
            completed.incrementAndGet();
        }

        @Override
        public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int length) {
            byte[] bytes = Arrays.copyOf(head, headLength + length);
            System.arraycopy(tail, tailOffset, bytes, headLength, length);
            loop.execute(() -> receive(bytes));
        }

        private void receive(byte[] bytes) {
            if (!isClosed) {
                try {
                    onMessage(codec.decode(bytes, 0, bytes.length));
                } catch (RuntimeException | AssertionError e) {
                    errors.add(e);
                }
            }
        }

        @Override
        public EventLoopExecutor loop() {
            return loop;
        }

        @Override
        public ConnectionInfo info() {
            return TestClient.local();
        }

        @Override
        public int maxMessageBytes() {
            return 1 << 24;
        }

        @Override
        public long pendingBytes() {
            return 0;
        }

        @Override
        public void setReading(boolean on) {}

        @Override
        public void close(CloseReason reason) {
            loop.execute(this::end);
        }
    }

    @Test
    void completesAllCallsWithoutLeaks() {
        loops.forEach(kit::add);
        for (int i = 0; i < CLIENTS; i++) {
            DedicatedEventLoop loop = loops.get(i % LOOPS);
            long seed = i;
            loop.execute(() -> new Client(loop, seed));
        }
        await().atMost(Duration.ofMinutes(5)).until(() -> started.get() >= CALLS);
        isStopping = true;

        await().untilAsserted(
                        () ->
                                assertThat(completed.get() + abandoned.get())
                                        .isEqualTo(started.get()));
        assertThat(errors).isEmpty();
        assertThat(metrics()).containsEntry("patchbay_calls_pending", 0.0);
        assertThat(metrics()).containsEntry("patchbay_call_timeouts_pending", 0.0);
        assertThat(metrics().get("patchbay_calls_timed_out_total")).isPositive();

        new ArrayList<>(clients).forEach(client -> client.loop.execute(client::end));
        await().until(() -> metrics().get("patchbay_sessions") == 0);
        kit.close();
    }

    private Map<String, Double> metrics() {
        var values = new HashMap<String, Double>();
        kit.counters()
                .collect(
                        new MetricSource.Sink() {
                            @Override
                            public void counter(
                                    String name, String help, double value, String... labels) {
                                values.put(name, value);
                            }

                            @Override
                            public void gauge(
                                    String name, String help, double value, String... labels) {
                                values.put(name, value);
                            }
                        });
        return values;
    }
}
