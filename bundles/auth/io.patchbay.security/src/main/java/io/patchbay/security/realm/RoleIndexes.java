package io.patchbay.security.realm;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The grant indexes of several roles. Groups are kept in a bit set, because each session can
 * activate a different selection of thousands of groups. Thread-safe once all roles are added.
 */
final class RoleIndexes {
    private final GrantTable own;
    private final GrantTable inherited;
    private final List<GrantIndex> others;

    /** Even bits select the realm's groups, and odd bits those of its prototype. */
    private final BitSet groups = new BitSet();

    RoleIndexes(GrantTable own, GrantTable inherited, GrantIndex... initial) {
        this.own = own;
        this.inherited = inherited;
        this.others = new ArrayList<>(List.of(initial));
    }

    /** Adds the realm's grants for a role and, if it inherits them, those of the prototype. */
    void add(String role, boolean isInherited) {
        if (isInherited) {
            addFrom(inherited, role, 1);
        }
        addFrom(own, role, 0);
    }

    private void addFrom(GrantTable table, String name, int parity) {
        GrantTable.Role role = table.role(name);
        if (role == null) {
            return;
        }
        if (role.groupNumber < 0) {
            others.add(role.index());
        } else {
            groups.set(2 * role.groupNumber + parity);
        }
    }

    private GrantIndex group(int bit) {
        return (bit % 2 == 0 ? own : inherited).group(bit / 2).index();
    }

    /** Returns the union of the effects of all indexes. */
    int combine(ToIntFunction<GrantIndex> effectsOf) {
        int effects = 0;
        for (GrantIndex index : others) {
            effects |= effectsOf.applyAsInt(index);
        }
        for (int bit = groups.nextSetBit(0); bit >= 0; bit = groups.nextSetBit(bit + 1)) {
            effects |= effectsOf.applyAsInt(group(bit));
        }
        return effects;
    }

    Stream<GrantIndex> stream() {
        return Stream.concat(others.stream(), groups.stream().mapToObj(this::group));
    }
}
