package io.patchbay.core.meta;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Collects one page from unordered IDs, using a bounded max-heap if the page has a limit. Not
 * thread-safe.
 */
final class PageCollector {
    private final PageRequest page;
    private final boolean isLimited;
    private final Collection<Long> collected;

    PageCollector(PageRequest page) {
        this.page = page;
        this.isLimited = page.limit() <= PageRequest.MAX_IDS;
        this.collected =
                isLimited ? new PriorityQueue<>(Comparator.reverseOrder()) : new ArrayList<>();
    }

    void offer(long id) {
        if (id <= page.after() || isTooLarge()) {
            return;
        }
        collected.add(id);
        if (collected instanceof PriorityQueue<Long> heap && heap.size() > page.limit()) {
            heap.remove(); // the largest ID
        }
    }

    private boolean isTooLarge() {
        return collected.size() > PageRequest.MAX_IDS;
    }

    /** Returns the IDs, in ascending order if the page has a limit. */
    List<Long> ids() {
        return isLimited ? collected.stream().sorted().toList() : List.copyOf(collected);
    }
}
