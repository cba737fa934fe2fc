package io.patchbay.itests.autobahn;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.crossbar.autobahn.wamp.exceptions.ApplicationError;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * The autobahn-java agent. Serves newline-delimited JSON requests until standard input closes. The
 * protocol is documented in {@code Agent} in the interop tests.
 */
public final class Main {
    private static final String BYTES = "$bytes";

    private final ObjectMapper json = new ObjectMapper();
    private final Map<Object, ClientSession> sessions = new ConcurrentHashMap<>();
    private final PrintStream out;

    private Main(PrintStream out) {
        this.out = out;
    }

    public static void main(String[] arguments) throws IOException {
        var main = new Main(new PrintStream(System.out, true, UTF_8));
        System.setOut(System.err); // keep library output out of the protocol stream
        var in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            main.receive(line);
        }
        System.exit(0);
    }

    private void receive(String line) throws IOException {
        Map<String, Object> request = json.readValue(line, new TypeReference<>() {});
        request.replaceAll((key, value) -> toLibrary(value));
        CompletableFuture<?> response;
        try {
            response = perform(request);
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        response.whenComplete((value, failure) -> respond(request.get("id"), value, failure));
    }

    private CompletableFuture<?> perform(Map<String, Object> request) {
        Object sessionNumber = request.get("session");
        if (!request.get("op").equals("connect")) {
            return sessions.get(sessionNumber).perform(request);
        }
        var session =
                new ClientSession(notification -> sendNotification(sessionNumber, notification));
        sessions.put(sessionNumber, session);
        return session.connect(
                (String) request.get("url"),
                (String) request.get("serializer"),
                (String) request.get("realm"));
    }

    private void sendNotification(Object session, Map<String, Object> notification) {
        var message = new HashMap<>(notification);
        message.put("session", session);
        write(message);
    }

    private void respond(Object id, Object value, Throwable failure) {
        var message = new HashMap<String, Object>();
        message.put("id", id);
        switch (failure) {
            case null -> message.put("value", value);
            case CompletionException e when e.getCause() instanceof ApplicationError error ->
                    message.put("error", errorFields(error));
            case ApplicationError error -> message.put("error", errorFields(error));
            default ->
                    message.put(
                            "error",
                            Map.of("uri", "", "args", List.of(failure + ""), "kwargs", Map.of()));
        }
        write(message);
    }

    private static Map<String, Object> errorFields(ApplicationError error) {
        return Map.of(
                "uri", error.getMessage(),
                "args", error.args == null ? List.of() : error.args,
                "kwargs", error.kwargs == null ? Map.of() : error.kwargs);
    }

    private void write(Object message) {
        try {
            out.println(json.writeValueAsString(toTest(message)));
        } catch (IOException e) {
            System.err.println(e);
        }
    }

    private static Object toLibrary(Object value) {
        return value instanceof Map<?, ?> map && map.containsKey(BYTES)
                ? Base64.getDecoder().decode((String) map.get(BYTES))
                : mapElements(value, Main::toLibrary);
    }

    private static Object toTest(Object value) {
        return switch (value) {
            case byte[] bytes -> Map.of(BYTES, Base64.getEncoder().encodeToString(bytes));
            case Float number -> number.doubleValue(); // prints with full precision
            case null, default -> mapElements(value, Main::toTest);
        };
    }

    private static Object mapElements(Object value, UnaryOperator<Object> conversion) {
        return switch (value) {
            case List<?> list -> Arrays.asList(list.stream().map(conversion).toArray());
            case Map<?, ?> map -> {
                var converted = new LinkedHashMap<Object, Object>();
                map.forEach((key, v) -> converted.put(key, conversion.apply(v)));
                yield converted;
            }
            case null, default -> value;
        };
    }
}
