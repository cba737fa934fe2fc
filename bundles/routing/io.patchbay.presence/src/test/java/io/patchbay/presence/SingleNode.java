package io.patchbay.presence;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.spi.presence.PresenceContext;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** A context with unlimited memory and no other nodes. */
class SingleNode implements PresenceContext {
    private final ManualLoop loop;

    SingleNode(ManualLoop loop) {
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public EventLoopExecutor.Timer schedule(Runnable task, Duration delay) {
        return loop.schedule(task, delay);
    }

    @Override
    public <T> void forEach(Iterator<T> items, Consumer<T> action) {
        loop.execute(() -> items.forEachRemaining(action));
    }

    @Override
    public boolean tryReserve(long bytes) {
        return true;
    }

    @Override
    public void release(long bytes) {}

    @Override
    public List<String> reachableNodes() {
        return List.of();
    }

    @Override
    public void query(String node, Uri topic, @Nullable String after, QueryHandler handler) {
        throw new AssertionError("there is no other node");
    }
}
