package io.patchbay.testsupport;

import io.patchbay.spi.transport.SharedMessage;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A shared message that any number of connections may send. Thread-safe. */
public final class StubSharedMessage implements SharedMessage, SharedMessage.CopyBudget {
    private final byte[] bytes;
    private final Map<String, byte[]> variants = new ConcurrentHashMap<>();
    private final AtomicInteger releases = new AtomicInteger();

    private volatile boolean mayCopy = true;
    private volatile boolean wasDeferred;

    public StubSharedMessage(byte[] bytes) {
        this.bytes = bytes;
    }

    public int releases() {
        return releases.get();
    }

    public boolean wasDeferred() {
        return wasDeferred;
    }

    public void setMayCopy(boolean allowed) {
        mayCopy = allowed;
    }

    @Override
    public byte[] bytes() {
        return bytes;
    }

    @Override
    public byte[] variant(String name, Supplier<byte[]> encoder) {
        return variants.computeIfAbsent(name, absent -> encoder.get());
    }

    @Override
    public CopyBudget budget() {
        return this;
    }

    @Override
    public void release() {
        releases.incrementAndGet();
    }

    @Override
    public boolean mayCopy(int length) {
        return mayCopy;
    }

    @Override
    public void onWriteDeferred() {
        wasDeferred = true;
    }
}
