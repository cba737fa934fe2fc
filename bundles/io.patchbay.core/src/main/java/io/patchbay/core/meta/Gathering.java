package io.patchbay.core.meta;

import io.patchbay.api.transport.Loop;
import io.patchbay.core.cluster.Outpost;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Asks all nodes the same and makes one answer of theirs. Who does not answer in time is named in
 * its details. On the caller's loop.
 */
final class Gathering {
    static final Duration PATIENCE = Duration.ofSeconds(3);
    static final String SILENT = "x_unanswered";

    /** What those say who do not know what it is about, though others may. */
    private static final Set<Uri> IGNORANT =
            Set.of(
                    WampError.NO_SUCH_SESSION,
                    WampError.NO_SUCH_REGISTRATION,
                    WampError.NO_SUCH_SUBSCRIPTION);

    private final RouterSession caller;
    private final Message.Call question;
    private final Combination combination;
    private final Page page;
    private final Set<String> silent = new LinkedHashSet<>();
    private final List<Payload> results = new ArrayList<>();
    private final Runnable resume;
    private final Loop.Timer deadline;
    private Message.@Nullable Error refusal;
    private boolean isAnswered;

    private Gathering(
            RouterSession caller, Message.Call question, Combination combination, Page page) {
        this.caller = caller;
        this.question = question;
        this.combination = combination;
        this.page = page;
        this.resume = caller.suspend();
        this.deadline = caller.state().loop().schedule(this::conclude, PATIENCE);
    }

    /**
     * @param here asks this node
     */
    static void begin(
            RouterSession caller,
            Message.Call question,
            Combination combination,
            Page page,
            Outpost[] others,
            Inquiry here) {
        var gathering = new Gathering(caller, question, combination, page);
        Arrays.stream(others).map(Outpost::node).forEach(gathering.silent::add);
        gathering.silent.add("");
        var kept =
                new Message.Call(
                        question.request(),
                        Dict.EMPTY,
                        question.procedure(),
                        question.payload().kept());
        for (Outpost other : others) {
            other.inquire(
                    caller,
                    kept,
                    answer ->
                            caller.state()
                                    .loop()
                                    .execute(() -> gathering.take(other.node(), answer)));
        }
        here.ask(answer -> gathering.take("", answer));
    }

    /** A question to this node. */
    interface Inquiry {
        void ask(Consumer<Message.ToClient> answer);
    }

    /**
     * @param answer null if the node has gone, with all that it knew
     */
    private void take(String node, @Nullable Message answer) {
        silent.remove(node);
        if (answer instanceof Message.Result result) {
            results.add(result.payload().kept());
        } else if (answer instanceof Message.Error error
                && (refusal == null || IGNORANT.contains(refusal.error()))) {
            refusal = error;
        }
        if (silent.isEmpty() || isKnown()) {
            conclude();
        }
    }

    private boolean isKnown() {
        return combination == Combination.ANY && !results.isEmpty();
    }

    private void conclude() {
        if (isAnswered) {
            return;
        }
        isAnswered = true;
        deadline.cancel();
        resume.run();
        if (!isKnown()) {
            caller.counters().nodesSilent.add(silent.size());
        }
        Dict details =
                silent.isEmpty() || isKnown() ? Dict.EMPTY : Dict.of(SILENT, List.copyOf(silent));
        if (!caller.send(answer(details))) {
            caller.send(
                    error(
                            details,
                            WampError.PAYLOAD_SIZE_EXCEEDED,
                            Payload.of(MetaCall.TOO_LARGE)));
        }
    }

    private Message.ToClient answer(Dict details) {
        Message.Error refused = refusal;
        if (refused != null && (results.isEmpty() || !IGNORANT.contains(refused.error()))) {
            return error(details, refused.error(), refused.payload());
        }
        try {
            return new Message.Result(question.request(), details, combination.of(results, page));
        } catch (DecodeLimitException e) {
            return error(
                    details,
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    Payload.of("the decoded result is too large"));
        }
    }

    private Message.Error error(Dict details, Uri error, Payload payload) {
        return new Message.Error(Message.CALL, question.request(), details, error, payload);
    }
}
