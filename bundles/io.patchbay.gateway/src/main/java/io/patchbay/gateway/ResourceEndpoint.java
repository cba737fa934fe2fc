package io.patchbay.gateway;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpIntake;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.gateway.route.Endpoint;
import io.patchbay.gateway.spec.Operation;
import io.patchbay.gateway.spec.Resource;
import io.patchbay.gateway.spec.Terms;

import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Serves a path of an API: what can be refused without the body is refused before it comes. */
final class ResourceEndpoint implements Endpoint {
    /** What an answer may take longer than its action. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /** A longer body is not even received until the client has authenticated. */
    private static final int EAGER_BODY_BYTES = 16 * 1024;

    private final Resource resource;
    private final Exchange.Services services;
    private final String methods;

    ResourceEndpoint(Resource resource, Exchange.Services services) {
        this.resource = resource;
        this.services = services;
        var all = new TreeSet<>(resource.operations().keySet());
        all.add("OPTIONS");
        this.methods = String.join(",", all);
    }

    @Override
    public HttpIntake take(HttpRequest asked, Map<String, String> bindings) {
        HttpRequest head = meant(asked);
        Operation operation = resource.operations().get(head.method());
        boolean isServed = operation != null && operation.action().isPresent();
        if (!isServed && head.method().equals("OPTIONS")) {
            return answered(HttpResponse.of(200).with("allow", methods), resource.terms(), head);
        }
        if (operation == null || !isServed) {
            HttpResponse refusal = refusal(405, "this method is not served").with("allow", methods);
            return answered(refusal, resource.terms(), head);
        }
        Terms terms = operation.terms();
        if (head.target().scheme().equals("http") && !terms.schemes().contains("http")) {
            return answered(refusal(403, "this path is served over TLS only"), terms, head);
        }
        String type = MediaType.plain(String.join(",", head.header("content-type")));
        if (!type.isEmpty() && hasBody(head) && !accepts(terms, type)) {
            return answered(refusal(415, "expected one of " + terms.accepts()), terms, head);
        }
        boolean isStreamed =
                operation.isStreamed()
                        && operation.traffic().schema().isEmpty()
                        && !Bodies.isChecked(type);
        boolean isDeferred =
                !isStreamed && Login.isRequired(terms.security()) && mayHaveLargeBody(head);
        var gate = new Gate(operation.traffic());
        HttpHandler handler =
                whole -> {
                    long begun = System.nanoTime();
                    HttpRequest request = meant(whole);
                    var trace = Trace.of(request);
                    return gate.pass(
                                    request,
                                    () ->
                                            new Exchange(
                                                            services,
                                                            operation,
                                                            operation.action().orElseThrow(),
                                                            request,
                                                            bindings,
                                                            trace,
                                                            isDeferred)
                                                    .answer())
                            .thenApply(
                                    response -> {
                                        services.figures().took(api(), System.nanoTime() - begun);
                                        return with(response, terms, request)
                                                .with("x-request-id", trace.id());
                                    });
                };
        return (isStreamed || isDeferred ? HttpIntake.streamed(handler) : HttpIntake.whole(handler))
                .withBodyLimit(operation.bodyMaxBytes())
                .withBodyTimeout(operation.bodyTimeout())
                .withAnswerTimeout(operation.timeout().plus(GRACE));
    }

    /** HEAD is answered as GET, unless there is an operation for it. */
    private HttpRequest meant(HttpRequest request) {
        return request.exchange().isHead() && resource.operations().containsKey("HEAD")
                ? request.withMethod("HEAD")
                : request;
    }

    private String api() {
        return resource.version().api();
    }

    private static boolean hasBody(HttpRequest head) {
        return head.headers().containsKey("transfer-encoding")
                || !head.header("content-length").stream().allMatch("0"::equals);
    }

    private static boolean mayHaveLargeBody(HttpRequest head) {
        return head.headers().containsKey("transfer-encoding")
                || head.header("content-length").stream()
                        .anyMatch(length -> Long.parseLong(length) > EAGER_BODY_BYTES);
    }

    private static boolean accepts(Terms terms, String type) {
        return terms.accepts().stream()
                .map(MediaType::plain)
                .anyMatch(known -> known.equals(type) || known.equals("*/*"));
    }

    private static HttpResponse refusal(int status, String message) {
        return new Problem(status, Problem.BAD_INPUT, message).response();
    }

    /** Without its body. */
    private HttpIntake answered(HttpResponse response, Terms terms, HttpRequest head) {
        HttpResponse whole = with(response, terms, head);
        return HttpIntake.streamed(request -> CompletableFuture.completedStage(whole));
    }

    /** With what all answers have. */
    private HttpResponse with(HttpResponse response, Terms terms, HttpRequest head) {
        services.figures().answered(api(), response.status());
        HttpResponse whole = response;
        if (resource.version().isDeprecated()) {
            whole = whole.with("deprecation", "true");
        }
        boolean isSpoken = response.headers().containsKey("access-control-allow-origin");
        for (Map.Entry<String, Object> header : terms.headers().entrySet()) {
            if (!response.headers().containsKey(header.getKey())) {
                whole = whole.with(header.getKey(), value(header));
            }
        }
        if (resource.cors().isPresent() && !isSpoken) {
            boolean isPreflight = head.method().equals("OPTIONS");
            Map<String, String> headers =
                    resource.cors()
                            .get()
                            .headers(
                                    String.join(",", head.header("origin")),
                                    isPreflight ? methods : "");
            for (Map.Entry<String, String> header : headers.entrySet()) {
                whole = whole.with(header.getKey(), header.getValue());
            }
        }
        return whole;
    }

    /** The methods that pages of other sites may use are those that there are. */
    private String value(Map.Entry<String, Object> header) {
        return header.getKey().equals("access-control-allow-methods")
                ? methods
                : String.valueOf(header.getValue());
    }
}
