package io.patchbay.gateway;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.Outcome;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampFailure;
import io.patchbay.expression.EvaluationFailure;
import io.patchbay.expression.Template;
import io.patchbay.gateway.spec.Operation;
import io.patchbay.gateway.spec.Operation.Action;
import io.patchbay.gateway.spec.Terms;
import io.patchbay.gateway.spec.Version;
import io.patchbay.gateway.traffic.BodySchema;
import io.patchbay.gateway.traffic.Breakers;
import io.patchbay.gateway.traffic.RateLimit;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.DecodeBudget;
import io.patchbay.wamp.codec.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** One request for an operation, from its body to its answer. */
final class Exchange {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    private static final String NO_PROCEDURE = WampError.NO_SUCH_PROCEDURE.toString();
    private static final String INVALID_EXPRESSION = "bondy.error.http_gateway.invalid_expression";

    private final Services services;
    private final Operation operation;
    private final Action action;
    private final boolean isBodyDeferred;
    private final Trace trace;
    private final String language;
    private final Map<String, String> bindings;
    private final Map<String, Object> context = new HashMap<>();
    private HttpRequest http;
    private String type = "";
    private Function<HttpResponse, HttpResponse> last = Function.identity();

    /** What all requests share. */
    record Services(
            Logins logins, Bodies bodies, Answers answers, Breakers breakers, Figures figures) {}

    /**
     * @param bindings what the names in the path stand for, still encoded
     * @param trace by which the answer will be found again
     * @param isBodyDeferred whether the body has yet to be read from the connection
     */
    Exchange(
            Services services,
            Operation operation,
            Action action,
            HttpRequest http,
            Map<String, String> bindings,
            Trace trace,
            boolean isBodyDeferred) {
        this.isBodyDeferred = isBodyDeferred;
        this.services = services;
        this.operation = operation;
        this.action = action;
        this.http = http;
        this.bindings = bindings;
        this.trace = trace;
        List<String> languages = operation.resource().version().languages();
        this.language =
                MediaType.choose(http.header("accept-language"), languages)
                        .orElse(languages.isEmpty() ? "en" : languages.getFirst());
    }

    CompletionStage<HttpResponse> answer() {
        CompletionStage<HttpResponse> answer;
        try {
            answer = begin();
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedStage(e);
        }
        return answer.exceptionally(this::failed).thenApply(response -> last.apply(response));
    }

    private CompletionStage<HttpResponse> begin() {
        Terms terms = operation.terms();
        Uri realm = operation.resource().version().realm();
        Optional<PartStream> stream = stream();
        if (stream.isEmpty()) {
            type =
                    MediaType.choose(http.header("accept"), terms.provides())
                            .orElseThrow(
                                    () ->
                                            new Problem(
                                                    406,
                                                    Problem.BAD_INPUT,
                                                    "expected to accept one of "
                                                            + terms.provides()));
        }
        var login = Login.of(realm, terms.security(), http);
        Logins.Shared shared =
                services.logins()
                        .of(realm, login.credentials(), login.connection(), http.exchange().loop());
        CompletionStage<Outcome> outcome =
                shared.session()
                        .exceptionally(this::notJoined)
                        .thenCompose(this::readBody)
                        .thenCompose(session -> admit(session, shared.key(), stream))
                        .whenComplete((done, failure) -> shared.release());
        return stream.isPresent()
                ? inParts(stream.get(), outcome)
                : outcome.thenApply(this::response);
    }

    /** Receives and decodes the body, now that the realm has accepted the client. */
    private CompletionStage<LocalSession> readBody(LocalSession session) {
        if (Login.isRequired(operation.terms().security())
                && !session.identity().authmethod().equals("anonymous")) {
            http.exchange().trust();
        }
        if (!isBodyDeferred) {
            decodeBody();
            return CompletableFuture.completedStage(session);
        }
        return http.exchange()
                .readBody()
                .handle(
                        (body, failure) -> {
                            if (body == null) {
                                throw new Problem(400, Problem.BAD_INPUT, "the body is incomplete");
                            }
                            http = http.with(body);
                            decodeBody();
                            return session;
                        });
    }

    private void decodeBody() {
        String given = MediaType.plain(String.join(",", http.header("content-type")));
        try {
            Object body = services.bodies().read(given, http.body(), newDecodeBudget());
            check(body);
            context.put("request", RequestView.request(http, bindings, body, language, trace.id()));
        } catch (DecodeLimitException e) {
            throw new Problem(413, Problem.BAD_INPUT, "the decoded body is too large");
        }
    }

    private DecodeBudget newDecodeBudget() {
        return new DecodeBudget(DecodeBudget.DEFAULT_LIMIT_BYTES, http.exchange()::reserveMemory);
    }

    private void check(@Nullable Object body) {
        boolean isWithout = http.body().length == 0 && !operation.takesBody();
        if (operation.traffic().schema().isPresent() && !isWithout) {
            BodySchema.chargeValidation(body, newDecodeBudget());
            List<BodySchema.Fault> faults = operation.traffic().schema().get().faults(body);
            if (!faults.isEmpty()) {
                throw Problem.of(faults);
            }
        }
    }

    /** Where requests are limited for each user or key. */
    private CompletionStage<Outcome> admit(
            LocalSession session, String key, Optional<PartStream> stream) {
        Optional<RateLimit> limit = operation.traffic().rate();
        if (limit.isPresent() && !Gate.isKnownNow(limit.get().by())) {
            RateLimit rate = limit.get();
            boolean isUser = rate.by() == RateLimit.By.USER;
            RateLimit.Decision decision = rate.take(isUser ? session.identity().authid() : key);
            if (!decision.isAllowed()) {
                return CompletableFuture.completedStage(
                        new Outcome.Answered(Gate.refused(rate, decision)));
            }
            last = response -> Gate.told(response, rate, decision);
        }
        return perform(session, stream);
    }

    /** If the client asks for one by name. */
    private Optional<PartStream> stream() {
        for (String one : List.of(MediaType.EVENTS, MediaType.LINES)) {
            if (MediaType.isNamed(http.header("accept"), one)) {
                return Optional.of(new PartStream(services.bodies(), one));
            }
        }
        return Optional.empty();
    }

    private CompletionStage<Outcome> perform(LocalSession session, Optional<PartStream> stream) {
        context.put("security", RequestView.security(session, language));
        Map<String, Object> members = members();
        var request =
                new ActionRequest(
                        members,
                        http,
                        session,
                        operation.isShaped(),
                        trace.options(),
                        stream.map(one -> part -> one.write("part", body(part))),
                        () -> stream.flatMap(PartStream::backPressure));
        return operation.traffic().breaker().isPresent()
                ? guarded(request, operation.traffic().breaker().get())
                : action.type().perform(request);
    }

    /** Asks only what does not fail all the time. A client that left tells nothing of that. */
    private CompletionStage<Outcome> guarded(ActionRequest request, Breakers.Limit limit) {
        String asked = asked(request.action());
        if (!services.breakers().allows(asked, limit)) {
            return CompletableFuture.completedStage(
                    new Outcome.Answered(
                            Gate.unavailable(
                                    "what answers here has failed; it is tried again later")));
        }
        var isGone = new AtomicBoolean();
        http.exchange().onGone(() -> isGone.set(true));
        return action.type()
                .perform(request)
                .whenComplete(
                        (outcome, failure) -> {
                            if (!isGone.get()) {
                                services.breakers().done(asked, isFailure(outcome));
                            }
                        });
    }

    private String asked(Map<String, Object> members) {
        Version version = operation.resource().version();
        String upstream = action.type().upstream(members);
        return upstream.isEmpty()
                ? version.api() + " " + operation.pointer()
                : version.realm() + " " + action.type().name() + " " + upstream;
    }

    /** Where nobody has registered a procedure, there is nobody to be spared. */
    private boolean isFailure(@Nullable Outcome outcome) {
        return switch (outcome) {
            case Outcome.Done done -> false;
            case Outcome.Failed failed ->
                    status(failed.error()) >= 500
                            && !NO_PROCEDURE.equals(failed.error().get("error_uri"));
            case Outcome.Answered answered -> answered.response().status() >= 500;
            case null -> true;
        };
    }

    @SuppressWarnings("unchecked") // the members of an action are an object
    private Map<String, Object> members() {
        Map<String, Object> members =
                evaluated(action.members()) instanceof Map<?, ?> given
                        ? (Map<String, Object>) given
                        : Map.of();
        if (action.path().isEmpty()) {
            return members;
        }
        Template path = action.path().get();
        var seen = RequestView.inPath(context, bindings, path.reads(List.of()));
        var more = new HashMap<>(members);
        more.put("path", String.valueOf(evaluated(path, seen)));
        return more;
    }

    private @Nullable Object evaluated(Template template) {
        return evaluated(template, context);
    }

    private @Nullable Object evaluated(Template template, Map<String, ?> seen) {
        try {
            return template.value(seen);
        } catch (EvaluationFailure e) {
            boolean isInput = e.path().startsWith("request");
            if (!isInput) {
                LOG.warn(
                        "{} {}: {}",
                        operation.resource().version().api(),
                        e.pointer(),
                        e.getMessage());
            }
            throw isInput
                    ? new Problem(400, Problem.BAD_INPUT, String.valueOf(e.getMessage()))
                    : new Problem(500, INVALID_EXPRESSION, "the answer could not be made");
        }
    }

    /** What HTTP does not allow, say a header of two lines, is the fault of whoever gave it. */
    private HttpResponse made(Template answer, int usualStatus) {
        try {
            return services.answers().of(evaluated(answer), type, usualStatus);
        } catch (Answers.Unfit e) {
            Set<String> reads = answer.reads(e.member());
            String message = String.valueOf(e.getMessage());
            if (reads.stream().anyMatch(path -> path.startsWith("request"))) {
                throw new Problem(400, Problem.BAD_INPUT, message);
            }
            LOG.warn("{} {}: {}", operation.resource().version().api(), e.member(), message);
            throw reads.isEmpty()
                    ? new Problem(500, INVALID_EXPRESSION, message)
                    : new Problem(502, "bondy.error.bad_gateway", message);
        }
    }

    /** The body that the operation makes of a result. */
    private @Nullable Object body(Map<String, Object> result) {
        context.put("action", Map.of("result", result));
        return evaluated(operation.onResult()) instanceof Map<?, ?> answer
                ? answer.get("body")
                : null;
    }

    private CompletionStage<HttpResponse> inParts(
            PartStream stream, CompletionStage<Outcome> outcome) {
        outcome.whenComplete((last, failure) -> end(stream, last, failure));
        return stream.response();
    }

    private void end(PartStream stream, @Nullable Outcome last, @Nullable Throwable failure) {
        try {
            if (last instanceof Outcome.Done done) {
                stream.write("result", body(done.result()));
            } else if (!stream.hasBegun()) {
                type = "application/json";
                stream.response().complete(last == null ? failed(failure) : response(last));
            } else {
                stream.write(
                        "error", last instanceof Outcome.Failed failed ? failed.error() : Map.of());
            }
        } catch (RuntimeException e) {
            stream.response().complete(failed(e));
        }
        stream.end();
    }

    private HttpResponse response(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Answered answered -> answered.response();
            case Outcome.Done done -> {
                context.put("action", Map.of("result", done.result()));
                yield made(operation.onResult(), usualStatus());
            }
            case Outcome.Failed failed -> error(failed.error());
        };
    }

    private int usualStatus() {
        boolean isCreated =
                operation.method().equals("POST") && operation.resource().isCollection();
        return isCreated ? 201 : 200;
    }

    private HttpResponse error(Map<String, Object> error) {
        int status = status(error);
        if (operation.onError().isEmpty()) {
            return new Problem(status, String.valueOf(error.get("error_uri")), message(error))
                    .response();
        }
        var told = new HashMap<>(error);
        told.put("status_code", (long) status);
        context.put("action", Map.of("error", told));
        return made(operation.onError().get(), status);
    }

    private int status(Map<String, Object> error) {
        return error.get("status_code") instanceof Number code
                ? code.intValue()
                : operation.terms().statusCodes().of(String.valueOf(error.get("error_uri")));
    }

    private static String message(Map<String, Object> error) {
        if (error.get("kwargs") instanceof Map<?, ?> kwargs && kwargs.get("message") != null) {
            return String.valueOf(kwargs.get("message"));
        }
        return error.get("args") instanceof List<?> args && !args.isEmpty()
                ? String.valueOf(args.getFirst())
                : String.valueOf(error.get("error_uri"));
    }

    private HttpResponse failed(@Nullable Throwable failure) {
        Throwable cause = WampFailure.cause(failure);
        return switch (cause) {
            case Problem problem -> problem.response();
            case DecodeLimitException tooLarge ->
                    new Problem(502, "bondy.error.bad_gateway", "the decoded result is too large")
                            .response();
            case WampFailure refused ->
                    new Problem(
                                    operation.terms().statusCodes().of(refused.error().toString()),
                                    refused.error().toString(),
                                    String.valueOf(refused.payload().args()))
                            .response();
            case null, default -> {
                LOG.error("{} {} failed", http.method(), operation.pointer(), cause);
                yield new Problem(500, "bondy.error.internal_error", "the request failed")
                        .response();
            }
        };
    }

    private LocalSession notJoined(Throwable failure) {
        Throwable cause = WampFailure.cause(failure);
        if (!(cause instanceof WampFailure refused)) {
            throw new CompletionException(cause);
        }
        Terms terms = operation.terms();
        String error = refused.error().toString();
        throw switch (error.substring(error.lastIndexOf('.') + 1)) {
            case "authentication_failed",
                    "authentication_denied",
                    "no_matching_auth_method",
                    "no_such_principal",
                    "no_such_role" ->
                    Login.missing(operation.resource().version().realm(), terms.security());
            default ->
                    new Problem(terms.statusCodes().of(error), error, "the realm cannot be joined");
        };
    }
}
