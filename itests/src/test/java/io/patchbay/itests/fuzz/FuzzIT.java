package io.patchbay.itests.fuzz;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.WebSocketClientConnection;
import io.patchbay.itests.distribution.RouterProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Fuzzes RawSocket and WebSocket with each format. {@code -Dpatchbay.fuzz.seconds} sets the
 * duration (default 10), and {@code -Dpatchbay.fuzz.seed} selects other inputs.
 */
@Tag("extended")
class FuzzIT {
    private static final Duration DURATION =
            Duration.ofSeconds(Integer.getInteger("patchbay.fuzz.seconds", 10));
    private static final long SEED = Long.getLong("patchbay.fuzz.seed", 1);
    private static final int GC_RUNS = 3;

    /** Encoding deeply nested values would overflow the default thread stack. */
    private static final long STACK_BYTES = 64L << 20;

    @TempDir private Path folder;

    @Test
    void malformedInputDoesNotAffectOtherSessions() throws Exception {
        System.out.println("-Dpatchbay.fuzz.seed=" + SEED);
        try (var router =
                RouterProcess.in(
                        folder,
                        "-Dio.netty.leakDetection.level=paranoid",
                        "-Dio.netty.leakDetection.targetRecords=10",
                        "-Xmx256m")) {
            shortenTimeouts(router);
            router.start();
            List<CanarySession> canaries = joinCanaries(router);
            try {
                double registrations = router.metric("patchbay_realm_registrations");
                double subscriptions = router.metric("patchbay_realm_subscriptions");
                fuzz(router, canaries);
                assertStateReleased(router, canaries, registrations, subscriptions);
                assertNoLeaksOrErrors(router, canaries);
            } finally {
                canaries.forEach(CanarySession::close);
            }
        }
    }

    /** Shortens the timeouts so that incomplete handshakes and frames expire during the test. */
    private static void shortenTimeouts(RouterProcess router) throws IOException {
        Files.writeString(
                router.etc("io.patchbay.core.cfg"),
                "hello.timeout = 5s\ngoodbye.timeout = 500ms\n");
        append(
                router.etc("io.patchbay.transport.rawsocket-default.cfg"),
                "\nhandshake.timeout = 5s\nframe.timeout = 5s\n");
        append(router.etc("io.patchbay.transport.websocket.cfg"), "\nframe.timeout = 5s\n");
        append(
                router.etc("io.patchbay.http-public.cfg"),
                "\nrequest.timeout = 5s\nidle.timeout = 5s\n");
    }

    private static void append(Path file, String text) throws IOException {
        Files.writeString(file, Files.readString(file) + text);
    }

    private static List<CanarySession> joinCanaries(RouterProcess router) throws IOException {
        var canaries = new ArrayList<CanarySession>();
        for (Format format : Format.values()) {
            canaries.add(
                    CanarySession.join(
                            RawSocketClientConnection::connect,
                            port(router, "rawsocket-default"),
                            format));
            canaries.add(
                    CanarySession.join(
                            WebSocketClientConnection::connect,
                            port(router, "http-public"),
                            format));
        }
        return canaries;
    }

    private static int port(RouterProcess router, String listener) {
        return router.port(listener);
    }

    private static void fuzz(RouterProcess router, List<CanarySession> canaries) throws Exception {
        var random = new Random(SEED);
        long deadline = System.nanoTime() + DURATION.toNanos();
        var largeStackThreads = Thread.ofPlatform().daemon().stackSize(STACK_BYTES).factory();
        try (ExecutorService threads = Executors.newCachedThreadPool(largeStackThreads)) {
            var fuzzers = new ArrayList<Future<Integer>>();
            for (Format format : Format.values()) {
                fuzzers.add(
                        threads.submit(
                                fuzzTask(
                                        new RawSocketFuzzTransport(),
                                        port(router, "rawsocket-default"),
                                        format,
                                        random.nextLong(),
                                        deadline)));
                fuzzers.add(
                        threads.submit(
                                fuzzTask(
                                        new WebSocketFuzzTransport(),
                                        port(router, "http-public"),
                                        format,
                                        random.nextLong(),
                                        deadline)));
            }
            var calls = new ArrayList<Future<?>>();
            for (CanarySession canary : canaries) {
                calls.add(threads.submit(() -> callUntil(canary, deadline)));
            }
            int messages = 0;
            for (Future<Integer> fuzzer : fuzzers) {
                messages += get(fuzzer, router);
            }
            for (Future<?> call : calls) {
                get(call, router);
            }
            System.out.printf(
                    "%d fuzzed messages sent; canary sessions received %d results and"
                            + " %d events%n",
                    messages,
                    canaries.stream().mapToLong(CanarySession::results).sum(),
                    canaries.stream().mapToLong(CanarySession::events).sum());
        }
    }

    private static <T> T get(Future<T> future, RouterProcess router) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new AssertionError("Router log:\n" + router.log(), e.getCause());
        }
    }

    private static Callable<Integer> fuzzTask(
            FuzzTransport transport, int port, Format format, long seed, long deadline) {
        return () -> {
            var seeds = new Random(seed);
            int messages = 0;
            while (System.nanoTime() - deadline < 0) {
                messages += new FuzzClient(transport, port, format, seeds.nextLong()).run();
            }
            return messages;
        };
    }

    private static Void callUntil(CanarySession canary, long deadline) throws IOException {
        while (System.nanoTime() - deadline < 0) {
            canary.call();
        }
        return null;
    }

    private static void assertStateReleased(
            RouterProcess router,
            List<CanarySession> canaries,
            double registrations,
            double subscriptions) {
        eventually()
                .untilAsserted(
                        () -> {
                            // A canary answers pings only while it reads.
                            for (CanarySession canary : canaries) {
                                canary.call();
                            }
                            assertThat(router.metric("patchbay_sessions"))
                                    .isEqualTo(canaries.size());
                            assertThat(router.metric("patchbay_transport_connections"))
                                    .isEqualTo(canaries.size());
                            assertThat(router.metric("patchbay_connections_active"))
                                    .isEqualTo(canaries.size());
                            assertThat(router.metric("patchbay_realm_registrations"))
                                    .isEqualTo(registrations);
                            assertThat(router.metric("patchbay_realm_subscriptions"))
                                    .isEqualTo(subscriptions);
                            assertThat(router.metric("patchbay_calls_pending")).isZero();
                        });
    }

    /**
     * Alternates GC and traffic, because Netty reports a leaked buffer only on an allocation after
     * it was collected.
     */
    private static void assertNoLeaksOrErrors(RouterProcess router, List<CanarySession> canaries)
            throws Exception {
        for (int i = 0; i < GC_RUNS; i++) {
            collectGarbage(router);
            for (CanarySession canary : canaries) {
                canary.call();
            }
        }
        assertThat(router.metric("patchbay_internal_errors_total")).isZero();
        assertThat(router.log()).doesNotContain("LEAK", "ERROR", "Exception");
    }

    private static void collectGarbage(RouterProcess router) throws Exception {
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        String pid = Long.toString(router.handle().pid());
        int code =
                new ProcessBuilder(jcmd.toString(), pid, "GC.run")
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor();
        assertThat(code).isZero();
    }
}
