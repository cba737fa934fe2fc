package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCallException.invalidArgument;

import io.patchbay.core.session.RouterSession;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.IntegerCoercion;

import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Pagination arguments: at most {@code limit} IDs greater than {@code after}, in ascending order.
 * By default, all IDs are selected.
 */
record PageRequest(int limit, long after) {
    /** The most IDs in a response of one node, which is encoded and merged in a single step. */
    static final int MAX_IDS = 250_000;

    static final PageRequest ALL = new PageRequest(Integer.MAX_VALUE, 0);

    static PageRequest of(MetaCall call) {
        long limit = number(call, "limit", 1, ALL.limit);
        long after = number(call, "after", 0, ALL.after);
        return new PageRequest((int) Math.min(limit, ALL.limit), Math.min(after, Ids.MAX));
    }

    private static long number(MetaCall call, String keyword, long min, long defaultValue) {
        Object value = call.get(keyword);
        if (value == null) {
            return defaultValue;
        }
        Long number = IntegerCoercion.toLong(value);
        if (number != null && number >= min) {
            return number;
        }
        throw invalidArgument(keyword, value, "an integer of at least " + min);
    }

    /** Returns the lowest ID that the page can contain. */
    long firstId() {
        return after + 1;
    }

    /**
     * Iterates over entries starting at {@link #firstId}, in batches so that the caller's event
     * loop is not blocked.
     *
     * @param filter selects the entries that count towards the page
     * @param action receives each entry of the page
     * @param onComplete runs after the last entry
     */
    <T> void forEach(
            RouterSession caller,
            Iterator<T> entries,
            Predicate<? super T> filter,
            Consumer<? super T> action,
            Runnable onComplete) {
        caller.runIncrementally(
                new BooleanSupplier() {
                    private int count;

                    @Override
                    public boolean getAsBoolean() {
                        for (int i = 0;
                                i < IncrementalTaskQueue.BATCH_SIZE
                                        && count < limit
                                        && entries.hasNext();
                                i++) {
                            T entry = entries.next();
                            if (filter.test(entry)) {
                                action.accept(entry);
                                count++;
                            }
                            if (caller.loopState().incrementalTasks().isTurnOver()) {
                                break;
                            }
                        }
                        boolean isDone = count == limit || !entries.hasNext();
                        if (isDone) {
                            onComplete.run();
                        }
                        return !isDone;
                    }
                });
    }
}
