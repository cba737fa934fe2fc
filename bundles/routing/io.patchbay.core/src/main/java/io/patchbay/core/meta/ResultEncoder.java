package io.patchbay.core.meta;

import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.EncodeBudget;
import io.patchbay.wamp.format.EncodeLimitException;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueWriter;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Encodes a result in the format of the caller's connection, which then sends the bytes unchanged.
 * The buffer is charged like that of any message that is being encoded.
 */
final class ResultEncoder {
    private ResultEncoder() {}

    /**
     * Encodes and sends a result, or returns false if it is too large or too deeply nested.
     *
     * @param result writes the only positional result
     * @param sender sends the payload, or returns false
     * @throws MetaCallException if there is no memory for the buffer
     */
    static boolean trySend(
            RouterSession caller, Consumer<ValueWriter> result, Predicate<Payload> sender) {
        Format format = Objects.requireNonNull(caller.output().format());
        var budget = new EncodeBudget();
        budget.reset(caller.policy().memory().encoding());
        try {
            return sender.test(encode(format, result, budget));
        } catch (EncodeLimitException e) {
            if (budget.isRefused()) {
                throw new MetaCallException(WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
            }
            return false;
        } finally {
            budget.reset(EncodeBudget.UNLIMITED);
        }
    }

    private static Payload encode(
            Format format, Consumer<ValueWriter> result, EncodeBudget budget) {
        ValueWriter writer = format.newWriter();
        budget.bind();
        try {
            writer.reset();
            // The outer list stands for the message, whose tail runs to the end of the document.
            writer.beginList(1);
            int start = writer.length();
            writer.beginList(1);
            result.accept(writer);
            writer.endList();
            writer.endList();
            return Payload.encoded(format, writer.buffer(), start, writer.length() - start, 1);
        } finally {
            budget.unbind();
        }
    }
}
