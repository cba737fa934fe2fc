package io.patchbay.console;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.support.crypto.Hashes;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/** The files in this bundle's {@code web} directory, cached on first use. Thread-safe; blocks. */
final class Assets {
    /** Admits one spelling per file, which bounds the cache and excludes parent directories. */
    private static final Pattern NAME = Pattern.compile("[\\w-]+(?:[./][\\w-]+){0,8}\\.(\\w+)");

    private static final Map<String, String> TYPES =
            Map.of(
                    "html", "text/html; charset=utf-8",
                    "css", "text/css; charset=utf-8",
                    "js", "text/javascript; charset=utf-8",
                    "svg", "image/svg+xml",
                    "woff2", "font/woff2");

    private static final Pattern ACCEPTS_GZIP =
            Pattern.compile("(^|,)\\s*gzip\\s*(,|$)", Pattern.CASE_INSENSITIVE);

    private final Map<String, Asset> cache = new ConcurrentHashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // private, and never compared or modified
    private record Asset(String type, String etag, byte[] content, byte[] gzipped) {}

    /** Responds with a file, which browsers must revalidate so that an update takes effect. */
    HttpResponse serve(String name, HttpRequest request) {
        Asset asset = cache.computeIfAbsent(name, Assets::load);
        if (asset == null) {
            return HttpResponse.of(404, "text/plain", "Not found");
        }
        HttpResponse response;
        if (request.header("if-none-match").contains(asset.etag)) {
            response = HttpResponse.of(304);
        } else if (request.header("accept-encoding").stream()
                .anyMatch(ACCEPTS_GZIP.asPredicate())) {
            response =
                    HttpResponse.of(200, asset.type, asset.gzipped)
                            .withHeader("content-encoding", "gzip");
        } else {
            response = HttpResponse.of(200, asset.type, asset.content);
        }
        return response.withHeader("etag", asset.etag).withHeader("vary", "accept-encoding");
    }

    private static @Nullable Asset load(String name) {
        Matcher matcher = NAME.matcher(name);
        String type = matcher.matches() ? TYPES.get(matcher.group(1)) : null;
        if (type == null) {
            return null;
        }
        try (InputStream file = Assets.class.getResourceAsStream("/web/" + name)) {
            if (file == null) {
                return null;
            }
            byte[] content = file.readAllBytes();
            String digest = HexFormat.of().formatHex(Hashes.sha256(content), 0, 16);
            return new Asset(type, "W/\"" + digest + "\"", content, gzip(content));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] gzip(byte[] content) throws IOException {
        var buffer = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(buffer)) {
            out.write(content);
        }
        return buffer.toByteArray();
    }
}
