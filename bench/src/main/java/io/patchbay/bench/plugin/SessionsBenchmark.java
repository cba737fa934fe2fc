package io.patchbay.bench.plugin;

import io.netty.channel.Channel;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.transport.Transport;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Fills the router with sessions, measures it, and prints one JSON line. The sessions stay open, so
 * that the caller can measure the shutdown. The system properties {@code bench.sessions}, {@code
 * bench.users} and {@code bench.ballast} (bytes per session) size the run.
 */
public final class SessionsBenchmark implements BundleActivator {
    /** Loads the classes and fills the pools, which would otherwise count as sessions. */
    private static final int WARM_UP_SESSIONS = 500;

    private final int sessions = Integer.getInteger("bench.sessions", 18_000);
    private final int users = Integer.getInteger("bench.users", 0);
    private final int ballastBytes = Integer.getInteger("bench.ballast", 0);
    private final StringJoiner report = new StringJoiner(", ", "{\"workload\": \"memory\", ", "}");

    @Override
    public void start(BundleContext context) {
        Thread.ofPlatform().name("bench").daemon().start(() -> runAndPrint(context));
    }

    @Override
    public void stop(BundleContext context) {}

    private void runAndPrint(BundleContext context) {
        put("sessions", sessions);
        put("users", users);
        put("ballast_bytes", ballastBytes);
        try {
            run(context);
        } catch (Exception e) {
            report.add(
                    "\"failure\": \"" + e.toString().replaceAll("[\"\\\\\\p{Cntrl}]", " ") + "\"");
        }
        System.out.println(report);
    }

    private void run(BundleContext context) throws Exception {
        Channel server = publicServerChannel(context);
        addUsers(context);
        var calls = new CallProbe(server);
        calls.open();
        var subscribers = new Subscribers(users);
        subscribers.open(server, WARM_UP_SESSIONS, ballastBytes);

        long heapBefore = liveHeapBytes();
        long start = System.nanoTime();
        subscribers.open(server, sessions - WARM_UP_SESSIONS, ballastBytes);
        put("connect_s", (System.nanoTime() - start) / 1e9);
        long heap = liveHeapBytes();
        put("live_heap_mb", heap / 1e6);
        put("heap_bytes_per_session", (double) (heap - heapBefore) / (sessions - WARM_UP_SESSIONS));

        subscribers.moveToCommonTopic();
        calls.p99During(() -> Thread.sleep(3000)); // compiles the path of a call
        put("idle_call_p99_ms", calls.p99During(() -> Thread.sleep(3000)));
        put("event_call_p99_ms", calls.p99During(() -> publish(calls, subscribers)));
    }

    private void publish(CallProbe calls, Subscribers subscribers) throws InterruptedException {
        long start = System.nanoTime();
        subscribers.awaitEvents(() -> calls.publish(Subscribers.COMMON_TOPIC));
        put("event_to_all_ms", (System.nanoTime() - start) / 1e6);
    }

    /** Adds users with one public key each. */
    private void addUsers(BundleContext context) throws InterruptedException {
        LocalSessions local = context.getService(context.getServiceReference(LocalSessions.class));
        var identity = new Identity("bench", Identity.TRUSTED, "local", "static", Dict.EMPTY);
        var window = new Window();
        var random = new Random(1);
        try (LocalSession admin =
                local.open(Uri.of("com.leapsight.bondy"), identity).orElseThrow()) {
            for (int i = 0; i < users; i++) {
                var key = new byte[32];
                random.nextBytes(key);
                List<String> keys = List.of(HexFormat.of().formatHex(key));
                var user = Map.of("username", Subscribers.username(i), "authorized_keys", keys);
                window.begin();
                admin.call(Uri.of("bondy.user.add"), Dict.EMPTY, Payload.of("realm1", user))
                        .whenComplete(
                                (result, failure) -> {
                                    if (failure != null) {
                                        window.fail("cannot add a user: " + failure);
                                    }
                                    window.end();
                                });
            }
            window.awaitAll();
        }
    }

    /**
     * Returns the server socket of the public listener, which the router has no reason to offer.
     */
    private static Channel publicServerChannel(BundleContext context)
            throws InvalidSyntaxException, ReflectiveOperationException {
        for (ServiceReference<Transport> reference :
                context.getServiceReferences(Transport.class, null)) {
            Transport transport = context.getService(reference);
            if (transport.name().equals("http-public")) {
                Field field = transport.getClass().getDeclaredField("listener");
                field.setAccessible(true);
                Method servers = field.getType().getDeclaredMethod("servers");
                servers.setAccessible(true);
                Stream<?> channels = (Stream<?>) servers.invoke(field.get(transport));
                return (Channel) channels.findFirst().orElseThrow();
            }
        }
        throw new IllegalStateException("the router has no public HTTP listener");
    }

    private static long liveHeapBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private void put(String name, int value) {
        report.add("\"" + name + "\": " + value);
    }

    private void put(String name, double value) {
        report.add(String.format(Locale.ROOT, "\"%s\": %.1f", name, value));
    }
}
