package io.patchbay.cli.instance;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.cli.command.Command;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Invocation;
import io.patchbay.cli.command.Option;
import io.patchbay.cli.command.Terminal;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.Connection;
import io.patchbay.cli.wamp.Arguments;
import io.patchbay.cli.wamp.Credentials;
import io.patchbay.cli.wamp.WampErrorException;
import io.patchbay.cli.wamp.WampSession;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.crypto.RandomSecrets;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@code demo} command: a temporary router with the services, traffic, REST API and webhook of
 * a small shop, and a chat page.
 */
public final class Demo {
    private static final Option DURATION =
            Option.of("--duration", "DURATION", "Stop after this time; 0 to run until Ctrl-C.")
                    .withDefault("0s");
    private static final String REALM = "realm1";
    private static final String SAMPLE_PLUGIN = "connectors/io.patchbay.bridge.avro.jar";
    private static final String CLIENT = "patchbay-client.js";
    private static final String PREFIX = "com.example.";
    private static final Map<String, Integer> PRICES =
            new TreeMap<>(Map.of("cake", 4, "coffee", 3, "tea", 2));
    private static final Duration TRAFFIC_INTERVAL = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int PASSWORD_BYTES = 12;

    /** The share of requests that fail on purpose, as one in so many. */
    private static final int FAILURE_PERIOD = 25;

    /** The number of requests from one read of the event history to the next. */
    private static final int HISTORY_PERIOD = 10;

    private final Random random = new Random();
    private final AtomicLong orders = new AtomicLong();
    private final Set<String> rejectedEvents = ConcurrentHashMap.newKeySet();
    private final AtomicLong deliveries = new AtomicLong();
    private String position = "";

    private Demo() {}

    public static Command command() {
        return Command.of(
                        "demo",
                        "Run a temporary router with sample services, traffic, a REST API, a bridge and a chat.")
                .details(
                        "It listens on free loopback ports, and its files are deleted when it stops.")
                .options(DURATION)
                .runs(invocation -> new Demo().run(invocation));
    }

    private void run(Invocation invocation) throws IOException, InterruptedException {
        Duration duration = invocation.getDuration(DURATION);
        String password = RandomSecrets.base64Url(PASSWORD_BYTES);
        HttpServer webhook =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0),
                        0,
                        "/",
                        this::receiveWebhook);
        webhook.start();
        try (var demo = new TemporaryInstance(invocation.environment())) {
            demo.write("apis.json", TemporaryInstance.resource("apis.json"));
            demo.write(
                    "bridges.json",
                    TemporaryInstance.resource("bridges.json")
                            .replace("PORT", Integer.toString(webhook.getAddress().getPort())));
            serveChat(demo);
            demo.deploy(demo.environment().home().resolve(SAMPLE_PLUGIN));
            demo.start(Map.of("PATCHBAY_ADMIN_PASSWORD", password));
            URI url = URI.create(demo.instance().url(Connection.URL, "websocket"));
            configure(url, password);
            try (WampSession shop = join(url, REALM, "shop", password);
                    WampSession customer = join(url, REALM, "alice", password)) {
                provideServices(shop);
                customer.subscribe(
                        PREFIX + "order.", Map.of("match", "prefix"), (details, event) -> {});
                printInstructions(invocation.terminal(), demo, url, password);
                long start = System.nanoTime();
                for (long step = 0;
                        duration.isZero() || System.nanoTime() - start < duration.toNanos();
                        step++) {
                    sendRequest(customer, step);
                    Thread.sleep(TRAFFIC_INTERVAL.multipliedBy(1 + random.nextInt(2)));
                }
            } catch (CommandException | IOException e) {
                if (!demo.isDestroyed()) {
                    throw e;
                }
            }
        } catch (WampErrorException e) {
            throw CommandException.failure(
                    "the sample services failed to start: " + e.getMessage());
        } finally {
            webhook.stop(0);
        }
    }

    private static void serveChat(TemporaryInstance demo) throws IOException {
        Path directory = Files.createDirectory(demo.environment().base().resolve("web"));
        Path home = demo.environment().home();
        for (String file : List.of("index.html", "page.js", "style.css")) {
            Files.copy(home.resolve("docs/examples/chat/web/" + file), directory.resolve(file));
        }
        Files.copy(home.resolve("sdk/typescript/dist/" + CLIENT), directory.resolve(CLIENT));
        demo.write("io.patchbay.staticfiles-chat.cfg", "directory = web\npath = /chat\n");
    }

    /** Sets the passwords and loads the contracts, which also gives the audit log some entries. */
    private static void configure(URI url, String password)
            throws IOException, InterruptedException {
        try (WampSession admin = join(url, RealmDirectory.MASTER.toString(), "admin", password)) {
            for (String user : List.of("shop", "alice")) {
                var change = new Arguments(List.of(REALM, user, password), Map.of());
                admin.call("bondy.user.change_password", Map.of(), change, progress -> {});
            }
            Object contracts = Values.parse(TemporaryInstance.resource("contracts.json"));
            admin.call("bondy.interface.load", Map.of(), Arguments.of(contracts), progress -> {});
        }
    }

    private static WampSession join(URI url, String realm, String user, String password)
            throws IOException, InterruptedException {
        var credentials =
                new Credentials(
                        Map.of("authmethods", List.of("password"), "authid", user), password);
        return WampSession.open(url, Optional.empty(), realm, credentials, TIMEOUT);
    }

    private void provideServices(WampSession shop) throws IOException, InterruptedException {
        provide(shop, "add", (details, call) -> Arguments.of(sum(call.args())));
        provide(shop, "menu", (details, call) -> Arguments.of(PRICES));
        provide(shop, "refund", (details, call) -> Arguments.of("refunded"));
        provide(shop, "order", (details, call) -> placeOrder(shop, call.args()));
    }

    private static void provide(WampSession shop, String name, WampSession.Callee callee)
            throws IOException, InterruptedException {
        shop.register(PREFIX + name, Map.of(), callee, () -> {});
    }

    private static long sum(List<?> terms) {
        return terms.stream().mapToLong(term -> ((Number) term).longValue()).sum();
    }

    private Arguments placeOrder(WampSession shop, List<?> args)
            throws IOException, InterruptedException {
        String item = args.isEmpty() ? "" : Values.text(args.getFirst());
        Integer price = PRICES.get(item);
        if (price == null) {
            throw new WampErrorException(
                    PREFIX + "error.unknown_item",
                    Arguments.of("expected one of " + PRICES.keySet()));
        }
        var order =
                new TreeMap<String, Object>(
                        Map.of("id", orders.incrementAndGet(), "item", item, "price", price));
        shop.publish(PREFIX + "order.created", Map.of(), new Arguments(List.of(), order));
        return Arguments.of(order);
    }

    private void sendRequest(WampSession customer, long step)
            throws IOException, InterruptedException {
        String procedure =
                step % FAILURE_PERIOD == FAILURE_PERIOD - 1
                        ? "refund"
                        : step % 2 == 0 ? "order" : "menu";
        String item = List.copyOf(PRICES.keySet()).get(random.nextInt(PRICES.size()));
        try {
            if (step % HISTORY_PERIOD == 0) {
                readOrders(customer);
            }
            customer.call(PREFIX + procedure, Map.of(), Arguments.of(item), progress -> {});
        } catch (WampErrorException e) {
            // Refunds are denied on purpose, and the user may revoke further permissions.
        }
    }

    /** Advances a durable subscription, which acknowledges the events of the previous read. */
    private void readOrders(WampSession customer) throws IOException, InterruptedException {
        Map<String, Object> options =
                position.isEmpty()
                        ? Map.of("name", "receipts", "start", "earliest")
                        : Map.of("name", "receipts", "after", position, "wait", 0);
        var read = new Arguments(List.of(PREFIX + "order.created"), options);
        Arguments result = customer.call("wamp.history.read", Map.of(), read, progress -> {});
        position = Values.text(result.args().getFirst(), "position");
    }

    /** Rejects some events once, so that they become dead letters whose replay succeeds. */
    private void receiveWebhook(HttpExchange exchange) throws IOException {
        try (exchange) {
            String id = String.valueOf(exchange.getRequestHeaders().getFirst("webhook-id"));
            boolean isRejected =
                    !rejectedEvents.remove(id)
                            && deliveries.getAndIncrement() % FAILURE_PERIOD == 0
                            && rejectedEvents.add(id);
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(isRejected ? 422 : 204, -1);
        }
    }

    private static void printInstructions(
            Terminal terminal, TemporaryInstance demo, URI websocket, String password)
            throws IOException {
        terminal.println("The demo router is running:\n\n");
        LifecycleCommands.printEndpoints(terminal, demo.instance());
        terminal.println(
                """

            Log in to the console as admin with the password %s
            In its playground, the user alice has the same password.

            Open the chat in two browser tabs: http://%s/chat/

            In another terminal, try:

              export PATCHBAY_BASE='%s' PATCHBAY_CONTEXT=local PATH='%s':"$PATH"
              patchbay call com.example.add 2 3
              patchbay subscribe com.example.order. --match prefix
              patchbay call com.example.refund
              patchbay grant check anonymous call com.example.refund
              patchbay bridge list --watch
              patchbay bridge dead-letter replay orders
              curl http://%s/shop/menu

            Press Ctrl-C to stop the demo and delete its files.
            """
                        .formatted(
                                password,
                                websocket.getAuthority(),
                                demo.environment().base(),
                                demo.environment().home().resolve("bin"),
                                websocket.getAuthority()));
    }
}
