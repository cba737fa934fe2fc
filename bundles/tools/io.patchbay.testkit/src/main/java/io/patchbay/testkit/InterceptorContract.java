package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.intercept.InterceptedMessage;
import io.patchbay.api.intercept.Interceptor;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.intercept.Selector;
import io.patchbay.api.intercept.Verdict;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The contract tests of an {@link Interceptor}. */
public abstract class InterceptorContract {
    /** The authid of the session that sends the messages of {@link #intercept}. */
    protected static final String AUTHID = "joe";

    private static final Uri DEFAULT_REALM = Uri.of("realm1");
    private static final int SELECT_TIMEOUT_S = 60;
    private static final List<Payload> UNEXPECTED_PAYLOADS =
            List.of(
                    Payload.EMPTY,
                    Payload.of(Arrays.asList(null, null), Map.of()),
                    Payload.of(1L),
                    Payload.of(""),
                    Payload.of(List.of(new byte[1]), Map.of()),
                    Payload.of(List.of(List.of(), Map.of()), Map.of("", 1.5)));

    private @Nullable List<Selector> selectors;

    /** Returns the interceptor under test, which is the same instance during one test. */
    protected abstract Interceptor interceptor();

    /** Asserts that the interceptor selects a message, and returns its verdict. */
    protected final Verdict intercept(MessageKind kind, String uri, Payload payload) {
        Uri target = Uri.of(uri);
        Selector selector =
                selectors().stream()
                        .filter(each -> each.kinds().contains(kind))
                        .filter(each -> each.match().matches(each.pattern(), target))
                        .findFirst()
                        .orElseThrow(
                                () -> new AssertionError(kind + " " + uri + " is not selected"));
        var session = new Sender(Objects.requireNonNullElse(selector.realm(), DEFAULT_REALM));
        Uri error = kind == MessageKind.ERROR ? Uri.of("com.example.error") : null;
        return interceptor()
                .intercept(
                        new InterceptedMessage(
                                kind,
                                session,
                                target,
                                Dict.EMPTY,
                                payload,
                                error,
                                false,
                                new DecodeBudget()));
    }

    private List<Selector> selectors() {
        if (selectors == null) {
            var first = new CompletableFuture<List<Selector>>();
            interceptor().attach(selected -> first.complete(List.copyOf(selected)));
            selectors = first.orTimeout(SELECT_TIMEOUT_S, TimeUnit.SECONDS).join();
        }
        return selectors;
    }

    @Test
    void hasName() {
        assertThat(interceptor().name()).isNotBlank();
    }

    /** Clients choose the payload, so it must be rejected with a verdict, not with an exception. */
    @Test
    void decidesOnUnexpectedPayloads() {
        for (Selector selector : selectors()) {
            for (MessageKind kind : selector.kinds()) {
                for (Payload payload : UNEXPECTED_PAYLOADS) {
                    assertThat(intercept(kind, exampleOf(selector), payload)).isNotNull();
                }
            }
        }
    }

    private static String exampleOf(Selector selector) {
        return Stream.of(selector.pattern().toString().split("\\.", -1))
                .map(component -> component.isEmpty() ? "x" : component)
                .collect(Collectors.joining("."));
    }

    /** A session that has every permission. */
    private record Sender(Uri realm) implements Session, SessionPermissions {
        @Override
        public DecodeBudget openDecodeBudget(long limit) {
            return new DecodeBudget(limit);
        }

        @Override
        public long id() {
            return 1;
        }

        @Override
        public Identity identity() {
            return new Identity(AUTHID, "users", "ticket", Identity.REALM_USER, Dict.EMPTY);
        }

        @Override
        public ConnectionInfo connection() {
            return TestClient.local();
        }

        @Override
        public SessionPermissions permissions() {
            return this;
        }

        @Override
        public boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
            return true;
        }

        @Override
        public boolean isCurrent() {
            return true;
        }
    }
}
