package io.patchbay.http.message;

import io.patchbay.api.http.HttpResponse;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

/** Compresses HTTP response bodies with gzip. Not thread-safe. */
public final class GzipCompressor {
    private static final List<String> COMPRESSIBLE_TYPES =
            List.of("text/", "json", "javascript", "xml", "yaml", "wasm");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final GZIPOutputStream gzip;

    public GzipCompressor() {
        try {
            gzip = new GZIPOutputStream(out, 512, true);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // in-memory streams do not fail
        }
    }

    /**
     * Compresses and flushes a chunk, so that the client can decode it before the next one arrives.
     */
    public byte[] compressChunk(ByteBuffer chunk) {
        byte[] bytes = new byte[chunk.remaining()];
        chunk.get(bytes);
        try {
            gzip.write(bytes);
            gzip.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // in-memory streams do not fail
        }
        return drainOutput();
    }

    /** Ends the gzip stream and returns its remaining bytes. */
    public byte[] finish() {
        try {
            gzip.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // in-memory streams do not fail
        }
        return drainOutput();
    }

    private byte[] drainOutput() {
        byte[] compressed = out.toByteArray();
        out.reset();
        return compressed;
    }

    public static byte[] compress(byte[] body) {
        var compression = new GzipCompressor();
        try {
            compression.gzip.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // in-memory streams do not fail
        }
        return compression.finish();
    }

    /** Returns whether the size, status and headers of the response allow compression. */
    public static boolean isCompressible(HttpResponse response, int minBytes) {
        boolean isLargeEnough = response.stream().isPresent() || response.body().length >= minBytes;
        return isLargeEnough
                && ResponseHead.mayHaveBody(response.status())
                && response.status() != 206
                && header(response, "content-encoding").isEmpty()
                && !header(response, "cache-control").orElse("").contains("no-transform")
                && COMPRESSIBLE_TYPES.stream()
                        .anyMatch(header(response, "content-type").orElse("")::contains);
    }

    /** Returns whether the client accepts gzip (RFC 9110 section 12.5.3). */
    static boolean isAccepted(List<String> acceptEncoding) {
        for (String header : acceptEncoding) {
            for (String coding : header.toLowerCase(Locale.ROOT).split(",")) {
                String[] parts = coding.split(";");
                boolean hasZeroQuality =
                        parts.length > 1 && parts[1].strip().matches("q=0(\\.0*)?");
                if (parts[0].strip().equals("gzip") && !hasZeroQuality) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns the headers for the compressed response. A strong ETag is converted to a weak one.
     */
    public static Map<String, List<String>> headers(HttpResponse response) {
        var headers = new LinkedHashMap<String, List<String>>();
        response.headers()
                .forEach(
                        (name, values) -> {
                            if (name.equalsIgnoreCase("etag") && values.get(0).startsWith("\"")) {
                                headers.put(name, List.of("W/" + values.get(0)));
                            } else if (!name.equalsIgnoreCase("content-length")) {
                                headers.put(name, values);
                            }
                        });
        headers.put("content-encoding", List.of("gzip"));
        return headers;
    }

    private static Optional<String> header(HttpResponse response, String name) {
        for (Map.Entry<String, List<String>> header : response.headers().entrySet()) {
            if (header.getKey().equalsIgnoreCase(name) && !header.getValue().isEmpty()) {
                return Optional.of(header.getValue().get(0).toLowerCase(Locale.ROOT));
            }
        }
        return Optional.empty();
    }
}
