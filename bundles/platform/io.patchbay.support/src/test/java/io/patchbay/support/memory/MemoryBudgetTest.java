package io.patchbay.support.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class MemoryBudgetTest {
    private static final int LIMIT = 1 << 20;

    private final MemoryBudget budget = new NodeMemory(1L << 40).newUnauthenticatedBudget(LIMIT);
    private final List<String> shed = new ArrayList<>();

    private MemoryAccount open(String name, int bytes) {
        MemoryAccount account = budget.open(name, () -> shed.add(name));
        account.reserve(bytes);
        return account;
    }

    @Test
    void shedsALargeAccountBeforeAnOlderSmallOne() {
        open("small", 1000);
        open("large", LIMIT - 1000);
        open("new", 1000);
        assertThat(shed).containsExactly("large");
        assertThat(budget.count(PressureAction.DISCONNECT)).isOne();
    }

    @Test
    void shedsTheOldestOfAFloodBeforeALargerLogin() {
        for (int i = 0; i < 1024; i++) {
            open("idle " + i, 1024);
        }
        open("login", 2048);
        assertThat(shed).containsExactly("idle 0", "idle 1");
    }

    @Test
    void anOversizedAccountDisplacesNoOther() {
        open("other", LIMIT);
        open("oversized", LIMIT + 1);
        assertThat(shed).containsExactly("oversized");
    }

    @Test
    void boundsMemoryThatShedAccountsHaveNotFreed() {
        for (int i = 0; i < 100; i++) {
            open("large", LIMIT / 8);
        }
        assertThat(budget.used()).isLessThanOrEqualTo(LIMIT * 3 / 2);
        assertThat(open("login", 8192).isShed()).isFalse();
        for (int i = 0; i < 1000; i++) {
            open("small", 8192);
        }
        assertThat(budget.used()).isLessThanOrEqualTo(2 * LIMIT + LIMIT / 8);
    }

    @Test
    void countsAClosedAccountWhileItIsRetained() {
        MemoryAccount account = open("login", 1000);
        Runnable release = account.retain();
        account.close();
        account.close();
        assertThat(account.reserve(1)).isFalse();
        assertThat(budget.used()).isEqualTo(1000);
        release.run();
        assertThat(budget.used()).isZero();
    }
}
