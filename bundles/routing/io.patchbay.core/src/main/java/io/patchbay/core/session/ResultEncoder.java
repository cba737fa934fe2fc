package io.patchbay.core.session;

import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.EncodeBudget;
import io.patchbay.wamp.format.EncodeLimitException;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Encodes a result in the format of the caller's connection, which then sends the bytes unchanged.
 * The buffer is charged like that of any message that is being encoded. Thread-safe.
 */
public final class ResultEncoder {
    private ResultEncoder() {}

    /**
     * Encodes a result and passes it on, or returns {@code null} if it is too large or too deeply
     * nested.
     *
     * @param count the number of elements; see {@link Payload#count}
     * @param elements writes the list of positional results, and the keywords if there are any
     * @param receiver gets a payload that borrows the buffer
     * @throws WampException if there is no memory for the buffer
     */
    public static <T> @Nullable T encode(
            RouterSession caller,
            int count,
            Consumer<ValueWriter> elements,
            Function<Payload, T> receiver) {
        Format format = Objects.requireNonNull(caller.output().format());
        var budget = new EncodeBudget();
        budget.reset(caller.policy().memory().encoding());
        try {
            return receiver.apply(encode(format, count, elements, budget));
        } catch (EncodeLimitException e) {
            if (budget.isRefused()) {
                throw new WampException(WampError.UNAVAILABLE, Payload.of(SessionMemory.EXHAUSTED));
            }
            return null;
        } finally {
            budget.reset(EncodeBudget.UNLIMITED);
        }
    }

    private static Payload encode(
            Format format, int count, Consumer<ValueWriter> elements, EncodeBudget budget) {
        ValueWriter writer = format.newWriter();
        budget.bind();
        try {
            writer.reset();
            // The outer list stands for the message, whose tail runs to the end of the document.
            writer.beginList(count);
            int start = writer.length();
            elements.accept(writer);
            writer.endList();
            return Payload.encoded(format, writer.buffer(), start, writer.length() - start, count);
        } finally {
            budget.unbind();
        }
    }
}
