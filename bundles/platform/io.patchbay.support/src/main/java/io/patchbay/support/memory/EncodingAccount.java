package io.patchbay.support.memory;

import io.patchbay.wamp.format.DecodeBudget.Account;

/** The buffers in which all threads are encoding messages for one budget. Thread-safe. */
final class EncodingAccount implements Account {
    private final MemoryAccount account;

    EncodingAccount(MemoryBudget budget) {
        account = budget.openUnsheddable("a serializer");
    }

    @Override
    public boolean tryReserve(long bytes) {
        return account.tryReserve(bytes, MemoryBudget.Use.DELIVERY);
    }

    @Override
    public void release(long bytes) {
        account.adjust(-bytes);
    }
}
