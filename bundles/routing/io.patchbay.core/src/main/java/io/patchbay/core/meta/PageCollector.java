package io.patchbay.core.meta;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Collects one page from unordered IDs. If the page has a limit, it keeps them sorted, so that no
 * single step has to sort them all. Not thread-safe.
 */
final class PageCollector {
    private static final int SORTED_ID_BYTES = 56;

    private final PageRequest page;
    private final LongPredicate memory;
    private final Collection<Long> collected;
    private final int idBytes;

    /**
     * @param memory charges further bytes; see {@link MetaCall#tryHold}
     */
    PageCollector(PageRequest page, LongPredicate memory) {
        boolean isLimited = page.limit() <= PageRequest.MAX_IDS;
        this.page = page;
        this.memory = memory;
        this.collected = isLimited ? new TreeSet<>() : new ArrayList<>();
        this.idBytes = isLimited ? SORTED_ID_BYTES : MetaCall.ID_BYTES;
    }

    void offer(long id) {
        if (id <= page.after() || isTooLarge()) {
            return;
        }
        if (collected instanceof TreeSet<Long> sorted && sorted.size() == page.limit()) {
            if (sorted.add(id)) {
                sorted.removeLast();
            }
        } else if (memory.test(idBytes)) {
            collected.add(id);
        }
    }

    private boolean isTooLarge() {
        return collected.size() > PageRequest.MAX_IDS;
    }

    /** Returns the IDs, in ascending order if the page has a limit. */
    List<Long> ids() {
        return List.copyOf(collected);
    }
}
