package io.patchbay.support.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.health.ProblemKind;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

class DiskBudgetTest {
    private static final long MIB = 1 << 20;
    private static final long TOTAL = 128 * MIB;

    private final DiskBudget budget = new DiskBudget();

    private DataOwner open(String realm) {
        var owner = new DataOwner(DataOwner.Kind.HISTORY, realm, "t");
        budget.charge(owner, 1, 0);
        return owner;
    }

    private boolean write(DataOwner owner, long bytes) {
        boolean hasRoom = budget.hasRoom(owner, bytes, Disk.Purpose.ADD);
        if (hasRoom) {
            budget.charge(owner, 0, bytes);
            budget.onWritten(bytes);
        }
        return hasRoom;
    }

    private long fill(DataOwner owner, long step) {
        long bytes = 0;
        while (write(owner, step)) {
            bytes += step;
        }
        return bytes;
    }

    private List<ProblemKind> problems() {
        var kinds = new ArrayList<ProblemKind>();
        budget.review("/", (kind, subject, message) -> kinds.add(kind));
        return kinds;
    }

    @ParameterizedTest
    @ValueSource(longs = {TOTAL, 10L << 30, 16L << 40})
    void givesOneRealmMostSpaceButKeepsRoomAfterSeveralGreedyOnes(long total) {
        budget.measure(total, () -> total);
        assertThat(fill(open("first"), total / 10_000)).isGreaterThan(total * 2 / 3);
        for (int i = 0; i < 4; i++) {
            fill(open("greedy" + i), total / 10_000);
        }
        assertThat(write(open("modest"), total / 100)).isTrue();
        assertThat(budget.usage("/").freeBytes()).isGreaterThan(DiskBudget.reserveOf(total));
    }

    @Test
    void keepsReserveDuringBurst() {
        budget.measure(TOTAL, () -> TOTAL);
        int admitted = 0;
        for (int i = 0; i < 1000; i++) {
            admitted += budget.tryReserve(open("realm" + i), MIB, Disk.Purpose.DRAIN) ? 1 : 0;
        }
        assertThat(admitted).isEqualTo(112);
    }

    @Test
    void subtractsWritesDuringMeasurement() {
        budget.measure(
                TOTAL,
                () -> {
                    budget.onWritten(MIB);
                    return TOTAL;
                });
        assertThat(budget.usage("/").freeBytes()).isEqualTo(TOTAL - MIB);
    }

    @Test
    void keepsAdmittingOwnerThatHasReachedItsLimit() {
        budget.measure(TOTAL, () -> TOTAL);
        DataOwner steady = open("steady");
        budget.setLimit(steady, 60 * MIB);
        write(steady, 60 * MIB);
        fill(open("greedy"), 1000);
        assertThat(write(steady, 1000)).isTrue();
    }

    @Test
    void keepsRoomAfterOwnerThatRaisesItsLimitStepByStep() {
        budget.measure(TOTAL, () -> TOTAL);
        DataOwner greedy = open("greedy");
        for (long bytes = MIB; write(greedy, MIB); bytes += MIB) {
            budget.setLimit(greedy, bytes);
        }

        assertThat(write(open("modest"), MIB)).isTrue();
    }

    @Test
    void warnsBeforeRefusing() {
        budget.measure(TOTAL, () -> TOTAL);
        DataOwner owner = open("a");
        assertThat(problems()).isEmpty();
        budget.setLimit(owner, TOTAL);
        assertThat(problems()).containsExactly(ProblemKind.DISK_OVERCOMMITTED);
        write(owner, 70 * MIB);
        assertThat(problems()).contains(ProblemKind.DISK_SPACE_LOW);
        assertThat(write(owner, 15 * MIB)).isTrue();
    }

    @Test
    void recoversAfterAnotherProgramHasFilledDisk() {
        DataOwner owner = open("a");
        budget.measure(TOTAL, () -> 15 * MIB);
        assertThat(budget.tryReserve(owner, 1, Disk.Purpose.DRAIN)).isFalse();
        budget.measure(TOTAL, () -> TOTAL);
        assertThat(write(owner, MIB)).isTrue();
        for (int i = 1; i < DiskBudget.FULL_REVIEWS; i++) {
            assertThat(problems()).containsExactly(ProblemKind.DISK_SHARE_FULL);
        }
        assertThat(problems()).isEmpty();
    }
}
