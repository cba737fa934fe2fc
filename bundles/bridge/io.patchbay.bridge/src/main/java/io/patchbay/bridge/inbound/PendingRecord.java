package io.patchbay.bridge.inbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.session.LocalSession;
import io.patchbay.bridge.convert.BridgeRecordCodec;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/** A consumed record that has no result yet. Confined to the publisher's task once queued. */
final class PendingRecord {
    final BridgeRecord record;
    final long memoryBytes;
    final long arrivalNanos;
    final CompletableFuture<Void> done = new CompletableFuture<>();

    /** Whether this is a replayed dead letter, which gets one attempt. */
    final boolean isReplay;

    /** Why the source has asked for a dead letter, or {@code null}. */
    @Nullable String deadLetterCause;

    /** Whether the source could not read the record's content. */
    boolean isUnreadable;

    /** The topic or procedure of the last attempt, unless the record could not be converted. */
    @Nullable Uri target;

    /** The size of the converted request while it is in flight. */
    long requestBytes;

    /** The call in flight, if there is one. */
    LocalSession.@Nullable Call call;

    PendingRecord(BridgeRecord record, boolean isReplay, long arrivalNanos) {
        this.arrivalNanos = arrivalNanos;
        this.record = record;
        this.memoryBytes = BufferAccount.sizeOf(record);
        this.isReplay = isReplay;
    }

    void cancelCall() {
        if (call != null) {
            call.cancel();
        }
    }

    DeadLetter toDeadLetter(String cause) {
        byte[] content =
                isUnreadable
                        ? BridgeRecordCodec.writeUnreadable(record)
                        : BridgeRecordCodec.write(record);
        return DeadLetter.of(cause, content);
    }
}
