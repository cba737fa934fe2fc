package io.patchbay.mcp;

import io.modelcontextprotocol.spec.McpSchema;
import io.modelcontextprotocol.spec.McpSchema.ErrorCodes;
import io.modelcontextprotocol.spec.McpSchema.Implementation;
import io.modelcontextprotocol.spec.McpSchema.InitializeResult;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCMessage;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCNotification;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCRequest;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCResponse;
import io.modelcontextprotocol.spec.McpSchema.ServerCapabilities;
import io.patchbay.api.contract.Catalog;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.mcp.ProtectedResource.Credentials;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.LetterCase;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The Streamable HTTP transport of one realm. It checks the origin and the token of every request
 * before it reads the body, and passes the message to the session.
 *
 * <p>A session that another node has issued is served too, but without subscriptions and their
 * stream: these two could end up on different nodes, and would then lose updates unnoticed.
 * Thread-safe.
 */
final class McpEndpoint implements HttpRoute, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(McpEndpoint.class);

    private static final String SESSION_HEADER = "mcp-session-id";
    private static final String METHODS = "GET, POST, DELETE";

    /** The protocol revisions, newest first. */
    private static final List<String> REVISIONS = List.of("2025-11-25", "2025-06-18", "2025-03-26");

    private static final List<String> SUBSCRIPTION_METHODS =
            List.of(McpSchema.METHOD_RESOURCES_SUBSCRIBE, McpSchema.METHOD_RESOURCES_UNSUBSCRIBE);

    private static final List<String> TOKEN_METHODS = List.of("oauth2", "jwt");

    /** Lets a call time out, with an error result, before its HTTP request does. */
    private static final Duration RESPONSE_MARGIN = Duration.ofSeconds(30);

    private static final ServerCapabilities CAPABILITIES =
            ServerCapabilities.builder().tools(true).resources(true, true).build();

    private final McpSettings settings;
    private final ProtectedResource resource;
    private final SessionIds ids;
    private final EndpointContext context;
    private final ListenerRegistration catalogListener;

    McpEndpoint(
            McpSettings settings,
            LocalSessions sessions,
            Catalog catalog,
            McpMetrics metrics,
            String version) {
        this.settings = settings;
        this.resource = new ProtectedResource(settings, sessions);
        this.ids = new SessionIds(settings);
        var offers = new Offers(settings, catalog);
        var registry = new SessionRegistry(settings, metrics);
        Implementation server = Implementation.builder("patchbay", version).build();
        this.context = new EndpointContext(settings, sessions, offers, registry, metrics, server);
        this.catalogListener =
                catalog.listen(
                        realm -> {
                            if (realm.equals(settings.realm())) {
                                offers.reload();
                                registry.all().forEach(McpSession::onCatalogChanged);
                            }
                        });
        offers.reload();
    }

    ProtectedResource resource() {
        return resource;
    }

    @Override
    public String path() {
        return settings.url().getRawPath();
    }

    @Override
    public RequestHandling handling(HttpRequest head) {
        return RequestHandling.streamed(this)
                .withBodyLimit(settings.requestLimit())
                .withResponseTimeout(settings.callTimeout().plus(RESPONSE_MARGIN));
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        if (!request.header("origin").stream().allMatch(settings.origins()::allows)) {
            var rejection = new HttpRejection(403, "the origin is not in the setting origins");
            return CompletableFuture.completedStage(errorResponse(request, rejection));
        }
        return CompletableFuture.completedStage(request)
                .thenCompose(this::authenticate)
                .exceptionally(failure -> errorResponse(request, failure))
                .thenApply(response -> withCommonHeaders(request, response));
    }

    private CompletionStage<HttpResponse> authenticate(HttpRequest request) {
        if (request.method().equals("OPTIONS")) {
            return CompletableFuture.completedStage(preflight(request));
        }
        if (request.exchange().isHead()
                || !List.of("GET", "POST", "DELETE").contains(request.method())) {
            throw new HttpRejection(405, "expected one of " + METHODS);
        }
        Credentials credentials = resource.credentials(request);
        return context.wamp()
                .authenticate(
                        settings.realm(),
                        credentials.hello(),
                        credentials.token(),
                        credentials.connection(),
                        request.exchange().loop())
                .thenCompose(identity -> route(request, credentials, ownerOf(identity)));
    }

    /** Includes the account, because a name can be given to another user. */
    private static String ownerOf(Identity identity) {
        if (!TOKEN_METHODS.contains(identity.authmethod())) {
            throw new HttpRejection(401, "the realm has not verified the token");
        }
        Authentication verified = identity.authentication();
        String account = verified == null ? "" : verified.account();
        return String.join("\n", identity.authprovider(), account, identity.authid());
    }

    private CompletionStage<HttpResponse> route(
            HttpRequest request, Credentials credentials, String owner) {
        request.exchange().markAuthenticated(settings.realm());
        return switch (request.method()) {
            case "POST" ->
                    readBody(request).thenCompose(body -> post(request, credentials, owner, body));
            case "DELETE" -> CompletableFuture.completedStage(delete(request, owner));
            default -> listen(request, credentials, owner);
        };
    }

    private static CompletionStage<byte[]> readBody(HttpRequest request) {
        String type = LetterCase.lower(String.join(",", request.header("content-type")));
        if (!type.split(";", 2)[0].strip().equals(McpJson.MEDIA_TYPE)) {
            throw new HttpRejection(415, "expected " + McpJson.MEDIA_TYPE);
        }
        return request.exchange()
                .readBody()
                .exceptionally(
                        failure -> {
                            throw new HttpRejection(400, "the body is incomplete or too large");
                        });
    }

    private HttpResponse delete(HttpRequest request, String owner) {
        String id = sessionId(request);
        if (ids.isForeign(id, owner)) {
            // This status tells the client that the session remains.
            context.sessions().find(id, owner).ifPresent(context.sessions()::close);
            return HttpResponse.of(405).withHeader("allow", "POST, OPTIONS");
        }
        context.sessions().close(ownSession(request, owner));
        return HttpResponse.of(204);
    }

    private CompletionStage<HttpResponse> listen(
            HttpRequest request, Credentials credentials, String owner) {
        McpSession session = ownSession(request, owner);
        if (!EventStream.isAcceptedBy(request)) {
            throw new HttpRejection(406, "the client must accept " + EventStream.MEDIA_TYPE);
        }
        reserveMemory(request, EventStream.BUFFER_BYTES);
        return session.listen(request.exchange(), credentials);
    }

    private CompletionStage<HttpResponse> post(
            HttpRequest request, Credentials credentials, String owner, byte[] body) {
        reserveMemory(request, EventStream.BUFFER_BYTES);
        DecodeBudget budget = request.exchange().openDecodeBudget();
        JSONRPCMessage message = McpJson.parse(body, budget);
        if (message instanceof JSONRPCRequest call) {
            if (call.method().equals(McpSchema.METHOD_INITIALIZE)) {
                return initialize(call, request, credentials, owner);
            }
            McpSession session =
                    SUBSCRIPTION_METHODS.contains(call.method())
                            ? ownSession(request, owner)
                            : anySession(request, owner);
            return session.handle(call, budget.usedBytes(), request, credentials);
        }
        McpSession session = anySession(request, owner);
        if (message instanceof JSONRPCNotification notification
                && notification.method().equals("notifications/cancelled")) {
            session.cancel(McpJson.object(notification.params()).get("requestId"));
        }
        return CompletableFuture.completedStage(HttpResponse.of(202));
    }

    private static void reserveMemory(HttpRequest request, long bytes) {
        if (!request.exchange().reserveMemory(bytes)) {
            throw new HttpRejection(
                    503, "the realm has exhausted its share of the router's memory");
        }
    }

    private CompletionStage<HttpResponse> initialize(
            JSONRPCRequest call, HttpRequest request, Credentials credentials, String owner) {
        Object requested = McpJson.object(call.params()).get("protocolVersion");
        String revision =
                REVISIONS.stream()
                        .filter(known -> known.equals(requested))
                        .findFirst()
                        .orElse(REVISIONS.getFirst());
        var result = InitializeResult.builder(revision, CAPABILITIES, context.server()).build();
        byte[] body = McpJson.write(JSONRPCResponse.result(call.id(), result));
        McpSession session = findOrStart(ids.create(owner), owner, request);
        return session.open(credentials)
                .thenApply(
                        opened ->
                                HttpResponse.of(200, McpJson.MEDIA_TYPE, body)
                                        .withHeader(SESSION_HEADER, session.id()));
    }

    private McpSession anySession(HttpRequest request, String owner) {
        String id = sessionId(request);
        return ids.isForeign(id, owner)
                ? findOrStart(id, owner, request)
                : ownSession(request, owner);
    }

    /** Returns a session that this node has issued. */
    private McpSession ownSession(HttpRequest request, String owner) {
        String id = sessionId(request);
        if (ids.isForeign(id, owner)) {
            throw new HttpRejection(
                    404, "subscriptions need the node that has started the session");
        }
        return context.sessions().find(id, owner).orElseThrow(HttpRejection::unknownSession);
    }

    private McpSession findOrStart(String id, String owner, HttpRequest request) {
        EventLoopExecutor loop = request.exchange().loop().orElseThrow();
        return context.sessions()
                .findOrStart(id, owner, () -> new McpSession(context, id, owner, loop));
    }

    private static String sessionId(HttpRequest request) {
        if (!REVISIONS.containsAll(request.header("mcp-protocol-version"))) {
            throw new HttpRejection(400, "expected one of the protocol versions " + REVISIONS);
        }
        List<String> values = request.header(SESSION_HEADER);
        if (values.size() != 1) {
            throw new HttpRejection(400, "expected the Mcp-Session-Id that initialize returns");
        }
        return values.getFirst();
    }

    private static HttpResponse preflight(HttpRequest request) {
        String headers = String.join(", ", request.header("access-control-request-headers"));
        return HttpResponse.of(204)
                .withHeader("access-control-allow-methods", METHODS)
                .withHeader("access-control-allow-headers", headers)
                .withHeader("access-control-max-age", "600");
    }

    private static HttpResponse withCommonHeaders(HttpRequest request, HttpResponse response) {
        HttpResponse uncached = response.withHeader("cache-control", "no-store");
        List<String> origins = request.header("origin");
        if (origins.isEmpty()) {
            return uncached;
        }
        return uncached.withHeader("access-control-allow-origin", origins.getFirst())
                .withHeader("access-control-expose-headers", SESSION_HEADER + ", www-authenticate");
    }

    private HttpResponse errorResponse(HttpRequest request, Throwable failure) {
        HttpRejection rejection =
                switch (WampException.unwrap(failure)) {
                    case HttpRejection known -> known;
                    case WampException abort -> HttpRejection.ofLogin(abort);

                    case null, default -> {
                        LOG.error("MCP request to {} failed; sending status 500", path(), failure);
                        yield new HttpRejection(500, ErrorCodes.INTERNAL_ERROR, "internal error");
                    }
                };
        context.metrics().rejected(rejection.status());
        HttpResponse response = rejection.response();
        return switch (rejection.status()) {
            case 401 -> response.withHeader("www-authenticate", resource.challenge(request));
            case 405 -> response.withHeader("allow", METHODS + ", OPTIONS");
            case 429, 503 -> response.withHeader("retry-after", "1");
            default -> response;
        };
    }

    @Override
    public void close() {
        catalogListener.close();
        context.sessions().closeAll();
    }
}
