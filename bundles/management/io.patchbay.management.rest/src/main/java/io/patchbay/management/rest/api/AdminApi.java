package io.patchbay.management.rest.api;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.api.internal.MasterRealm;
import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.http.spi.HttpCredentials;
import io.patchbay.http.spi.PathTrie.Match;
import io.patchbay.spi.management.AdminAccess;
import io.patchbay.spi.management.ManagementCatalog;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.support.log.SecurityEventLog;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * REST front end for the management procedures. Each request joins the master realm, or the realm
 * that a tenant names in a header, with the client's credentials, calls one procedure and leaves,
 * so the user has the same permissions as over WAMP.
 */
@Component(service = {AdminApi.class, AdminAccess.class})
public final class AdminApi implements HttpRoute, AdminAccess {
    private static final Logger LOG = LoggerFactory.getLogger(AdminApi.class);
    private static final String VERSION_PREFIX = "/v1.0";
    private static final String REALM_HEADER = "x-patchbay-realm";
    static final Dict DEFAULT_CALL_OPTIONS = Dict.of("timeout", 60_000L);

    /** Errors that occur while the bundle with a procedure or login method is being deployed. */
    private static final Set<Uri> DEPLOYMENT_ERRORS =
            Set.of(
                    WampError.NO_SUCH_PROCEDURE,
                    WampError.NO_MATCHING_AUTH_METHOD,
                    WampError.CANCELED);

    private final LocalSessions sessions;
    private final BrowserLogin browserLogin = new BrowserLogin();
    private final SecurityEventLog securityLog = new SecurityEventLog();

    @Reference private @Nullable LocalLogin localLogin;

    /** Optional, so that requests get 503 instead of 404 while the management bundle restarts. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    volatile @Nullable ManagementCatalog catalog;

    private volatile AdminRoutes cachedRoutes = new AdminRoutes(List.of());

    @Activate
    public AdminApi(@Reference LocalSessions sessions) {
        this.sessions = sessions;
    }

    @Override
    public String path() {
        return "/*";
    }

    /** Reads the large body of an upload only after the client has authenticated. */
    @Override
    public RequestHandling handling(HttpRequest head) {
        Match<AdminRoute> match = routes().find(pathOf(head)).get(head.method());
        int limit = match == null ? 0 : match.endpoint().operation().maxBodyBytes();
        return limit > 0
                ? RequestHandling.streamed(this).withBodyLimit(limit)
                : RequestHandling.aggregated(this);
    }

    /** Returns the routes of the installed operations, and rebuilds them after a change. */
    @SuppressWarnings("ReferenceEquality") // the catalog replaces its snapshot on every change
    private AdminRoutes routes() {
        ManagementCatalog current = catalog;
        List<ManagementOperation> operations = current == null ? List.of() : current.operations();
        AdminRoutes routes = cachedRoutes;
        if (routes.operations() != operations) {
            routes = new AdminRoutes(operations, it -> current != null && current.isBuiltIn(it));
            cachedRoutes = routes;
        }
        return routes;
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        try {
            return dispatch(request).exceptionally(failure -> errorResponse(request, failure));
        } catch (AdminApiException e) {
            return CompletableFuture.completedStage(e.toResponse(request));
        }
    }

    private CompletionStage<HttpResponse> dispatch(HttpRequest request) {
        CsrfCheck.verify(request);
        String path = pathOf(request);
        if (path.equals(AdminOpenApi.PATH) && request.method().equals("GET")) {
            return CompletableFuture.completedStage(
                    JsonResponse.of(200, AdminOpenApi.document(routes())));
        }
        if (path.equals(ProblemList.PATH)
                && request.method().equals("GET")
                && request.query().isEmpty()) {
            boolean isOwner = owner(request).isPresent();
            if (isOwner || credentials(request).isEmpty()) {
                return CompletableFuture.completedStage(ProblemList.respond(isOwner));
            }
        }
        if (path.equals(GenericCallRequest.PATH) && request.method().equals("POST")) {
            return runInSession(
                    request,
                    session -> GenericCallRequest.of(request).execute(session, request.exchange()));
        }
        if (path.equals(BrowserLogin.PATH) && request.method().equals("POST")) {
            return runInSession(request, session -> browserLogin.logIn(session, request));
        }
        if (path.equals(BrowserLogin.PATH) && request.method().equals("DELETE")) {
            return runInSession(request, session -> browserLogin.logOut(session, request));
        }
        Map<String, Match<AdminRoute>> matches = routes().find(path);
        Match<AdminRoute> match = matches.get(request.method());
        return match != null
                ? serve(match, request)
                : CompletableFuture.completedStage(
                        handleUnmatched(request, path, matches.keySet()));
    }

    /**
     * Returns the path without the version prefix. It stays percent-encoded because parameters may
     * contain slashes.
     */
    private static String pathOf(HttpRequest request) {
        String path = request.target().path();
        return path.startsWith(VERSION_PREFIX + "/")
                ? path.substring(VERSION_PREFIX.length())
                : path;
    }

    private HttpResponse handleUnmatched(
            HttpRequest request, String path, Set<String> operationMethods) {
        Set<String> methods =
                switch (path) {
                    case GenericCallRequest.PATH -> Set.of("POST");
                    case AdminOpenApi.PATH, ProblemList.PATH -> Set.of("GET");
                    case BrowserLogin.PATH -> Set.of("POST", "DELETE");
                    default -> operationMethods;
                };
        var allowed = new TreeSet<>(methods);
        if (allowed.isEmpty()) {
            return catalog == null || request.exchange().isDuringDeployment()
                    ? unavailable()
                    : unknownPath();
        }
        allowed.add("OPTIONS");
        HttpResponse response =
                request.method().equals("OPTIONS")
                        ? HttpResponse.of(204)
                        : error(405, "invalid_data", "method not allowed");
        return response.withHeader("allow", String.join(", ", allowed));
    }

    private CompletionStage<HttpResponse> serve(Match<AdminRoute> match, HttpRequest request) {
        AdminRoute route = match.endpoint();
        var bindings = new HashMap<>(match.bindings());
        bindings.replaceAll((name, value) -> PercentEncoding.decode(value));
        return runInSession(
                request,
                session ->
                        readBody(session, route.operation(), request)
                                .thenApply(whole -> new ArgumentBinder(route, bindings, whole))
                                .thenCompose(binder -> call(session, route, binder.payload()))
                                .thenApply(result -> response(route, request, result)));
    }

    /** Any user of any realm can authenticate, so that alone does not earn a large body. */
    private CompletionStage<HttpRequest> readBody(
            LocalSession session, ManagementOperation operation, HttpRequest request) {
        if (operation.maxBodyBytes() == 0 || request.body().length > 0) {
            return CompletableFuture.completedStage(request);
        }
        if (operation.scope() == ManagementOperation.Scope.MASTER
                && !session.realm().equals(RealmDirectory.MASTER)) {
            String reason =
                    "this procedure requires a session in realm '" + RealmDirectory.MASTER + "'";
            securityLog.denied(session, Action.CALL.permission(), Uri.of(operation.uri()), reason);
            throw new AdminApiException(403, WampError.NOT_AUTHORIZED.toString(), reason);
        }
        return request.exchange()
                .readBody()
                .thenApply(
                        body -> {
                            checkUploadSize(body.length);
                            return request.withBody(body);
                        });
    }

    /** The call with a larger upload would be refused as overload, although no retry can help. */
    static void checkUploadSize(long bytes) {
        long limit = MemoryPolicy.DOCUMENT.bytes();
        if (bytes > limit) {
            throw new AdminApiException(
                    413,
                    WampError.PAYLOAD_SIZE_EXCEEDED.toString(),
                    "the heap of the connected node limits an upload to %d MiB"
                            .formatted(limit >> 20));
        }
    }

    private static CompletionStage<Payload> call(
            LocalSession session, AdminRoute route, Payload arguments) {
        return session.call(Uri.of(route.operation().uri()), DEFAULT_CALL_OPTIONS, arguments);
    }

    private AdminApiException authenticationRequired(HttpRequest request) {
        if (request.headers().containsKey("authorization")) {
            securityLog.malformedCredentials(RealmDirectory.MASTER, request.connection());
        }
        return new AdminApiException(
                401,
                "wamp.error.authentication_failed",
                "authentication required: expected a username and password (Basic), a ticket"
                        + " (Bearer) or a client certificate");
    }

    @Override
    public CompletionStage<Boolean> mayCall(HttpRequest request, Uri procedure) {
        // The router's own account needs no session, so it also gets an answer while logins fail.
        if (owner(request).isPresent()) {
            return CompletableFuture.completedStage(true);
        }
        try {
            return credentials(request).isPresent()
                            && loginRealm(request).equals(RealmDirectory.MASTER)
                    ? runInSession(request, session -> mayCall(session, procedure))
                            .exceptionally(failure -> false)
                    : CompletableFuture.completedStage(false);
        } catch (AdminApiException e) {
            return CompletableFuture.completedStage(false);
        }
    }

    private CompletionStage<Boolean> mayCall(LocalSession session, Uri procedure) {
        var call =
                new AuthorizationRequest(
                        Action.CALL,
                        procedure,
                        MatchPolicy.EXACT,
                        Dict.EMPTY,
                        session.id(),
                        session.connection());
        return session.permissions()
                .check(call)
                .thenApply(
                        isAllowed -> {
                            if (!isAllowed) {
                                securityLog.denied(
                                        session,
                                        Action.CALL.permission(),
                                        procedure,
                                        "responding as to a client without a login");
                            }
                            return isAllowed;
                        });
    }

    private <T> CompletionStage<T> runInSession(
            HttpRequest request, Function<LocalSession, CompletionStage<T>> task) {
        return openSession(request)
                .thenCompose(
                        session -> {
                            request.exchange().markAuthenticated(session.realm());
                            return CompletableFuture.completedStage(session)
                                    .thenCompose(task)
                                    .whenComplete((response, failure) -> session.close());
                        });
    }

    private Optional<Identity> owner(HttpRequest request) {
        return Optional.ofNullable(localLogin).flatMap(login -> login.authenticate(request));
    }

    private Optional<HttpCredentials> credentials(HttpRequest request) {
        return browserLogin.credentials(request).or(() -> HttpCredentials.of(request));
    }

    private CompletionStage<LocalSession> openSession(HttpRequest request) {
        Optional<Identity> owner = owner(request);
        if (owner.isPresent()) {
            return CompletableFuture.completedStage(
                    sessions.open(RealmDirectory.MASTER, owner.get())
                            .orElseThrow(
                                    () ->
                                            new AdminApiException(
                                                    503,
                                                    WampError.UNAVAILABLE.toString(),
                                                    "the master realm is not available yet")));
        }
        HttpCredentials credentials =
                credentials(request).orElseThrow(() -> authenticationRequired(request));
        return sessions.join(
                loginRealm(request),
                credentials.hello(),
                credentials.secret(),
                request.connection(),
                request.exchange().loop());
    }

    private static Uri loginRealm(HttpRequest request) {
        List<String> named = request.header(REALM_HEADER);
        if (named.size() > 1) {
            throw AdminApiException.invalid(
                    "header '" + REALM_HEADER + "' is specified more than once");
        }
        return named.isEmpty()
                ? RealmDirectory.MASTER
                : Uri.of(MasterRealm.resolveAlias(named.getFirst()));
    }

    static HttpResponse response(AdminRoute route, HttpRequest request, Payload payload) {
        DecodedPayload result = payload.decode(request.exchange().openDecodeBudget());
        Object value = result.args().isEmpty() ? null : result.args().get(0);
        if (result.kwargs().containsKey("changed")) {
            var withOutcome = new LinkedHashMap<Object, Object>();
            withOutcome.putAll(value instanceof Map<?, ?> fields ? fields : Map.of());
            withOutcome.putAll(result.kwargs());
            value = withOutcome;
        }
        if (value == null || route.status() == 204) {
            return HttpResponse.of(204);
        }
        HttpResponse response = withUnansweredNodes(JsonResponse.of(route.status(), value), result);
        Optional<String> id = route.status() == 201 ? resourceId(value) : Optional.empty();
        return id.map(name -> response.withHeader("location", request.target().path() + "/" + name))
                .orElse(response);
    }

    /** Uses a header, because a result that is a list has no room for the names. */
    static HttpResponse withUnansweredNodes(HttpResponse response, DecodedPayload result) {
        return result.kwargs().get(NodeResults.UNANSWERED) instanceof List<?> nodes
                ? response.withHeader(
                        "x-patchbay-unanswered",
                        nodes.stream()
                                .map(node -> PercentEncoding.encode(String.valueOf(node)))
                                .collect(Collectors.joining(",")))
                : response;
    }

    /**
     * Returns the percent-encoded identifier of a created resource, for the {@code Location}
     * header.
     */
    private static Optional<String> resourceId(Object created) {
        return created instanceof Map<?, ?> map
                ? Stream.of("id", "username", "name", "uri")
                        .map(map::get)
                        .filter(String.class::isInstance)
                        .map(name -> PercentEncoding.encode((String) name))
                        .findFirst()
                : Optional.empty();
    }

    /** Has its own code, so that clients can tell a missing feature from a missing object. */
    private static HttpResponse unknownPath() {
        return new AdminApiException(
                        404,
                        WampError.NO_SUCH_PROCEDURE.toString(),
                        "no installed operation has this path")
                .toResponse();
    }

    private static HttpResponse unavailable() {
        return new AdminApiException(
                        503,
                        WampError.UNAVAILABLE.toString(),
                        "a bundle is being deployed; retry the request")
                .toResponse();
    }

    private static HttpResponse errorResponse(HttpRequest request, Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        return switch (cause) {
            case WampException wampError
                    when request.exchange().isDuringDeployment()
                            && DEPLOYMENT_ERRORS.contains(wampError.error()) ->
                    unavailable();
            case WampException wampError -> AdminApiException.of(wampError).toResponse(request);
            case DecodeLimitException limit ->
                    AdminApiException.of(WampException.of(limit)).toResponse(request);
            case AdminApiException apiError -> apiError.toResponse(request);
            case null, default -> {
                PluginGuard.logFailure(
                        LOG,
                        "Admin API request failed unexpectedly; responding with 500",
                        null,
                        cause);
                yield error(500, "internal_error", "internal server error");
            }
        };
    }

    private static HttpResponse error(int status, String name, String message) {
        return new AdminApiException(status, "bondy.error." + name, message).toResponse();
    }
}
