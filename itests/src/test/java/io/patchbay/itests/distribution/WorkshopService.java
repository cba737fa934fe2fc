package io.patchbay.itests.distribution;

import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The WAMP callee behind the example API of the documentation, an inventory of tools. */
final class WorkshopService implements AutoCloseable {
    private static final Map<String, Object> CALLEE =
            Map.of("features", Map.of("call_canceling", true, "progressive_call_results", true));

    private final Client client;
    private final Map<Long, String> procedures = new HashMap<>();
    private final Map<String, Object> tools = new TreeMap<>();

    /** The details of each invocation. */
    final BlockingQueue<Map<String, Object>> details = new LinkedBlockingQueue<>();

    /** The request IDs of interrupted invocations. */
    final BlockingQueue<Object> interrupted = new LinkedBlockingQueue<>();

    private WorkshopService(Client client) {
        this.client = client;
    }

    static WorkshopService open(int port, String realm) throws IOException {
        Client client =
                Client.wrap(RawSocketClientConnection.connect(port, Format.JSON), Format.JSON);
        client.send(Wamp.HELLO, realm, Map.of("roles", Map.of("callee", CALLEE)));
        client.expect(Wamp.WELCOME);
        var workshop = new WorkshopService(client);
        for (String name : List.of("tools", "tools.add", "tools.get", "count", "never")) {
            workshop.procedures.put(client.register("com.example." + name), name);
        }
        Thread.ofPlatform().daemon().start(workshop::serve);
        return workshop;
    }

    private void serve() {
        while (true) {
            try {
                List<Object> message = client.receive();
                if (message == null) {
                    return;
                }
                if ((long) message.get(0) == Wamp.INVOCATION) {
                    details.add(Caller.dict(message.get(3)));
                    handleInvocation(message);
                } else if ((long) message.get(0) == Wamp.INTERRUPT) {
                    interrupted.add(message.get(1));
                }
            } catch (SocketTimeoutException e) {
                // Idle; keep waiting for calls.
            } catch (IOException e) {
                return;
            }
        }
    }

    private void handleInvocation(List<Object> invocation) throws IOException {
        Object request = invocation.get(1);
        List<Object> args = invocation.size() > 4 ? Caller.list(invocation.get(4)) : List.of();
        switch (procedures.get(invocation.get(2))) {
            case "tools" -> reply(request, List.copyOf(tools.values()));
            case "tools.add" -> {
                String name = String.valueOf(args.get(0));
                tools.put(name, Map.of("name", name, "shelf", args.get(1)));
                reply(request, tools.get(name));
            }
            case "tools.get" -> {
                if (args.get(0).equals("crash")) {
                    error(request, "wamp.error.runtime_error");
                } else if (tools.containsKey(String.valueOf(args.get(0)))) {
                    reply(request, tools.get(String.valueOf(args.get(0))));
                } else {
                    error(request, "com.example.error.not_found");
                }
            }
            case "count" -> {
                for (int i = 1; i < 3; i++) {
                    client.send(Wamp.YIELD, request, Map.of("progress", true), List.of(i));
                }
                reply(request, 3);
            }
            default -> {} // never responds
        }
    }

    private void reply(Object request, Object result) throws IOException {
        client.send(Wamp.YIELD, request, Map.of(), List.of(result));
    }

    private void error(Object request, String uri) throws IOException {
        client.send(
                Wamp.ERROR,
                Wamp.INVOCATION,
                request,
                Map.of(),
                uri,
                List.of(),
                Map.of("message", "there is no such tool"));
    }

    @Override
    public void close() {
        client.close();
    }
}
