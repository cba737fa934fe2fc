package io.patchbay.staticfiles;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.support.http.ProblemException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Answers GET and HEAD requests with the files of one directory. Thread-safe. */
record StaticRoute(
        String path,
        StaticSettings settings,
        DocumentRoot root,
        ContentTypes types,
        FileExecutor executor)
        implements HttpRoute {

    /** Returns the routes for the configured path and everything below it. */
    static List<HttpRoute> of(StaticSettings settings, Path base, FileExecutor executor) {
        String prefix = settings.prefix();
        List<String> paths = prefix.isEmpty() ? List.of(FALLBACK) : List.of(prefix, prefix + "/*");
        DocumentRoot root = settings.root(base);
        var types = ContentTypes.of(settings.contentTypes());
        return paths.stream()
                .<HttpRoute>map(path -> new StaticRoute(path, settings, root, types, executor))
                .toList();
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        if (!request.method().equals("GET")) {
            return CompletableFuture.completedStage(
                    request.exchange().isDuringDeployment()
                            ? unavailable()
                            : ProblemException.response(405, "Method Not Allowed")
                                    .withHeader("allow", "GET, HEAD"));
        }
        if (executor.isOverloaded()) {
            return CompletableFuture.completedStage(unavailable());
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return respond(request);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                executor);
    }

    private HttpResponse respond(HttpRequest request) throws IOException {
        boolean endsWithSlash = request.path().endsWith("/");
        String name = request.path().substring(settings.prefix().length()).replaceFirst("^/", "");
        if (endsWithSlash) {
            name += "index.html";
        }
        Optional<StaticFile> file = root.find(name);
        if (file.isPresent() && file.get().attributes().isRegularFile()) {
            return serve(request, file.get(), name);
        }
        if (file.isPresent() && !endsWithSlash) {
            return redirectToDirectory(request);
        }
        if (request.exchange().isDuringDeployment()) {
            return unavailable(); // the path may belong to a route that is being replaced
        }
        String fallback = settings.fallbackFile().orElse("");
        file = root.find(fallback).filter(found -> found.attributes().isRegularFile());
        return file.isPresent()
                ? serve(request, file.get(), fallback)
                : ProblemException.response(404, "Not Found");
    }

    /** Uses a relative location, which cannot name another host and works behind proxies. */
    private static HttpResponse redirectToDirectory(HttpRequest request) {
        String rawPath = request.target().path();
        String query = request.target().query();
        String location = "." + rawPath.substring(rawPath.lastIndexOf('/')) + "/";
        return HttpResponse.of(301)
                .withHeader("location", query.isEmpty() ? location : location + "?" + query);
    }

    private HttpResponse serve(HttpRequest request, StaticFile file, String name) {
        String etag = file.etag();
        String cached = String.join(",", request.header("if-none-match"));
        HttpResponse response =
                cached.contains(etag) || cached.equals("*")
                        ? HttpResponse.of(304)
                        : content(request, file, types.forFile(name));
        return response.status() >= 400
                ? response
                : response.withHeader("etag", etag)
                        .withHeader("cache-control", settings.cacheControl());
    }

    private HttpResponse content(HttpRequest request, StaticFile file, String contentType) {
        long size = file.attributes().size();
        Optional<ByteRange> requested =
                request.header("if-range").stream().allMatch(file.etag()::equals)
                        ? ByteRange.parse(String.join(",", request.header("range")), size)
                        : Optional.empty();
        ByteRange range = requested.orElse(new ByteRange(0, size));
        if (requested.isPresent() && range.length() <= 0) {
            return HttpResponse.of(416).withHeader("content-range", "bytes */" + size);
        }
        if (!request.exchange().reserveMemory(Math.min(range.length(), FileBody.CHUNK_BYTES))) {
            return unavailable();
        }
        HttpResponse response =
                HttpResponse.streamed(
                                requested.isPresent() ? 206 : 200,
                                new FileBody(file, range, executor))
                        .withHeader("content-type", contentType)
                        .withHeader("content-length", Long.toString(range.length()))
                        .withHeader("accept-ranges", "bytes")
                        .withHeader("x-content-type-options", "nosniff");
        return requested.isEmpty()
                ? response
                : response.withHeader(
                        "content-range",
                        "bytes " + range.start() + "-" + (range.end() - 1) + "/" + size);
    }

    private static HttpResponse unavailable() {
        return ProblemException.response(503, "Service Unavailable");
    }
}
