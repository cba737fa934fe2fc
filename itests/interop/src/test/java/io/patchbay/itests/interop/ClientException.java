package io.patchbay.itests.interop;

import java.util.List;
import java.util.Map;

/**
 * An ERROR or ABORT received by a client. An empty URI indicates a failure in the client itself.
 */
final class ClientException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String uri;
    private final transient Payload payload;

    ClientException(String uri, List<Object> args, Map<String, Object> kwargs) {
        super((uri.isEmpty() ? "failed" : uri) + " " + args + " " + kwargs);
        this.uri = uri;
        this.payload = new Payload(args, kwargs);
    }

    String uri() {
        return uri;
    }

    Payload payload() {
        return payload;
    }
}
