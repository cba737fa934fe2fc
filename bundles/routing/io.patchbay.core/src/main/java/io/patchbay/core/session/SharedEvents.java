package io.patchbay.core.session;

import io.patchbay.spi.transport.SharedMessage;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryBudget.Use;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * The shared events in the outbound queue of one session. They are not charged to the session, but
 * count towards its threshold, so that one stalled subscriber cannot hold the whole budget of its
 * realm. Confined to the session's event loop.
 */
final class SharedEvents implements SharedMessage.CopyBudget {
    private final SessionMemory memory;
    private final MemoryBudget realm;
    private final SessionOutput output;
    private final Deque<Reference> references = new ArrayDeque<>(1);

    private long bytes;

    SharedEvents(SessionMemory memory, MemoryBudget realm, SessionOutput output) {
        this.memory = memory;
        this.realm = realm;
        this.output = output;
    }

    /** Returns a reference to the event, or null if the realm or the session has no room. */
    @Nullable SharedMessage tryAdd(SharedEncoding encoding) {
        if (!encoding.tryRetain(realm)) {
            return null;
        }
        int length = encoding.bytes().length;
        if (!isEmpty() && !memory.account().admitsShared(bytes + length, Use.TRAFFIC)) {
            encoding.release();
            return null;
        }
        var reference = new Reference(encoding);
        references.add(reference);
        bytes += length;
        return reference;
    }

    boolean isEmpty() {
        return references.isEmpty();
    }

    /** Returns the total length of the events. */
    long bytes() {
        return bytes;
    }

    /** Returns how many of the session's pending bytes are shared. */
    long pendingBytes() {
        return output.pendingSharedBytes();
    }

    boolean isAnyShed() {
        return references.stream().anyMatch(reference -> reference.encoding.isShed());
    }

    @Override
    public boolean mayCopy(int length) {
        return realm.available(Use.DELIVERY) >= length;
    }

    @Override
    public void onWriteDeferred() {
        memory.onWriteDeferred();
    }

    private final class Reference implements SharedMessage {
        private final SharedEncoding encoding;

        Reference(SharedEncoding encoding) {
            this.encoding = encoding;
        }

        @Override
        public byte[] bytes() {
            return encoding.bytes();
        }

        @Override
        public byte[] variant(String name, Supplier<byte[]> encoder) {
            return encoding.variant(name, encoder);
        }

        @Override
        public CopyBudget budget() {
            return SharedEvents.this;
        }

        @Override
        public void release() {
            if (references.remove(this)) {
                bytes -= encoding.bytes().length;
                encoding.release();
                memory.onSharedReleased();
            }
        }
    }
}
