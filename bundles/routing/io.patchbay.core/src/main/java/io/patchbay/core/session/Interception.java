package io.patchbay.core.session;

import io.patchbay.api.intercept.InterceptedMessage;
import io.patchbay.api.intercept.Interceptor;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Verdict;
import io.patchbay.api.session.WampException;
import io.patchbay.core.intercept.InterceptorTable;
import io.patchbay.core.intercept.InterceptorTable.Entry;
import io.patchbay.core.runtime.ErrorTextLimit;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.format.Ambiguity;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;
import io.patchbay.wamp.format.EncodeLimitException;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The passage of one message through its interceptors, on the event loop of the publisher or
 * caller.
 */
public record Interception(RouterSession session, MessageKind kind, Uri uri, List<Entry> chain) {
    private static final Logger LOG = LoggerFactory.getLogger(Interception.class);

    private static final Verdict MISSING =
            Verdict.reject(WampError.UNAVAILABLE, "an interceptor of this message is not running");
    private static final Verdict FAILED =
            Verdict.reject(WampException.INTERCEPTOR_FAILED, "an interceptor failed");
    private static final Verdict TOO_LARGE =
            Verdict.reject(
                    WampError.PAYLOAD_SIZE_EXCEEDED, "the payload is too large to intercept");

    /** What became of a message. */
    public sealed interface Outcome {}

    /** The message continues with this payload, which may borrow the original buffer. */
    public record Passed(Payload payload) implements Outcome {}

    /** The message is replaced by an ERROR with this URI and payload. */
    public record Rejected(Uri error, String text, Payload payload) implements Outcome {}

    /** Returns the interception of a message, or {@code null} if no interceptor selects it. */
    public static @Nullable Interception of(RouterSession session, MessageKind kind, Uri uri) {
        InterceptorTable table = session.context().interceptors();
        if (table.isEmpty() || session.isRemote()) {
            return null; // a remote caller's messages are intercepted on its own node
        }
        List<Entry> chain = table.chainOf(kind, session.realm(), uri);
        // The calls of authenticators contain secrets, and their failure counts as a wrong one.
        return chain.isEmpty() || session.identity().equals(RealmDirectory.AUTH_CALLER)
                ? null
                : new Interception(session, kind, uri, chain);
    }

    /** Runs the interceptors. For the parameters, see {@link InterceptedMessage}. */
    public Outcome run(
            Dict options,
            Payload payload,
            @Nullable Uri error,
            boolean isContinuation,
            RequestTrace trace) {
        Payload current = payload;
        for (Entry entry : chain) {
            Verdict verdict;
            try (DecodeBudget budget = session.openDecodeBudget()) {
                verdict =
                        ask(
                                entry.interceptor(),
                                new InterceptedMessage(
                                        kind,
                                        session,
                                        uri,
                                        options,
                                        current,
                                        error,
                                        isContinuation,
                                        budget));
            }
            switch (verdict) {
                case Verdict.Accept(String note) ->
                        report(trace, entry, "accepts", note, Payload.EMPTY);
                case Verdict.Replace(Payload replacement) -> {
                    report(trace, entry, "transforms", "", replacement);
                    current = replacement;
                }
                case Verdict.Reject rejection -> {
                    String text = ErrorTextLimit.truncate(rejection.message());
                    report(trace, entry, "rejects", text, Payload.EMPTY);
                    session.counters().interceptorRejections.increment();
                    Payload arguments = Payload.of(List.of(text), rejection.kwargs().asMap());
                    return new Rejected(rejection.error(), text, arguments);
                }
            }
        }
        return new Passed(current);
    }

    /** Returns a verdict whose values can be encoded, so that no receiver fails on them. */
    private Verdict ask(@Nullable Interceptor interceptor, InterceptedMessage message) {
        if (interceptor == null) {
            return MISSING;
        }
        try {
            // Checked for each interceptor, because the previous one may have replaced the payload.
            Optional<Ambiguity> ambiguity = message.payload().findAmbiguity();
            Verdict verdict =
                    ambiguity.isEmpty()
                            ? interceptor.intercept(message)
                            : interceptor.interceptAmbiguous(message, ambiguity.get());
            if (verdict instanceof Verdict.Replace(Payload replacement)) {
                return Verdict.replace(adopt(replacement, message));
            }
            if (verdict instanceof Verdict.Reject rejection && !rejection.kwargs().isEmpty()) {
                encode(Payload.of(List.of(), rejection.kwargs().asMap()), null);
            }
            return verdict;
        } catch (DecodeLimitException e) {
            return Verdict.reject(WampException.of(e).error(), String.valueOf(e.getMessage()));
        } catch (EncodeLimitException e) {
            return TOO_LARGE;
        } catch (RuntimeException e) {
            PluginGuard.logFailure(
                    LOG, "Interceptor failed; rejecting the message", interceptor, e);
            return FAILED;
        }
    }

    /**
     * Keeps the replacement of an encoded payload encoded, because queues and memory budgets count
     * encoded bytes.
     */
    private Payload adopt(Payload replacement, InterceptedMessage message) {
        if (message.isPassthru() && replacement.hasKwargs()) {
            throw new IllegalArgumentException("keyword arguments in payload passthru mode");
        }
        Format format = message.payload().format();
        Payload encoded = encode(replacement, format);
        return format == null ? replacement.detach() : encoded;
    }

    private Payload encode(Payload payload, @Nullable Format preferred) {
        Collection<? extends Format> formats = session.context().serializers();
        boolean isInstalled = preferred != null && formats.contains(preferred);
        Format format = preferred != null && isInstalled ? preferred : formats.iterator().next();
        MessageCodec codec = session.loopState().codecs().of(format);
        try {
            codec.encode(
                    new Message.Result(1, Dict.EMPTY, payload),
                    session.policy().memory().encoding());
            byte[] bytes = codec.toBytes();
            return ((Message.Result) codec.decode(bytes, 0, bytes.length)).payload();
        } finally {
            codec.release();
        }
    }

    private void report(RequestTrace trace, Entry entry, String verb, String note, Payload shown) {
        if (trace.isActive()) {
            String step = entry + " " + verb + " the " + kind.name().toLowerCase(Locale.ROOT);
            String detail = note.isEmpty() ? step : step + ": " + ErrorTextLimit.truncate(note);
            trace.step(TraceStep.Kind.INTERCEPTED, detail, shown);
        }
    }
}
