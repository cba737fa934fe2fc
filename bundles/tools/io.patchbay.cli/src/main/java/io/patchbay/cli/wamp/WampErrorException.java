package io.patchbay.cli.wamp;

import io.patchbay.cli.command.Values;

/** An ERROR or ABORT from the router, or an error with which a callee responds. */
public final class WampErrorException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String uri;
    private final transient Arguments arguments;

    public WampErrorException(String uri, Arguments arguments) {
        super(uri);
        this.uri = uri;
        this.arguments = arguments;
    }

    String uri() {
        return uri;
    }

    Arguments arguments() {
        return arguments;
    }

    @Override
    public String getMessage() {
        Object first = arguments.args().size() == 1 ? arguments.args().getFirst() : null;
        boolean isRepeated =
                first instanceof String text && text.equals(arguments.kwargs().get("message"));
        String details = isRepeated ? Values.text(first) : arguments.format(false);
        return details.isEmpty() ? uri : uri + ": " + details;
    }
}
