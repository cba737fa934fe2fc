package io.patchbay.support.disk;

import io.patchbay.support.disk.Disk.Purpose;
import io.patchbay.support.health.ProblemKind;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Divides the space of one file system among the realms. Thread-safe, and does no I/O under its
 * lock.
 *
 * <p>The <em>pool</em> is the size of the open and detached journals plus the free space above the
 * reserve, so all other files reduce it. Stored events cannot be taken back, so a realm must leave
 * part of the pool free for the others. That part increases with its size, which stops the largest
 * realm first.
 */
public final class DiskBudget {
    private static final long MIB = 1 << 20;

    /** Keeps the problem of a realm that frees and fills its space in turn from flapping. */
    static final int FULL_REVIEWS = 40;

    private final Map<String, Realm> realms = new HashMap<>();
    private long totalBytes;
    private long freeBytes;
    private long usedBytes;
    private long reservedBytes;
    private long writtenBytes;
    private boolean isLow;

    DiskBudget() {}

    private static final class Realm {
        final Map<DataOwner, Account> accounts = new HashMap<>();
        long usedBytes;
        long reservedBytes;
        long refusals;
        long missingBytes;
        int fullReviews;
        boolean isLow;
        boolean isOvercommitted;
    }

    /** The journals of one owner. */
    private static final class Account {
        int journals;
        long usedBytes;
        long limitBytes;

        /**
         * Such an owner evicts as much as it appends, and would stop evicting if it were refused.
         */
        boolean isAtLimit() {
            return limitBytes > 0 && usedBytes >= limitBytes - limitBytes / 16;
        }
    }

    /** Receives the current problems. */
    interface Findings {
        void add(ProblemKind kind, String subject, String message);
    }

    /** Returns the space that is kept for the store on a file system of the given size. */
    static long reserveOf(long totalBytes) {
        return Math.min(totalBytes / 4, Math.clamp(totalBytes / 16, 16 * MIB, 1024 * MIB));
    }

    /**
     * Measures the free space. Concurrent writes are subtracted, because the result may miss them.
     */
    void measure(long total, LongSupplier free) {
        long writtenBefore;
        synchronized (this) {
            writtenBefore = writtenBytes;
        }
        long measured = free.getAsLong();
        synchronized (this) {
            totalBytes = total;
            freeBytes = measured - (writtenBytes - writtenBefore);
        }
    }

    /** Space is freed in whole segments, so they must be small in relation to the disk. */
    public synchronized long maxSegmentBytes() {
        return Math.max(64 << 10, totalBytes / 256);
    }

    private Realm realm(DataOwner owner) {
        return realms.computeIfAbsent(owner.realm(), name -> new Realm());
    }

    private Account account(DataOwner owner) {
        return realm(owner).accounts.computeIfAbsent(owner, key -> new Account());
    }

    /** Changes the number of an owner's open journals and their size. */
    public synchronized void charge(DataOwner owner, int journals, long bytes) {
        Account account = account(owner);
        account.journals += journals;
        account.usedBytes += bytes;
        realm(owner).usedBytes += bytes;
        usedBytes += bytes;
    }

    /** Replaces the sizes of detached data in one step. */
    synchronized void replaceCharges(Map<DataOwner, Long> previous, Map<DataOwner, Long> current) {
        previous.forEach((owner, bytes) -> charge(owner, -1, -bytes));
        current.forEach((owner, bytes) -> charge(owner, 1, bytes));
    }

    /** Deletions have no counterpart, because a file keeps its space while a reader has it open. */
    public synchronized void onWritten(long bytes) {
        writtenBytes += bytes;
        freeBytes -= bytes;
    }

    /** Declares the size to which an owner limits the sum of its journals. */
    public synchronized void setLimit(DataOwner owner, long bytes) {
        account(owner).limitBytes = bytes;
    }

    synchronized long reservedBytes() {
        return reservedBytes;
    }

    private long poolBytes() {
        return spareBytes() + reservedBytes + usedBytes;
    }

    private long spareBytes() {
        return freeBytes - reserveOf(totalBytes) - reservedBytes;
    }

    /**
     * Returns the size up to which a realm may grow. It must leave free an eighth of the pool plus
     * an eighth of its size, or four times its size if that is less.
     */
    private long shareOf(Realm realm) {

        long available = spareBytes() + realm.reservedBytes + realm.usedBytes;
        return Math.max(0, Math.max((available - poolBytes() / 8) / 9 * 8, available / 5));
    }

    /** Returns whether {@link Disk#tryReserve} would find room, without reserving it. */
    public synchronized boolean hasRoom(DataOwner owner, long bytes, Purpose purpose) {
        Realm realm = realm(owner);
        // A limit can be raised step by step, so an owner at its limit must leave room too.
        boolean mayExceedShare = purpose == Purpose.MOVE || account(owner).isAtLimit();
        boolean hasRoom =
                realm.usedBytes + realm.reservedBytes + bytes <= shareOf(realm)
                        || (purpose == Purpose.DRAIN && bytes <= spareBytes())
                        || (mayExceedShare && bytes <= spareBytes() - poolBytes() / 16);
        if (!hasRoom) {
            realm.fullReviews = FULL_REVIEWS;
            realm.missingBytes = Math.min(bytes, MIB);
        }
        return hasRoom;
    }

    synchronized boolean tryReserve(DataOwner owner, long bytes, Purpose purpose) {
        boolean hasRoom = hasRoom(owner, bytes, purpose);
        if (hasRoom) {
            realm(owner).reservedBytes += bytes;
            reservedBytes += bytes;
        }
        return hasRoom;
    }

    synchronized void release(DataOwner owner, long bytes) {
        realm(owner).reservedBytes -= bytes;
        reservedBytes -= bytes;
    }

    synchronized void countRefusals(DataOwner owner, long count) {
        realm(owner).refusals += count;
    }

    /** Reports the problems. Each ends at a lower threshold than it begins. */
    synchronized void review(String disk, Findings findings) {
        realms.values().forEach(realm -> realm.accounts.values().removeIf(it -> it.journals == 0));
        realms.values().removeIf(realm -> realm.accounts.isEmpty() && realm.reservedBytes == 0);
        long reserve = reserveOf(totalBytes);
        long lowWaterMark = 2 * reserve;
        long highWaterMark = lowWaterMark + reserve / 4;
        isLow = freeBytes < (isLow ? highWaterMark : lowWaterMark);
        if (isLow) {
            findings.add(
                    ProblemKind.DISK_SPACE_LOW,
                    disk,
                    "%d MiB are free on %s, and the last %d MiB are reserved for the store"
                            .formatted(Math.max(0, freeBytes) / MIB, disk, reserve / MIB));
        }
        realms.forEach((name, realm) -> review(disk, name, realm, findings));
    }

    private static boolean exceeds(
            boolean hasExceeded, double value, double lowWaterMark, double highWaterMark) {
        return value > (hasExceeded ? lowWaterMark : highWaterMark);
    }

    private void review(String disk, String name, Realm realm, Findings findings) {
        long share = shareOf(realm);
        if (realm.fullReviews > 0 && realm.usedBytes + realm.missingBytes <= share) {
            realm.fullReviews--;
        }
        realm.isLow = exceeds(realm.isLow, (double) realm.usedBytes, 0.65 * share, 0.75 * share);
        if (realm.fullReviews > 0 || realm.isLow) {
            findings.add(
                    realm.fullReviews > 0
                            ? ProblemKind.DISK_SHARE_FULL
                            : ProblemKind.DISK_SPACE_LOW,
                    name,
                    "the histories and queues of realm %s use %d MiB, and its share of %s is %d MiB"
                            .formatted(name, realm.usedBytes / MIB, disk, share / MIB));
        }
        double limits = realm.accounts.values().stream().mapToDouble(it -> it.limitBytes).sum();
        realm.isOvercommitted =
                exceeds(realm.isOvercommitted, limits, 0.95 * share, (double) share);
        if (realm.isOvercommitted) {
            findings.add(
                    ProblemKind.DISK_OVERCOMMITTED,
                    name,
                    "the histories and queues of realm %s may grow to %d MiB, but its share of %s is %d MiB"
                            .formatted(name, (long) (limits / MIB), disk, share / MIB));
        }
    }

    synchronized DiskUsage usage(String disk) {
        List<DiskUsage.Realm> byRealm =
                realms.entrySet().stream().map(it -> usage(it.getKey(), it.getValue())).toList();
        return new DiskUsage(disk, Math.max(0, freeBytes), reserveOf(totalBytes), byRealm);
    }

    private DiskUsage.Realm usage(String name, Realm realm) {
        return new DiskUsage.Realm(name, realm.usedBytes, shareOf(realm), realm.refusals);
    }
}
