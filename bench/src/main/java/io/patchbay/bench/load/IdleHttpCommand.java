package io.patchbay.bench.load;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

@Command(
        name = "idle-http",
        description = "Opens many idle sessions over long-poll or server-sent events.")
final class IdleHttpCommand implements Callable<Integer> {
    private static final Pattern TRANSPORT = Pattern.compile("\"transport\":\"([^\"]+)\"");
    private static final int CONCURRENT_CONNECTS = 32;
    private static final int CONNECT_SECONDS = 240;

    @Option(
            names = "--url",
            required = true,
            description = "http://host:port/wamp/longpoll or http://host:port/wamp/sse")
    private String url = "";

    @Option(names = "--sse", description = "use server-sent events instead of long-poll")
    private boolean sse;

    @Option(names = "--realm", defaultValue = "realm1", description = "default: ${DEFAULT-VALUE}")
    private String realm = "";

    @Option(names = "--sessions", defaultValue = "5000", description = "default: ${DEFAULT-VALUE}")
    private int sessions;

    @Option(names = "--hold", defaultValue = "3", description = "seconds to stay idle")
    private double holdSeconds;

    @Option(names = "--pid", required = true, description = "process ID of the router")
    private long pid;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicBoolean stopped = new AtomicBoolean();

    @Override
    public Integer call() throws Exception {
        RouterProcess router = RouterProcess.of(pid);
        var growth = new HeapGrowth(router);
        RouterProcess.Usage before = router.usage();
        int joined = connect();
        Thread.sleep(Duration.ofMillis((long) (holdSeconds * 1000)));
        Report report = new Report();
        report.put("workload", sse ? "idle-sse" : "idle-longpoll")
                .put("sessions", sessions)
                .put("joined", joined);
        growth.report(report, "heap_bytes_per_session", joined);
        // Sample after a GC, as for the baseline, so that request garbage is not counted.
        double resident = router.usage().residentBytes() - before.residentBytes();
        report.put("resident_bytes_per_session", resident / joined);
        System.out.println(report.toJson());
        stopped.set(true);
        client.shutdownNow();
        return joined == sessions ? 0 : 1;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // failed sessions are not counted as joined
    private int connect() throws InterruptedException {
        var permits = new Semaphore(CONCURRENT_CONNECTS);
        var welcomes = new CountDownLatch(sessions);
        for (int i = 0; i < sessions; i++) {
            permits.acquire();
            open().whenComplete(
                            (base, failure) -> {
                                permits.release();
                                if (failure == null) {
                                    receive(base, welcomes);
                                }
                            });
        }
        welcomes.await(CONNECT_SECONDS, TimeUnit.SECONDS);
        return sessions - (int) welcomes.getCount();
    }

    /** Opens a transport, sends HELLO and completes with the transport URL. */
    private CompletableFuture<String> open() {
        return post(url + "/open", "{\"protocols\":[\"wamp.2.json\"]}")
                .thenCompose(
                        opened -> {
                            Matcher transport = TRANSPORT.matcher(opened.body());
                            if (!transport.find()) {
                                throw new LoadRunException(opened.body());
                            }
                            String base = url + "/" + transport.group(1);
                            String hello = "[1,\"" + realm + "\",{\"roles\":{\"subscriber\":{}}}]";
                            return post(base + "/send", hello).thenApply(accepted -> base);
                        });
    }

    private CompletableFuture<HttpResponse<String>> post(String uri, String body) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(uri)).POST(BodyPublishers.ofString(body)).build();
        return client.sendAsync(request, BodyHandlers.ofString());
    }

    /** Receives messages until the run ends. */
    @SuppressWarnings("FutureReturnValueIgnored") // failed sessions are not counted as joined
    private void receive(String base, CountDownLatch welcomes) {
        if (sse) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(base + "/receive")).build();
            client.sendAsync(
                    request,
                    BodyHandlers.ofByteArrayConsumer(
                            chunk -> chunk.ifPresent(bytes -> countWelcome(bytes, welcomes))));
        } else {
            post(base + "/receive", "")
                    .thenAccept(
                            response -> {
                                if (response.body().startsWith("[2,")) {
                                    welcomes.countDown();
                                }
                                if (response.statusCode() < 300 && !stopped.get()) {
                                    receive(base, welcomes);
                                }
                            });
        }
    }

    private static void countWelcome(byte[] chunk, CountDownLatch welcomes) {
        if (new String(chunk, StandardCharsets.UTF_8).contains("data: [2,")) {
            welcomes.countDown();
        }
    }
}
