package io.patchbay.support.http;

import java.io.IOException;

/** Signals that a response body exceeds the size limit of its request. */
public final class ResponseTooLargeException extends IOException {
    private static final long serialVersionUID = 1;

    ResponseTooLargeException(int maxBytes) {
        super("the response body exceeds " + maxBytes + " bytes");
    }
}
