package io.patchbay.itests.hotdeploy;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.HandshakeFailedException;
import io.patchbay.itests.client.Wamp;
import io.patchbay.itests.client.WebSocketClientConnection;
import io.patchbay.itests.distribution.RouterProcess;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Publishes numbered events with acknowledgement, rejoining after a disconnect, and polls HTTP
 * resources. Records every response that a deployment must not cause.
 */
final class BackgroundTraffic implements AutoCloseable {
    private static final long PUBLISH_INTERVAL_NANOS = 5_000_000;
    private static final long POLL_INTERVAL_NANOS = 20_000_000;
    private static final AtomicLong SEQUENCE = new AtomicLong();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Thread> threads = new ArrayList<>();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> errors = ConcurrentHashMap.newKeySet();
    private final AtomicInteger disconnects = new AtomicInteger();
    private volatile boolean isRunning = true;

    @FunctionalInterface
    private interface Step {
        void run() throws Exception;
    }

    /** Starts publishing over WebSocket. */
    BackgroundTraffic publish(int port, String topic) {
        return repeat("publisher", () -> publishInSession(port, topic));
    }

    /** Starts polling a resource, which must succeed or, if allowed, ask the client to retry. */
    BackgroundTraffic poll(HttpRequest request, boolean mayBeUnavailable) {
        return repeat(
                request.uri().getPath(),
                () -> {
                    HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
                    boolean isRetry =
                            response.statusCode() == 503
                                    && response.headers().firstValue("retry-after").isPresent();
                    // A management call that is in flight when the security bundle stops is denied.
                    boolean isDenied = response.statusCode() == 403;
                    if (response.statusCode() >= 300
                            && !(mayBeUnavailable && (isRetry || isDenied))) {
                        errors.add(
                                request.uri().getPath()
                                        + ": "
                                        + response.statusCode()
                                        + " "
                                        + response.body());
                    }
                });
    }

    private BackgroundTraffic repeat(String name, Step step) {
        threads.add(
                Thread.ofPlatform()
                        .daemon()
                        .start(
                                () -> {
                                    while (isRunning) {
                                        try {
                                            step.run();
                                        } catch (Exception | AssertionError e) {
                                            errors.add(name + ": " + e);
                                        }
                                        LockSupport.parkNanos(POLL_INTERVAL_NANOS);
                                    }
                                }));
        return this;
    }

    private void publishInSession(int port, String topic) throws IOException {
        try (Client client =
                Client.wrap(WebSocketClientConnection.connect(port, Format.JSON), Format.JSON)) {
            if (!tryJoin(client)) {
                return;
            }
            while (isRunning) {
                String value = "out" + SEQUENCE.getAndIncrement();
                client.request(Wamp.PUBLISH, Map.of("acknowledge", true), topic, List.of(value));
                List<Object> response = client.receive();
                if (response == null) {
                    disconnects.incrementAndGet();
                    return;
                } else if (response.getFirst().equals(Wamp.PUBLISHED)) {
                    acknowledged.add(value);
                } else if (!response.get(4).equals("wamp.error.unavailable")) {
                    errors.add("publisher: " + response.get(4));
                }
                LockSupport.parkNanos(PUBLISH_INTERVAL_NANOS);
            }
        } catch (HandshakeFailedException e) {
            if (e.code() != 503) {
                throw e;
            }
        }
    }

    /** Returns false if a stopping core closes the connection. */
    private static boolean tryJoin(Client client) {
        try {
            client.hello();
            List<Object> response = client.receive();
            return response != null && response.getFirst().equals(Wamp.WELCOME);
        } catch (IOException e) {
            return false;
        }
    }

    /** Waits until further events have been acknowledged. */
    void awaitProgress() {
        int target = acknowledged.size() + 10;
        RouterProcess.eventually().until(() -> acknowledged.size() >= target || !errors.isEmpty());
    }

    Set<String> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    Set<String> errors() {
        return Set.copyOf(errors);
    }

    int disconnects() {
        return disconnects.get();
    }

    @Override
    public void close() throws InterruptedException {
        isRunning = false;
        for (Thread thread : threads) {
            thread.join();
        }
        http.close();
    }
}
