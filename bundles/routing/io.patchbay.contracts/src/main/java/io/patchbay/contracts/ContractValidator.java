package io.patchbay.contracts;

import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.api.intercept.InterceptedMessage;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Selector;
import io.patchbay.api.intercept.Verdict;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.session.WampException;
import io.patchbay.contracts.PayloadValidator.Violation;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.Ambiguity;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/** Validates intercepted messages against the catalog. Thread-safe. */
final class ContractValidator implements MetricSource {
    private static final Selector ALL_REQUESTS =
            Selector.of(MatchPolicy.PREFIX, "", MessageKind.CALL, MessageKind.PUBLICATION);

    private final StoredCatalog catalog;
    private final LongAdder reported = new LongAdder();
    private final LongAdder rejected = new LongAdder();

    ContractValidator(StoredCatalog catalog) {
        this.catalog = catalog;
    }

    /** Returns the selectors of all messages that have to be validated. */
    List<Selector> selectors() {
        var selectors = new ArrayList<Selector>();
        for (Map.Entry<Uri, RealmCatalog> each : catalog.all().entrySet()) {
            RealmCatalog realm = each.getValue();
            if (!realm.isComplete()) {
                selectors.add(ALL_REQUESTS.inRealm(each.getKey()));
            }
            boolean validatesErrors =
                    realm.entries().stream()
                            .anyMatch(
                                    entry ->
                                            entry.contract().kind() == Kind.ERROR
                                                    && entry.arguments() != null);
            for (CatalogEntry entry : realm.entries()) {
                Contract contract = entry.contract();
                Set<MessageKind> kinds = validatedKinds(entry, validatesErrors);
                if (!kinds.isEmpty()) {
                    selectors.add(
                            new Selector(entry.realm(), kinds, contract.match(), contract.uri()));
                }
            }
        }
        return selectors;
    }

    private static Set<MessageKind> validatedKinds(CatalogEntry entry, boolean validatesErrors) {
        Set<MessageKind> kinds = EnumSet.noneOf(MessageKind.class);
        Kind kind = entry.contract().kind();
        if (kind != Kind.ERROR && entry.arguments() != null) {
            kinds.add(kind == Kind.TOPIC ? MessageKind.PUBLICATION : MessageKind.CALL);
        }
        if (kind == Kind.PROCEDURE && entry.result() != null) {
            kinds.add(MessageKind.RESULT);
        }
        if (kind == Kind.PROCEDURE && validatesErrors && entry.validation() != Validation.OFF) {
            kinds.add(MessageKind.ERROR);
        }
        return kinds;
    }

    Verdict validate(InterceptedMessage message, @Nullable Ambiguity ambiguity) {
        boolean isResult = message.kind() == MessageKind.RESULT;
        if (isResult && message.isProgress()) {
            return Verdict.accept(); // a contract describes only the final result
        }
        RealmCatalog realm = catalog.of(message.session().realm());
        if (!realm.isComplete()) {
            return Verdict.reject(
                    WampError.UNAVAILABLE, "this node cannot load the contracts of the realm");
        }
        if (message.kind() == MessageKind.ERROR && isExempt(realm, message.uri())) {
            return Verdict.accept();
        }
        Uri uri = Objects.requireNonNullElse(message.error(), message.uri());
        CatalogEntry entry = realm.find(kindOf(message), uri);
        if (entry == null) {
            return Verdict.accept();
        }
        PayloadValidator validator = isResult ? entry.result() : entry.arguments();
        if (validator == null) {
            return Verdict.accept();
        }
        if (ambiguity != null) {
            String problem = ambiguity.describe();
            return onViolation(message, entry, new Violation(ambiguity.field(), problem, problem));
        }
        try {
            return validator
                    .validate(message)
                    .map(violation -> onViolation(message, entry, violation))
                    .orElseGet(Verdict::accept);
        } catch (DecodeLimitException e) {
            // The payload is not at fault, so this is no violation.
            return entry.validation() == Validation.ENFORCE
                    ? Verdict.reject(WampError.UNAVAILABLE, String.valueOf(e.getMessage()))
                    : Verdict.accept();
        }
    }

    /** The selector of a less specific entry also matches a procedure that is not validated. */
    private static boolean isExempt(RealmCatalog realm, Uri procedure) {
        CatalogEntry entry = realm.find(Kind.PROCEDURE, procedure);
        return entry == null || entry.validation() == Validation.OFF;
    }

    private static Kind kindOf(InterceptedMessage message) {
        return switch (message.kind()) {
            case PUBLICATION -> Kind.TOPIC;
            case CALL, RESULT -> Kind.PROCEDURE;
            case ERROR -> Kind.ERROR;
        };
    }

    private Verdict onViolation(
            InterceptedMessage message, CatalogEntry entry, Violation violation) {
        String subject = subject(message);
        String summary = subject + violation.summary();
        entry.violations().add(message, entry.validation(), summary);
        if (entry.validation() == Validation.REPORT) {
            reported.increment();
            return new Verdict.Accept(summary);
        }
        rejected.increment();
        // Traces show the message without a permission for payloads. A caller must not see the
        // values that the contract keeps from it.
        return switch (message.kind()) {
            case PUBLICATION, CALL ->
                    reject(
                            WampError.INVALID_ARGUMENT,
                            summary,
                            subject + violation.detail(),
                            violation);
            case RESULT, ERROR -> reject(WampException.INVALID_RESULT, summary, summary, violation);
        };
    }

    private static String subject(InterceptedMessage message) {
        return switch (message.kind()) {
            case PUBLICATION -> "invalid event of " + message.uri() + ": ";
            case CALL -> "invalid call of " + message.uri() + ": ";
            case RESULT -> "invalid result of " + message.uri() + ": ";
            case ERROR -> "invalid error " + message.error() + " of " + message.uri() + ": ";
        };
    }

    private static Verdict reject(Uri error, String summary, String detail, Violation violation) {
        return new Verdict.Reject(
                error, summary, Dict.of(Map.of("message", detail, "field", violation.field())));
    }

    @Override
    public void collect(Sink sink) {
        Map.of("reported", reported, "rejected", rejected)
                .forEach(
                        (action, count) ->
                                sink.counter(
                                        "patchbay_contract_violations_total",
                                        "Messages that violated their contract",
                                        count.doubleValue(),
                                        "action",
                                        action));
    }
}
