package io.patchbay.store.file;

import org.h2.mvstore.Page;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Visits the readable records of an MVStore B-tree in order. Reports unreadable pages, and
 * misplaced records that a lookup would not find.
 */
final class MvStoreTreeWalker {
    /** Far above any valid depth; stops the traversal of cyclic page references. */
    private static final int DEPTH_LIMIT = 100;

    private final Consumer<StoredRecord> visitor;
    private final List<String> problems = new ArrayList<>();
    private @Nullable String previousName;

    MvStoreTreeWalker(Consumer<StoredRecord> visitor) {
        this.visitor = visitor;
    }

    List<String> problems() {
        return problems;
    }

    void walk(Page<String, byte[]> root) {
        walk(root, null, null, 0);
    }

    private void walk(
            Page<String, byte[]> page,
            @Nullable String lowerBound,
            @Nullable String upperBound,
            int depth) {
        if (page.isLeaf()) {
            for (int i = 0; i < page.getKeyCount(); i++) {
                visit(new StoredRecord(page.getKey(i), page.getValue(i)), lowerBound, upperBound);
            }
            return;
        }
        for (int i = 0; i <= page.getKeyCount(); i++) {
            String low = i == 0 ? lowerBound : page.getKey(i - 1);
            String high = i == page.getKeyCount() ? upperBound : page.getKey(i);
            Page<String, byte[]> child;
            try {
                child = page.getChildPage(i);
            } catch (RuntimeException unreadable) {
                problems.add(
                        "cannot read the records from %s to %s: %s"
                                .formatted(
                                        low == null ? "the first" : printable(low),
                                        high == null ? "the last" : printable(high),
                                        unreadable.getMessage()));
                continue;
            }
            if (child != null && depth < DEPTH_LIMIT) {
                walk(child, low, high, depth + 1);
            }
        }
    }

    private void visit(
            StoredRecord record, @Nullable String lowerBound, @Nullable String upperBound) {
        String name = record.name();
        boolean inOrder =
                (lowerBound == null || name.compareTo(lowerBound) >= 0)
                        && (upperBound == null || name.compareTo(upperBound) < 0)
                        && (previousName == null || name.compareTo(previousName) > 0);
        if (!inOrder) {
            problems.add("record %s is out of order in the B-tree".formatted(printable(name)));
        }
        previousName = name;
        visitor.accept(record);
    }

    static String printable(String name) {
        return name.replace('\0', '/').replaceAll("\\p{Cntrl}", "?");
    }
}
