package io.patchbay.core;

import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The Declarative Services component that reports {@link MissingStorage} as problems. */
@Component(
        immediate = true,
        service = {})
public final class StorageMonitor {
    private final Set<DataHolder> holders = ConcurrentHashMap.newKeySet();
    private final MissingStorage missing = new MissingStorage();
    private final ProblemReporter problems = new ProblemReporter();
    private final Router router;
    private volatile boolean isClosed;

    @Activate
    public StorageMonitor(@Reference Router router) {
        this.router = router;
        scheduleCheck();
    }

    private void scheduleCheck() {
        router.localLoop().schedule(this::check, MissingStorage.CHECK_INTERVAL);
    }

    private void check() {
        if (isClosed) {
            return;
        }
        scheduleCheck();
        List<String> mappings =
                lacks(DataHolder.Kind.BRIDGE)
                        ? router.store().map(MissingStorage::mappingsIn).orElse(List.of())
                        : List.of();
        List<String> rules =
                lacks(DataHolder.Kind.HISTORY) ? router.eventLogs().describeRules() : List.of();
        problems.replaceAll(ProblemKind.STORAGE_MISSING, missing.check(mappings, rules));
    }

    /** A node without realms accepts no events, however long its start takes. */
    private boolean lacks(DataHolder.Kind kind) {
        return router.realms().areLoaded()
                && holders.stream().noneMatch(holder -> holder.kind() == kind);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addDataHolder(DataHolder holder) {
        holders.add(holder);
    }

    void removeDataHolder(DataHolder holder) {
        holders.remove(holder);
    }

    @Deactivate
    void deactivate() {
        isClosed = true;
        problems.close();
    }
}
