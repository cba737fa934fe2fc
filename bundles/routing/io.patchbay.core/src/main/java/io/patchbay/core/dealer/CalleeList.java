package io.patchbay.core.dealer;

import io.patchbay.core.runtime.CopyOnWriteArrays;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import java.util.stream.Stream;

/**
 * The local callees of a registration, in the order of their {@link Callee#sequence}. Immutable.
 * The list is split into chunks, so that a change copies one chunk and the index of the chunks
 * instead of all callees.
 */
final class CalleeList extends AbstractList<Callee> implements RandomAccess {
    static final int MAX_CHUNK_SIZE = 1024;
    static final CalleeList EMPTY = new CalleeList(new Callee[0][], new int[] {0}, new Callee[0]);

    /** The chunks before the tail, none of which is empty. */
    private final Callee[][] chunks;

    /** The index of the first callee of each chunk, and finally that of the tail. */
    private final int[] starts;

    private final Callee[] tail;

    private CalleeList(Callee[][] chunks, int[] starts, Callee[] tail) {
        this.chunks = chunks;
        this.starts = starts;
        this.tail = tail;
    }

    /** Drops empty chunks and joins small ones, so that their number stays low. */
    private static CalleeList of(Callee[][] chunks, Callee[] tail) {
        List<Callee[]> joined = new ArrayList<>(chunks.length);
        for (Callee[] chunk : chunks) {
            if (!joined.isEmpty() && joined.getLast().length + chunk.length <= MAX_CHUNK_SIZE) {
                joined.add(concat(joined.removeLast(), chunk));
            } else if (chunk.length > 0) {
                joined.add(chunk);
            }
        }
        var starts = new int[joined.size() + 1];
        for (int i = 0; i < joined.size(); i++) {
            starts[i + 1] = starts[i] + joined.get(i).length;
        }
        return new CalleeList(joined.toArray(EMPTY.chunks), starts, tail);
    }

    private static Callee[] concat(Callee[] first, Callee[] second) {
        return Stream.concat(Arrays.stream(first), Arrays.stream(second)).toArray(Callee[]::new);
    }

    @Override
    public int size() {
        return starts[chunks.length] + tail.length;
    }

    @Override
    public Callee get(int index) {
        int tailStart = starts[chunks.length];
        if (index >= tailStart) {
            return tail[index - tailStart];
        }
        int found = Arrays.binarySearch(starts, index);
        int chunk = found >= 0 ? found : -found - 2;
        return chunks[chunk][index - starts[chunk]];
    }

    /** Returns a list with the callee appended, and sets the callee's sequence number. */
    CalleeList with(Callee callee) {
        callee.sequence = isEmpty() ? 0 : getLast().sequence + 1;
        return tail.length < MAX_CHUNK_SIZE
                ? new CalleeList(chunks, starts, CopyOnWriteArrays.with(tail, callee))
                : of(CopyOnWriteArrays.with(chunks, tail), new Callee[] {callee});
    }

    /** Returns a list without the callee, if this one has it. */
    CalleeList without(Callee callee) {
        for (int i = 0; i < chunks.length; i++) {
            Callee[] chunk = chunks[i];
            if (callee.sequence <= chunk[chunk.length - 1].sequence) {
                Callee[][] changed = chunks.clone();
                changed[i] = CopyOnWriteArrays.without(chunk, callee);
                return of(changed, tail);
            }
        }
        return new CalleeList(chunks, starts, CopyOnWriteArrays.without(tail, callee));
    }
}
