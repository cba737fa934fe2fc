package io.patchbay.itests.interop;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.jspecify.annotations.Nullable;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A process that drives a WAMP client library for the tests. It reads requests from standard input
 * and writes responses and notifications ({@code news}) to standard output, one JSON object per
 * line:
 *
 * <pre>
 * {"id":1,"op":"connect","session":1,"url":"ws://...","serializer":"json","realm":"realm1","ca":"/a.pem"}
 * {"id":1,"op":"connect",..., "login":{"method":"wampcra","authid":"joe","secret":"..."}}
 * {"id":1,"value":{"session":4711,"realm":"realm1"}}          the details of WELCOME
 * {"id":2,"op":"call","session":1,"procedure":"com.example.add","args":[1,2],"kwargs":{},"options":{}}
 * {"id":2,"error":{"uri":"wamp.error.no_such_procedure","args":[],"kwargs":{}}}
 * {"news":"event","session":1,"topic":"com.example.topic","args":[],"kwargs":{},"publication":5,"details":{}}
 * {"news":"left","session":1,"reason":"wamp.close.system_shutdown"}
 * </pre>
 *
 * <p>The methods of {@link Client} define the operations and their fields. A registered procedure
 * has one of these behaviours:
 *
 * <ul>
 *   <li>{@code echo} returns its arguments.
 *   <li>{@code fail} returns its arguments in an error.
 *   <li>{@code progress} sends each argument as a progressive result, then returns "the end".
 *   <li>{@code details} returns the invocation details.
 *   <li>{@code session} returns the callee's session ID.
 *   <li>{@code hang} sends the notification {@code invoked}, possibly {@code interrupted}, and
 *       never returns.
 * </ul>
 *
 * <p>Options and details use the names of the WAMP specification. Binary values are {@link Bytes}.
 * One process serves several sessions.
 */
final class Agent implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final TypeReference<Map<String, Object>> OBJECT = new TypeReference<>() {};
    private static final AtomicLong LAST_ID = new AtomicLong();

    private final String name;
    private final Process process;
    private final BufferedWriter requests;
    private final Map<Long, CompletableFuture<@Nullable Object>> pendingRequests =
            new ConcurrentHashMap<>();
    private final Map<Long, Consumer<Map<String, Object>>> listeners = new ConcurrentHashMap<>();
    private volatile boolean exited;

    private Agent(String name, Process process) {
        this.name = name;
        this.process = process;
        this.requests = process.outputWriter(UTF_8);
    }

    /** Starts the process and redirects its standard error to {@code log}. */
    static Agent start(
            String name, List<String> command, Map<String, String> environment, Path log) {
        var builder = new ProcessBuilder(command).redirectError(log.toFile());
        builder.environment().putAll(environment);
        try {
            var agent = new Agent(name, builder.start());
            // A virtual thread would block its carrier while it reads from a pipe.
            Thread.ofPlatform().daemon().name(name).start(agent::receive);
            return agent;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a unique session or request ID. */
    static long nextId() {
        return LAST_ID.incrementAndGet();
    }

    /** Registers the listener for a session's notifications. */
    void addListener(long session, Consumer<Map<String, Object>> listener) {
        listeners.put(session, listener);
    }

    void removeListener(long session) {
        listeners.remove(session);
    }

    CompletableFuture<@Nullable Object> request(
            String operation, long session, Map<String, ?> fields) {
        return request(nextId(), operation, session, fields);
    }

    /** Sends a request with an explicit ID, so that later requests can refer to it. */
    CompletableFuture<@Nullable Object> request(
            long id, String operation, long session, Map<String, ?> fields) {
        var message = new HashMap<String, Object>(fields);
        message.put("id", id);
        message.put("op", operation);
        message.put("session", session);
        var response = new CompletableFuture<@Nullable Object>();
        pendingRequests.put(id, response);
        write(message);
        if (exited) {
            failAll();
        }
        return response;
    }

    private void write(Map<String, Object> message) {
        try {
            synchronized (requests) {
                requests.write(JSON.writeValueAsString(message));
                requests.write('\n');
                requests.flush();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to send a request to agent " + name, e);
        }
    }

    private void receive() {
        try (BufferedReader lines = process.inputReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                handle(line);
            }
        } catch (IOException e) {
            System.err.println(name + ": " + e);
        } finally {
            exited = true;
            failAll();
        }
    }

    private void handle(String line) throws JsonProcessingException {
        Map<String, Object> message = JSON.readValue(line, OBJECT);
        if (message.containsKey("news")) {
            Consumer<Map<String, Object>> listener = listeners.get(number(message.get("session")));
            if (listener != null) {
                listener.accept(message);
            }
            return;
        }
        CompletableFuture<@Nullable Object> response =
                pendingRequests.remove(number(message.get("id")));
        if (response == null) {
            System.err.println("Agent " + name + " responded to an unknown request: " + line);
        } else if (message.get("error") instanceof Map<?, ?> error) {
            response.completeExceptionally(toException(JSON.convertValue(error, OBJECT)));
        } else {
            response.complete(message.get("value"));
        }
    }

    private static ClientException toException(Map<String, Object> error) {
        Payload payload = payload(error);
        return new ClientException(
                String.valueOf(error.get("uri")), payload.args(), payload.kwargs());
    }

    /** Extracts the {@code args} and {@code kwargs} fields of a message. */
    static Payload payload(Map<String, Object> message) {
        return new Payload(
                JSON.convertValue(message.get("args"), new TypeReference<List<Object>>() {}),
                JSON.convertValue(message.get("kwargs"), OBJECT));
    }

    static long number(@Nullable Object value) {
        return ((Number) Objects.requireNonNull(value)).longValue();
    }

    private void failAll() {
        var failure = new IllegalStateException("Agent " + name + " has exited");
        pendingRequests.values().forEach(response -> response.completeExceptionally(failure));
    }

    @Override
    public void close() {
        try {
            requests.close();
            if (!process.waitFor(5, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            process.destroyForcibly();
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
