package io.patchbay.spi.history;

import io.patchbay.api.session.Identity;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An authorized call of a history procedure. Confined to the caller's event loop, except for the
 * inherited methods.
 *
 * <p>The procedure and each of its handlers must respond, wait, or throw a {@code WampException}
 * for the client. They must let the exceptions with which the core refuses a call propagate.
 */
@ProviderType
public interface HistoryCall extends EventReader {
    /** The {@code EVENT.Details} that all subscribers have in common, and the stored payload. */
    record Content(Dict details, Payload payload) {}

    /** Returns an untrusted positional argument, or {@code null} if it is absent. */
    @Nullable Object argument(int index);

    /** Returns an untrusted keyword argument, or {@code null} if it is absent. */
    @Nullable Object argument(String keyword);

    /** Returns the untrusted names of the keyword arguments. */
    Set<String> keywords();

    Identity identity();

    RealmSecurity realm();

    /**
     * Discards the arguments, starts a request, and passes its result to the handler if the caller
     * is still authorized. A failure is sent to the caller. CANCEL and the end of the session
     * cancel the future.
     *
     * @param argumentLength the number of characters that the call keeps; charged at the first wait
     */
    <T> void await(int argumentLength, Supplier<CompletableFuture<T>> request, Consumer<T> handler);

    /** Opens a budget on the caller's memory. Close it after responding, or before waiting. */
    DecodeBudget openDecodeBudget();

    /** Returns a decoder for one result, which throws {@code DecodeLimitException} at the limit. */
    Function<LoggedEvent, Content> decoder(DecodeBudget budget);

    /** Ends the call with a result, or returns false if that is too large for the caller. */
    boolean tryRespond(Dict details, Payload result);

    /** Returns whether the caller receives encoded messages, unlike one in this process. */
    boolean isSerialized();

    /**
     * Like {@link #tryRespond(Dict, Payload)}, for a single positional result that is written
     * directly in the caller's format. Requires {@link #isSerialized}.
     */
    boolean tryRespond(Consumer<ValueWriter> result);
}
