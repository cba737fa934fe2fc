package io.patchbay.traffic;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.spi.traffic.TrafficSource;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.support.log.ClientFailure;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;

/** Observes the realms of this node, and provides the procedures that report on all nodes. */
@Component(name = "io.patchbay.traffic", immediate = true)
public final class TrafficComponent implements ManagementProcedures {
    private static final Duration TICK = Duration.ofSeconds(1);

    private final DedicatedEventLoop worker = new DedicatedEventLoop("patchbay-traffic");
    private final NodeTraffic node;
    private final QueryWorker queries = new QueryWorker(worker);
    private final List<ListenerRegistration> listeners;

    @Activate
    public TrafficComponent(@Reference TrafficSource source, @Reference LocalSessions sessions) {

        this.node = new NodeTraffic(source);

        this.listeners = List.of(sessions.watch(node), ClientFailure.listen(node::onFailure));

        worker.execute(this::tick);
    }

    private void tick() {
        try {
            worker.schedule(this::tick, TICK);
        } catch (RejectedExecutionException stopped) {
            return;
        }
        node.tick();
    }

    @Override
    public List<ManagementProcedure> procedures() {
        return Stream.concat(
                        new TrafficProcedures(node, queries).procedures().stream(),
                        new TraceProcedures(node, queries).procedures().stream())
                .toList();
    }

    @Deactivate
    void deactivate() {

        listeners.forEach(ListenerRegistration::close);
        node.close();
        worker.stopAndAwait();
    }
}
