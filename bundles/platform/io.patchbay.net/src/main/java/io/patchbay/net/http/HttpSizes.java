package io.patchbay.net.http;

import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;

import java.util.Iterator;
import java.util.Map;

/** Estimates the memory of decoded HTTP messages. */
public final class HttpSizes {
    /** The objects that represent one header field or one part of a message. */
    public static final int OBJECT_BYTES = 192;

    private HttpSizes() {}

    /** Returns the estimated heap size in bytes of a decoded part of a message. */
    public static long sizeOf(HttpObject part) {
        long bytes = OBJECT_BYTES;
        if (part instanceof HttpRequest head) {
            bytes +=
                    OBJECT_BYTES
                            + head.uri().length()
                            + head.method().name().length()
                            + sizeOfHeaders(head.headers().iteratorCharSequence());
        }
        if (part instanceof HttpContent content) {
            bytes += content.content().readableBytes();
        }
        if (part instanceof LastHttpContent last) {
            bytes += sizeOfHeaders(last.trailingHeaders().iteratorCharSequence());
        }
        return bytes;
    }

    public static long sizeOfHeaders(Iterator<Map.Entry<CharSequence, CharSequence>> headers) {
        long bytes = 0;
        while (headers.hasNext()) {
            Map.Entry<CharSequence, CharSequence> header = headers.next();
            bytes += OBJECT_BYTES + header.getKey().length() + header.getValue().length();
        }
        return bytes;
    }
}
