package io.patchbay.core.cluster;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RouteRegistry;
import io.patchbay.core.remote.RouteSummary;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The local route changes that one peer has not acknowledged. The log outlives the channels, so
 * that a peer that returns needs no snapshot. It drops its content when that exceeds the spare room
 * of the route budget. Thread-safe.
 */
final class RouteChangeLog {
    private static final int CHANGE_BYTES = 112;

    /** The size of a deleted realm without its retained events. */
    private static final int CLOSED_REALM_BYTES = 24 << 10;

    /** Memory is charged in these units, so that most changes do not take the budget's lock. */
    private static final int CHARGE_UNIT_BYTES = 16 << 10;

    /** The sequence number of a change that no channel has got. */
    private static final long UNSENT = Long.MAX_VALUE;

    private final MemoryBudget budget;
    private final MemoryAccount memory;

    /** In the order of their last occurrence. */
    private SequencedMap<Change, Pending> changes = new LinkedHashMap<>();

    private @Nullable RouteAdvertiser advertiser;
    private long bytes;
    private long lastDropped;
    private long acknowledged;

    record Change(Realm realm, RegistryEntry entry) {}

    private record Pending(long number, long bytes) {}

    RouteChangeLog(RouteAdvertiser advertiser, MemoryBudget budget, String node) {
        this.advertiser = advertiser;
        this.budget = budget;
        this.memory = budget.openUnsheddable("the route changes for node " + node);
    }

    /** Records and advertises a change. Must be called in the order of each entry's changes. */
    synchronized void add(Change change, int delta) {
        long number = advertiser == null ? UNSENT : advertiser.add(change, delta);
        if (lastDropped == UNSENT) {
            return;
        }
        // The log alone keeps a withdrawn entry or a deleted realm in memory.
        RegistryEntry entry = change.entry();
        long size =
                CHANGE_BYTES
                        + (entry.hasLocalSessions() ? 0 : RouteRegistry.sizeOf(entry.uri()))
                        + (change.realm().isClosed() ? CLOSED_REALM_BYTES : 0);
        Pending previous = changes.putLast(change, new Pending(number, size));
        bytes += size - (previous == null ? 0 : previous.bytes);
        if (!updateCharge()) {
            lastDropped = number;
            clear();
        }
    }

    private boolean updateCharge() {
        long growth = bytes / CHARGE_UNIT_BYTES * CHARGE_UNIT_BYTES - memory.bytes();
        if (growth > 0 && growth > RouteSummary.spareRoom(budget)) {
            return false;
        }
        if (growth != 0) {
            memory.adjust(growth);
        }
        return true;
    }

    private void clear() {
        changes = new LinkedHashMap<>();
        bytes = 0;
        memory.shrinkTo(0);
    }

    /** Forgets the changes up to the given sequence number. */
    synchronized void acknowledge(long number) {
        acknowledged = number;
        while (!changes.isEmpty() && changes.firstEntry().getValue().number <= number) {
            bytes -= changes.pollFirstEntry().getValue().bytes;
        }
        updateCharge();
    }

    /** Stops advertising, because the channel has closed. */
    synchronized void detach() {
        advertiser = null;
    }

    /**
     * Advertises the logged changes and all further ones on a new channel.
     *
     * @return {@code false} if some were dropped, so that the peer needs a snapshot
     */
    synchronized boolean tryAttach(RouteAdvertiser successor) {
        if (lastDropped > acknowledged) {
            return false;
        }
        List<Change> pending = List.copyOf(changes.keySet());
        clear();
        advertiser = successor;
        lastDropped = 0;
        acknowledged = 0;
        pending.forEach(change -> add(change, 0));
        return true;
    }

    synchronized void close() {
        advertiser = null;
        lastDropped = UNSENT;
        clear();
        memory.close();
    }
}
