package io.patchbay.http.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.compression.JdkZlibEncoder;
import io.netty.handler.codec.compression.ZlibWrapper;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.net.http.OutgoingBody;
import io.patchbay.support.memory.MemoryPolicy;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * Compresses one response body with Netty's gzip encoder. Holds native memory until it is finished
 * or closed. Not thread-safe.
 *
 * <p>{@code HttpContentCompressor} is not used because it compresses bodies of any size on the
 * event loop and rejects responses without a decoded request, such as 408.
 */
public final class GzipCompressor implements OutgoingBody.Compressor {
    private static final List<String> COMPRESSIBLE_TYPES =
            List.of("text/", "json", "javascript", "xml", "yaml", "wasm");

    /** Matches a {@code gzip} list element unless its quality is zero. */
    private static final Pattern ACCEPTS_GZIP =
            Pattern.compile("(?i)(^|,)\\s*gzip\\s*($|,|;(?!\\s*q=0(\\.0*)?\\s*($|[,;])))");

    /** Each compressor holds 256 KiB of native memory, a slow client's for a long time. */
    private static final long MAX_OPEN = MemoryPolicy.DOCUMENT.bytes() / (256 * 1024);

    private static final AtomicInteger OPEN = new AtomicInteger();

    private final EmbeddedChannel encoder =
            new EmbeddedChannel(new JdkZlibEncoder(ZlibWrapper.GZIP));

    public GzipCompressor() {
        OPEN.incrementAndGet();
        encoder.closeFuture().addListener(closed -> OPEN.decrementAndGet());
    }

    /**
     * Compresses and flushes a chunk, so that the client can decode it before the next one arrives.
     */
    @Override
    public byte[] compressChunk(ByteBuffer chunk) {
        encoder.writeOutbound(Unpooled.wrappedBuffer(chunk));
        return drainOutput();
    }

    /** Ends the gzip stream and returns its remaining bytes. */
    @Override
    public byte[] finish() {
        encoder.finish();
        return drainOutput();
    }

    /** Releases the deflater and discards any remaining output. Idempotent. */
    @Override
    public void close() {
        encoder.finishAndReleaseAll();
    }

    private byte[] drainOutput() {
        ByteBuf output = Unpooled.wrappedBuffer(encoder.outboundMessages().toArray(ByteBuf[]::new));
        encoder.outboundMessages().clear();
        try {
            return ByteBufUtil.getBytes(output);
        } finally {
            output.release();
        }
    }

    /** Compresses a response with a complete body. */
    public static HttpResponse compress(HttpResponse response) {
        try (var compressor = new GzipCompressor()) {
            compressor.encoder.writeOutbound(Unpooled.wrappedBuffer(response.body()));
            return withBody(response, compressor.finish());
        }
    }

    /** Returns whether the response and, for a stream, the free memory allow compression. */
    public static boolean isCompressible(HttpResponse response, int minBytes) {
        boolean isEligible =
                response.stream().isPresent()
                        ? OPEN.get() < MAX_OPEN
                        : response.body().length >= minBytes;
        return isEligible
                && NettyResponseFactory.mayHaveBody(response.status())
                && response.status() != 206
                && header(response, "content-encoding").isEmpty()
                && !header(response, "cache-control").orElse("").contains("no-transform")
                && COMPRESSIBLE_TYPES.stream()
                        .anyMatch(header(response, "content-type").orElse("")::contains);
    }

    /** Returns whether the client accepts gzip (RFC 9110 section 12.5.3). */
    static boolean isAccepted(List<String> acceptEncoding) {
        return acceptEncoding.stream().anyMatch(ACCEPTS_GZIP.asPredicate());
    }

    /**
     * Returns the response with the given body and the headers for gzip encoding. A strong ETag is
     * converted to a weak one.
     */
    public static HttpResponse withBody(HttpResponse response, byte[] body) {
        var headers = new LinkedHashMap<>(response.headers());
        headers.keySet().removeIf("content-length"::equalsIgnoreCase);
        headers.replaceAll(
                (name, values) ->
                        name.equalsIgnoreCase("etag") && values.getFirst().startsWith("\"")
                                ? List.of("W/" + values.getFirst())
                                : values);
        headers.put("content-encoding", List.of("gzip"));
        return new HttpResponse(response.status(), headers, body, response.stream());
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
