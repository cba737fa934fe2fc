package io.patchbay.bridge.support;

import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;

/**
 * Charges the conversion of one record to the node's budget for bridges. Thread-safe, because an
 * abandoned converter may keep running; its budgets are not.
 *
 * <p>The buffers that fill the budget drain only if their records are converted. A small conversion
 * therefore always proceeds, and one large conversion per direction may overdraw the budget. The
 * others are refused and retried.
 */
public final class ConversionMemory implements AutoCloseable {

    // Separate, because an inbound publication can wait for an outbound mapping.
    private static final Semaphore INBOUND_OVERDRAFT = new Semaphore(1);
    private static final Semaphore OUTBOUND_OVERDRAFT = new Semaphore(1);

    private final Semaphore overdraft;
    private @Nullable MemoryAccount account;
    private boolean hasOverdraft;
    private boolean isRefused;
    private boolean isClosed;

    private ConversionMemory(Semaphore overdraft) {
        this.overdraft = overdraft;
    }

    /** Opens the memory for converting a broker record. */
    public static ConversionMemory inbound() {
        return new ConversionMemory(INBOUND_OVERDRAFT);
    }

    /** Opens the memory for converting an event or a result. */
    public static ConversionMemory outbound() {
        return new ConversionMemory(OUTBOUND_OVERDRAFT);
    }

    /** Returns a budget with the default limit, whose charges last until {@link #close}. */
    public DecodeBudget newBudget() {
        return newBudget(DecodeBudget.DEFAULT_LIMIT_BYTES);
    }

    /** Like {@link #newBudget()}, with another limit. */
    public DecodeBudget newBudget(long limitBytes) {
        return new DecodeBudget(limitBytes, this::tryReserve);
    }

    /** Returns a budget for encoded output, which exists in two copies. */
    public DecodeBudget newOutputBudget() {
        return newBudget(2 * DecodeBudget.DEFAULT_LIMIT_BYTES);
    }

    private synchronized boolean tryReserve(long bytes) {
        if (isClosed) {
            return false;
        }
        if (account == null) {
            account = NodeMemory.SHARED.bridges().openUnsheddable("the conversion of a record");
        }
        if (hasOverdraft || account.bytes() + bytes <= BridgeMemory.guaranteedBytes()) {
            return account.reserve(bytes);
        }
        if (account.tryReserve(bytes, MemoryBudget.Use.TRAFFIC)) {
            return true;
        }
        hasOverdraft = overdraft.tryAcquire();
        isRefused |= !hasOverdraft;
        return hasOverdraft && account.reserve(bytes);
    }

    /**
     * Keeps a refusal from being blamed on the record, however a converter has reported it.
     *
     * @throws ConnectorException if memory was refused, so that the record must be retried
     */
    public synchronized void throwIfRefused() {
        if (isRefused) {
            throw new ConnectorException(
                    "memory limit reached: the budget for bridges has no room to convert a record",
                    null);
        }
    }

    /**
     * Keeps any overdraft beyond {@link #close}, for values that wait in a {@link BufferAccount}.
     */
    public synchronized void keepOverdraftUntil(CompletionStage<?> released) {
        if (hasOverdraft) {
            hasOverdraft = false;
            released.whenComplete((result, failure) -> overdraft.release());
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (account != null) {
            account.close();
        }
        if (hasOverdraft) {
            hasOverdraft = false;
            overdraft.release();
        }
    }
}
