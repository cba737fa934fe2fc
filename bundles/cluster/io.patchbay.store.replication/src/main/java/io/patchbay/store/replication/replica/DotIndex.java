package io.patchbay.store.replication.replica;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Maps the dots of current versions to their record keys. */
final class DotIndex {
    private final Map<ActorId, ActorIndex> byActor = new HashMap<>();

    /** The dots of one actor in ascending order. Removed entries leave holes until compaction. */
    private static final class ActorIndex {
        private long[] sequences = new long[4];
        private @Nullable RecordKey[] recordKeys = new RecordKey[4];
        private int size;
        private int removedCount;

        void put(long sequence, RecordKey recordKey) {
            int index = size == 0 || sequences[size - 1] < sequence ? size : indexOf(sequence);
            if (index >= size || sequences[index] != sequence) {
                insert(index, sequence);
            } else if (recordKeys[index] == null) {
                removedCount--;
            }
            recordKeys[index] = recordKey;
        }

        /** Returns the index or insertion point of a sequence number. */
        int indexOf(long sequence) {
            int found = Arrays.binarySearch(sequences, 0, size, sequence);
            return found >= 0 ? found : -found - 1;
        }

        private void insert(int index, long sequence) {
            if (size == sequences.length) {
                sequences = Arrays.copyOf(sequences, size + size / 2);
                recordKeys = Arrays.copyOf(recordKeys, size + size / 2);
            }
            System.arraycopy(sequences, index, sequences, index + 1, size - index);
            System.arraycopy(recordKeys, index, recordKeys, index + 1, size - index);
            sequences[index] = sequence;
            size++;
        }

        void remove(long sequence) {
            int index = indexOf(sequence);
            if (index < size && sequences[index] == sequence && recordKeys[index] != null) {
                recordKeys[index] = null;
                removedCount++;
                if (removedCount > size / 2) {
                    compact();
                }
            }
        }

        private void compact() {
            int liveCount = 0;
            for (int i = 0; i < size; i++) {
                if (recordKeys[i] != null) {
                    sequences[liveCount] = sequences[i];
                    recordKeys[liveCount++] = recordKeys[i];
                }
            }
            int capacity = Math.max(4, liveCount + liveCount / 4);
            sequences = Arrays.copyOf(sequences, capacity);
            recordKeys = Arrays.copyOf(recordKeys, capacity);
            Arrays.fill(recordKeys, liveCount, capacity, null);
            size = liveCount;
            removedCount = 0;
        }

        void forEach(long first, long last, Consumer<RecordKey> visitor) {
            for (int i = indexOf(first); i < size && sequences[i] <= last; i++) {
                RecordKey recordKey = recordKeys[i];
                if (recordKey != null) {
                    visitor.accept(recordKey);
                }
            }
        }
    }

    void put(VersionDot dot, RecordKey recordKey) {
        byActor.computeIfAbsent(dot.actor(), actor -> new ActorIndex())
                .put(dot.sequence(), recordKey);
    }

    void remove(VersionDot dot) {
        ActorIndex actorIndex = byActor.get(dot.actor());
        if (actorIndex != null) {
            actorIndex.remove(dot.sequence());
        }
    }

    /**
     * Visits the records whose dots the context covers, in sequence order per actor. A record may
     * be visited more than once.
     */
    void forEach(CausalContext context, Consumer<RecordKey> visitor) {
        context.forEach(
                (actor, ranges) -> {
                    ActorIndex actorIndex = byActor.get(actor);
                    for (int i = 0; actorIndex != null && i < ranges.size(); i++) {
                        actorIndex.forEach(ranges.first(i), ranges.last(i), visitor);
                    }
                });
    }

    /** Visits the highest dot of each actor of a node. */
    void forEachLatest(String node, BiConsumer<VersionDot, RecordKey> visitor) {
        byActor.forEach(
                (actor, actorIndex) -> {
                    for (int i = actorIndex.size - 1; i >= 0 && actor.node().equals(node); i--) {
                        RecordKey recordKey = actorIndex.recordKeys[i];
                        if (recordKey != null) {
                            visitor.accept(
                                    new VersionDot(actor, actorIndex.sequences[i]), recordKey);
                            return;
                        }
                    }
                });
    }

    void forEach(Consumer<RecordKey> visitor) {
        byActor.values().forEach(actorIndex -> actorIndex.forEach(0, Long.MAX_VALUE, visitor));
    }
}
