package io.patchbay.http.stream;

import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.patchbay.http.message.RequestHead;
import io.patchbay.http.message.RequestTarget;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.wamp.format.DecodeBudget;

import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Charges one request to the budget for unauthenticated peers, and to the budget of its realm once
 * the client has authenticated. Thread-safe.
 */
public final class RequestMemoryAccount {
    /** The objects that represent one header field or one part of a message. */
    public static final int OBJECT_BYTES = 192;

    private static final int REQUEST_BYTES = 2048;
    private static final int BODY_TO_HEAD_RATIO = 16;

    private static final String OWNER = "an HTTP request";

    private final Runnable onShed;
    private volatile MemoryBudget budget;
    private volatile MemoryAccount account;
    private boolean closed;
    private final long headBytes;
    private final AtomicLong requested = new AtomicLong();
    private volatile boolean trusted;
    private volatile boolean denied;

    public RequestMemoryAccount(MemoryBudget budget, RequestHead head, Runnable onShed) {
        this.budget = budget;
        this.onShed = onShed;
        this.account = budget.open(OWNER, onShed);
        // Routes get a copy of the head.
        this.headBytes =
                REQUEST_BYTES
                        + 2 * sizeOf(head.head())
                        + DecodeBudget.sizeOf(head.target().map(RequestTarget::query).orElse(null));
        reserve(headBytes);
    }

    /** Returns the estimated heap size in bytes of a decoded part of a message. */
    static long sizeOf(HttpObject part) {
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

    public synchronized boolean reserve(long bytes) {
        requested.addAndGet(bytes);
        if (account.reserve(bytes)) {
            return true;
        }
        denied = true;
        return false;
    }

    /** Releases everything but the head. */
    public void releaseBody() {
        account.shrinkTo(headBytes);
    }

    public Runnable retain() {
        return account.retain();
    }

    /** Moves the charge to the budget of a realm, unless the request has been shed or has ended. */
    public synchronized void markAuthenticated(MemoryBudget realmBudget) {
        if (trusted || closed || account.isShed()) {
            return;
        }
        trusted = true;
        long bytes = account.bytes();
        account.shrinkTo(0);
        account.close();
        budget = realmBudget;
        account = realmBudget.open(OWNER, onShed);
        denied |= !account.reserve(bytes);
    }

    boolean isTrusted() {
        return trusted;
    }

    public boolean isShed() {
        return account.isShed();
    }

    /** Returns whether a reservation has failed. */
    public boolean isDenied() {
        return denied;
    }

    /** Returns whether dropping the body frees nearly all memory of the request. */
    public boolean isMostlyBody() {
        return requested.get() > BODY_TO_HEAD_RATIO * headBytes;
    }

    /** Returns the status for a shed request: 503 if a retry is likely to succeed, else 413. */
    public HttpResponseStatus shedStatus() {
        return requested.get() > budget.limit()
                ? HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE
                : HttpResponseStatus.SERVICE_UNAVAILABLE;
    }

    public synchronized void close() {
        closed = true;
        account.close();
    }
}
