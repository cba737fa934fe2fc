package io.patchbay.bridge.inbound;

import io.patchbay.api.bridge.Source;
import io.patchbay.bridge.convert.InboundConverter;
import io.patchbay.bridge.mapping.BridgeContext;
import io.patchbay.bridge.mapping.ConnectionSupervisor;
import io.patchbay.bridge.mapping.Resources;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.mapping.SupervisedConnection;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.bridge.support.SerialTask;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs one shard of a former mapping until it has published the records that the broker holds for
 * it, and then deletes its state at the broker.
 */
public final class SourceRelease extends InboundMapping {
    private static final long POLL_NANOS = 100_000_000;

    private final int shard;
    private final Callable<Boolean> usageCheck;
    private volatile boolean isInUse;
    private volatile boolean isDone;

    /**
     * Creates a release without starting it.
     *
     * @param spec the former mapping
     * @param successor the running mapping of the same name, which gets the counts and dead letters
     * @param usageCheck returns whether a mapping uses the state through another address; blocks
     */
    public SourceRelease(
            MappingSpec spec,
            int shard,
            ConnectionSupervisor link,
            BridgeContext context,
            SourceHistory history,
            @Nullable RunningMapping successor,
            Callable<Boolean> usageCheck)
            throws IOException {
        super(
                spec.withPaused(false),
                link,
                context,
                successor == null ? new MappingStats() : successor.stats,
                history,
                successor == null ? null : successor.deadLetters);
        this.shard = shard;
        this.usageCheck = usageCheck;
    }

    /** Returns whether the release has ended without an effect, because the state is in use. */
    public boolean isInUse() {
        return isInUse;
    }

    public boolean isDone() {
        return isDone;
    }

    @Override
    protected boolean runsOnEveryNode() {
        return false;
    }

    @Override
    protected boolean shouldStop() {
        return isDone || super.shouldStop();
    }

    @Override
    protected Transfer openTransfer(SupervisedConnection connection, Resources resources)
            throws Exception {
        if (usageCheck.call()) {
            isInUse = true;
            isDone = true;
        }
        if (!canUseLink()) {
            return () -> SerialTask.DONE;
        }
        var isDrained = new AtomicBoolean();
        // Runs last, when the source has acknowledged its records and is closed.
        resources.onClose(
                () -> {
                    if (isDrained.get()) {
                        connection.release(this, shard, spec().sourceOptions());
                        isDone = true;
                    }
                });
        var converter = new InboundConverter(spec(), conversionContext(connection));
        InboundPublisher publisher =
                newPublisher(converter, resources.add(newSessionTracker(converter)));
        activePublishers = List.of(publisher);
        resources.onClose(() -> closeSources(List.of(publisher), List.of(), activeSources));
        Optional<Source> source = connection.drain(this, shard, spec().sourceOptions(), publisher);
        activeSources = source.stream().toList();
        source.ifPresent(publisher::setSource);
        onOpened();
        return () -> {
            requireAlive(activeSources, activePublishers);
            isDrained.set(source.map(Source::isDrained).orElse(true) && canUseLink());
            return isDrained.get() ? SerialTask.DONE : POLL_NANOS;
        };
    }
}
