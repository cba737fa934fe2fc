package io.patchbay.core.broker;

import io.patchbay.core.RouterKit;
import io.patchbay.eventlog.EventLogService;
import io.patchbay.eventlog.EventLogSettings;
import io.patchbay.eventlog.Membership;
import io.patchbay.spi.cluster.Node;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.testsupport.MemoryStore;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Gives each node of a {@link RouterKit} its event logs, which replicate to each other. */
public final class EventLogFixture implements AutoCloseable {
    static final Duration EXPIRY = Duration.ofMinutes(5);

    private final RouterKit kit;
    private final Path directory;
    private final ManualLoop loop;
    private final MemoryStore store = new MemoryStore();
    private final List<EventLogService> services = new ArrayList<>();

    private InstantSource clock;

    private record Alone(
            String self, Set<String> members, Set<String> removed, Set<String> reachable)
            implements Membership {}

    public EventLogFixture(RouterKit kit, Path directory) {
        this.kit = kit;
        this.directory = directory;
        this.loop = kit.loop(0);
        this.clock = () -> Instant.ofEpochSecond(1_700_000_000, loop.nanoTime());
        start();
    }

    /** Gives later events the time of the clock that the security records use. */
    void useSystemClock() {
        clock = InstantSource.system();
    }

    MemoryStore store() {
        return store;
    }

    /** Adds members to the realm, written with single quotes. */
    public void configure(String settings) {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"authmethods\"", settings.replace('\'', '"') + ", \"authmethods\""));
    }

    void start() {
        for (RouterKit node : kit.nodes()) {
            String name = "n" + services.size();
            var settings =
                    new EventLogSettings(directory.resolve(name), Duration.ofSeconds(5), EXPIRY);
            var service =
                    new EventLogService(
                            () -> settings,
                            store,
                            new Alone(name, Set.of(), Set.of(), Set.of()),
                            loop,
                            () -> clock.instant(),
                            "boot",
                            directory.resolve(name + ".catalog"));
            service.start();
            for (int i = 0; i < services.size(); i++) {
                InMemoryChannel.open(
                        loop,
                        service,
                        new Node(name, 1),
                        loop,
                        services.get(i),
                        new Node("n" + i, 1),
                        0);
            }
            services.add(service);
            node.eventLogs().bind(service);
        }
        kit.settle();
    }

    void stop() {
        for (int i = 0; i < services.size(); i++) {
            kit.nodes().get(i).eventLogs().unbind(services.get(i));
            services.get(i).handOver();
        }
        kit.settle();
        services.forEach(EventLogService::close);
        services.clear();
        kit.settle();
    }

    @Override
    public void close() {
        kit.realms(RouterKit.OPEN_REALM);
        stop();
        kit.advance(Duration.ofSeconds(6)); // ends the timers
    }
}
