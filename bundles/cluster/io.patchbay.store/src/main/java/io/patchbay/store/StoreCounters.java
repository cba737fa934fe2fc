package io.patchbay.store;

import java.util.concurrent.atomic.LongAdder;

/** Counters of store activity since the store was opened. Thread-safe. */
final class StoreCounters {
    final LongAdder commits = new LongAdder();
    final LongAdder commitNanos = new LongAdder();
    final LongAdder changedBytes = new LongAdder();
    final LongAdder diskFailures = new LongAdder();
    final LongAdder overloaded = new LongAdder();
    final LongAdder syncs = new LongAdder();
    final LongAdder syncNanos = new LongAdder();
    final LongAdder backups = new LongAdder();
    final LongAdder backupFailures = new LongAdder();

    void recordCommit(PendingCommit commit) {
        commits.increment();
        commitNanos.add(commit.elapsedNanos());
        changedBytes.add(commit.bytes());
    }
}
