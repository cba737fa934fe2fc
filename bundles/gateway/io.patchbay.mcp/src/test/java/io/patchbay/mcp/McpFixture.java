package io.patchbay.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.contract.Catalog;
import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.PayloadSchema;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** An endpoint on a manual loop, and its HTTP clients. JSON is written with single quotes. */
abstract class McpFixture {
    static final String URL = "https://shop.test/mcp";
    static final String INITIALIZE = "{'jsonrpc':'2.0','id':0,'method':'initialize'}";

    private static final ConnectionInfo CONNECTION =
            new ConnectionInfo(
                    "http", "test", new InetSocketAddress("127.0.0.1", 1), false, List.of());

    final ManualLoop loop = new ManualLoop();
    final FakeRealm realm = new FakeRealm(loop);
    final FakeCatalog catalog = new FakeCatalog();
    final McpMetrics metrics = new McpMetrics("test");
    McpEndpoint endpoint = newEndpoint(Map.of());

    static McpSettings settings(Map<String, String> overrides) {
        var properties = new HashMap<String, Object>();
        properties.put("realm", "shop");
        properties.put("url", URL);
        properties.put("authorization.servers", "https://id.test");
        properties.putAll(overrides);
        return SettingsBinder.bind(McpSettings.class, properties);
    }

    final McpEndpoint newEndpoint(Map<String, String> overrides) {
        return new McpEndpoint(settings(overrides), realm, catalog, metrics, "1");
    }

    static JsonNode json(String text) {
        return parse(text.replace('\'', '"'));
    }

    static JsonNode parse(String text) {
        try {
            return new ObjectMapper().readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SuppressWarnings("unchecked") // The text is a JSON object.
    static Map<String, Object> map(String text) {
        return new ObjectMapper().convertValue(json(text), Map.class);
    }

    static String token(String user, String claims) {
        byte[] payload = json(claims).toString().getBytes(UTF_8);
        return "header." + Base64.getUrlEncoder().encodeToString(payload) + "." + user;
    }

    static String token(String user, int serial) {
        return token(user, "{'iss':'id','aud':'%s','jti':%d}".formatted(URL, serial));
    }

    Client connect(String user) {
        var client = new Client(token(user, 1));
        client.headers.put(
                "mcp-session-id", client.send("POST", INITIALIZE).header("mcp-session-id"));
        return client;
    }

    static final class FakeCatalog implements Catalog {
        private final List<Contract> contracts = new ArrayList<>();
        private final List<Consumer<Uri>> listeners = new ArrayList<>();

        private static Contract contract(
                Contract.Kind kind, String uri, MatchPolicy match, String extensions) {
            var any = PayloadSchema.ANY;
            return new Contract(
                    kind, Uri.of(uri), match, "", any, any, List.of(), false, map(extensions));
        }

        void add(Contract.Kind kind, String uri, MatchPolicy match, String extensions) {
            add(contract(kind, uri, match, extensions));
        }

        void add(Contract... added) {
            contracts.addAll(List.of(added));
            listeners.forEach(listener -> listener.accept(Uri.of("shop")));
        }

        void add(Contract.Kind kind, String... uris) {
            add(
                    Stream.of(uris)
                            .map(uri -> contract(kind, uri, MatchPolicy.EXACT, "{}"))
                            .toArray(Contract[]::new));
        }

        @Override
        public List<Contract> list(Uri realm, Contract.Kind kind) {
            return contracts.stream().filter(contract -> contract.kind() == kind).toList();
        }

        @Override
        public Optional<Contract> find(Uri realm, Contract.Kind kind, Uri uri) {
            return list(realm, kind).stream()
                    .filter(contract -> contract.match().matches(contract.uri(), uri))
                    .min(Comparator.comparing(contract -> contract.match() != MatchPolicy.EXACT));
        }

        @Override
        public ListenerRegistration listen(Consumer<Uri> listener) {
            listeners.add(listener);
            return () -> listeners.remove(listener);
        }
    }

    final class Client {
        final Map<String, String> headers = new HashMap<>();
        int lastId;

        Client(String token) {
            headers.put("content-type", "application/json");
            headers.put("accept", "application/json, text/event-stream");
            useToken(token);
        }

        void useToken(String token) {
            headers.put("authorization", "Bearer " + token);
        }

        Exchange send(String method, String body) {
            var values = new HashMap<String, List<String>>();
            headers.forEach((name, value) -> values.put(name, List.of(value)));
            var exchange = new Exchange(body.replace('\'', '"'));
            var head = new HttpRequest(method, "/mcp", Map.of(), values, new byte[0], CONNECTION);
            endpoint.handle(
                            new HttpRequest(
                                    method,
                                    head.target(),
                                    "/mcp",
                                    Map.of(),
                                    values,
                                    new byte[0],
                                    CONNECTION,
                                    exchange))
                    .thenAccept(exchange::onResponse);
            loop.runUntilIdle();
            return exchange;
        }

        Exchange request(String method, String params) {
            String format = "{'jsonrpc':'2.0','id':%d,'method':'%s','params':%s}";
            return send("POST", format.formatted(++lastId, method, params));
        }

        JsonNode result(String method, String params) {
            return request(method, params).message().required("result");
        }

        int ping() {
            return request("ping", "{}").status();
        }

        void cancel(Object id) {
            String format =
                    "{'jsonrpc':'2.0','method':'notifications/cancelled','params':{'requestId':%s}}";
            send("POST", format.formatted(id));
        }

        Exchange listen() {
            return send("GET", "");
        }
    }

    /** Reads a streamed response only when the test asks for its events. */
    final class Exchange implements HttpExchange, Flow.Subscriber<ByteBuffer> {
        boolean hasReadBody;

        private final String body;
        private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();
        private final CompletableFuture<Void> aborted = new CompletableFuture<>();
        private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
        private final StringBuilder streamed = new StringBuilder();
        private boolean hasEnded;

        Exchange(String body) {
            this.body = body;
        }

        private void onResponse(HttpResponse head) {
            response.complete(head);
            head.stream().ifPresent(stream -> stream.subscribe(this));
        }

        private HttpResponse response() {
            loop.runUntilIdle();
            return response.resultNow();
        }

        int status() {
            return response().status();
        }

        String header(String name) {
            return String.join(",", response().headers().getOrDefault(name, List.of()));
        }

        JsonNode message() {
            return parse(new String(response().body(), UTF_8));
        }

        List<JsonNode> events() {
            loop.runUntilIdle();
            subscription.resultNow().request(Long.MAX_VALUE);
            loop.runUntilIdle();
            return streamed.toString()
                    .lines()
                    .filter(line -> line.startsWith("data: "))
                    .map(line -> parse(line.substring("data: ".length())))
                    .toList();
        }

        boolean hasEnded() {
            events();
            return hasEnded;
        }

        void disconnect() {
            aborted.complete(null);
            loop.runUntilIdle();
        }

        @Override
        public CompletionStage<byte[]> readBody() {
            hasReadBody = true;
            return CompletableFuture.completedStage(body.getBytes(UTF_8));
        }

        @Override
        public Flow.Publisher<ByteBuffer> body() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean reserveMemory(long bytes) {
            return realm.hasMemory;
        }

        @Override
        public Optional<EventLoopExecutor> loop() {
            return Optional.of(loop);
        }

        @Override
        public void onAbort(Runnable task) {
            aborted.thenRun(task);
        }

        @Override
        public void onSubscribe(Flow.Subscription opened) {
            subscription.complete(opened);
        }

        @Override
        public void onNext(ByteBuffer chunk) {
            streamed.append(UTF_8.decode(chunk));
        }

        @Override
        public void onError(Throwable failure) {
            throw new AssertionError(failure);
        }

        @Override
        public void onComplete() {
            hasEnded = true;
        }
    }
}
