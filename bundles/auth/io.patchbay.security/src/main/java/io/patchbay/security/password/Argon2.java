package io.patchbay.security.password;

import io.patchbay.api.session.WampException;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator.BlockPool;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator.FixedBlockPool;
import org.bouncycastle.crypto.params.Argon2Parameters;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;

/**
 * Argon2id hashing, isolated so that the Bouncy Castle classes are loaded only on first use.
 *
 * <p>Each thread reuses its block pool. Otherwise, every hash would allocate tens of thousands of
 * objects that the garbage collector must copy while the router is paused. The pool is weakly
 * referenced, so it is reclaimed when the thread is idle.
 */
final class Argon2 {
    private static final int LANES = 1;
    private static final int MAX_CACHED_KIB = 65_536;

    /** The memory for the hashes of all threads, whose cost each realm chooses. */
    private static final int TOTAL_KIB =
            (int)
                    Math.max(
                            MemoryPolicy.DOCUMENT.bytes() >> 10,
                            Kdf.ARGON2ID.memoryKib().defaultValue());

    private static final Semaphore FREE_KIB = new Semaphore(TOTAL_KIB, true);

    private static final ThreadLocal<Reference<MemoryPool>> CACHED_POOL =
            ThreadLocal.withInitial(() -> new WeakReference<>(null));

    private record MemoryPool(int kib, BlockPool blocks) {
        static MemoryPool of(int kib) {
            return new MemoryPool(
                    kib, new FixedBlockPool(Argon2BytesGenerator.getBlockCount(kib, LANES)));
        }
    }

    private Argon2() {}

    private static MemoryPool memoryPool(int kib) {
        MemoryPool cached = CACHED_POOL.get().get();
        if (cached != null && cached.kib == kib) {
            return cached;
        }
        MemoryPool created = MemoryPool.of(kib);
        if (kib <= MAX_CACHED_KIB) {
            CACHED_POOL.set(new WeakReference<>(created));
        }
        return created;
    }

    /**
     * Blocks until the hashes of other threads leave enough memory.
     *
     * @throws WampException if the heap is too small for the memory cost
     */
    static byte[] hash(String password, byte[] salt, int iterations, int memoryKib) {
        if (memoryKib > TOTAL_KIB) {
            throw new WampException(
                    WampError.UNAVAILABLE,
                    Payload.of(
                            "the password's memory cost of "
                                    + memoryKib
                                    + " KiB exceeds this node's limit of "
                                    + TOTAL_KIB
                                    + " KiB"));
        }
        FREE_KIB.acquireUninterruptibly(memoryKib);
        try {
            return generate(password, salt, iterations, memoryKib);
        } finally {
            FREE_KIB.release(memoryKib);
        }
    }

    private static byte[] generate(String password, byte[] salt, int iterations, int memoryKib) {
        MemoryPool pool = memoryPool(memoryKib);
        var generator = new Argon2BytesGenerator();
        generator.init(
                new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
                        .withVersion(Argon2Parameters.ARGON2_VERSION_13)
                        .withParallelism(LANES)
                        .withIterations(iterations)
                        .withMemoryAsKB(memoryKib)
                        .withSalt(salt)
                        .withBlockPool(pool.blocks)
                        .build());
        byte[] hash = new byte[Kdf.KEY_BYTES];
        generator.generateBytes(password.getBytes(StandardCharsets.UTF_8), hash);
        return hash;
    }
}
