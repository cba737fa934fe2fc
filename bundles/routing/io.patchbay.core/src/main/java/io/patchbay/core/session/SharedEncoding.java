package io.patchbay.core.session;

import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryBudget.Use;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The bytes of a large event in one format. They are charged to the realm once, for as long as the
 * queue of any subscriber references them. Thread-safe.
 */
public final class SharedEncoding {
    private final byte[] bytes;
    private Map<String, byte[]> variants = Map.of();

    private long heapBytes;
    private int references;
    private volatile @Nullable MemoryAccount account;

    @SuppressWarnings("UnusedVariable") // keeps the entry of SharedEncodings
    private final SharedEncodings.@Nullable Key key;

    SharedEncoding(byte[] bytes, SharedEncodings.@Nullable Key key) {
        this.key = key;
        this.bytes = bytes;
        this.heapBytes = bytes.length;
    }

    byte[] bytes() {
        return bytes;
    }

    /** Adds a reference, unless it is the first and the realm has no room for the bytes. */
    synchronized boolean tryRetain(MemoryBudget realm) {
        if (references == 0) {
            // The subscribers poll isShed, so that no list of them outlives its entries.
            MemoryAccount opened = realm.open("a shared event", () -> {});
            if (!opened.tryReserve(heapBytes, Use.TRAFFIC)) {
                opened.close();
                return false;
            }
            account = opened;
        } else if (isShed()) {
            return false;
        }
        references++;
        return true;
    }

    synchronized void release() {
        if (--references == 0 && account != null) {
            account.close();
        }
    }

    /** Returns whether the budget needs the memory back, so the holders must be disconnected. */
    boolean isShed() {
        MemoryAccount current = account;
        return current != null && current.isShed();
    }

    /** Requires a reference; see {@link io.patchbay.spi.transport.SharedMessage#variant}. */
    synchronized byte[] variant(String name, Supplier<byte[]> encoder) {
        byte[] variant = variants.get(name);
        if (variant == null) {
            variant = encoder.get();
            variants = new HashMap<>(variants);
            variants.put(name, variant);
            heapBytes += variant.length;
            if (account != null) {
                account.reserve(variant.length);
            }
        }
        return variant;
    }
}
