package io.patchbay.core.meta;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;

import java.util.List;
import java.util.Map;

/** Helpers for calling meta procedures. */
final class MetaCalls {
    private MetaCalls() {}

    /** Calls a procedure and returns its positional results. */
    static List<Object> call(TestClient client, String procedure, Object... args) {
        return call(client, procedure, Payload.of(args));
    }

    static List<Object> call(TestClient client, String procedure, Payload payload) {
        long request = client.call(procedure, payload);
        Message.Result result = client.next(Message.Result.class);
        assertThat(result.request()).isEqualTo(request);
        return result.payload().args();
    }

    /** Returns the first positional value as a dictionary. */
    static Map<String, Object> dict(List<Object> values) {
        return Dict.of("first", values.get(0)).dict("first").asMap();
    }

    /** Calls a procedure and returns the expected ERROR. */
    static Message.Error callExpectingError(TestClient client, String procedure, Object... args) {
        return callExpectingError(client, procedure, Payload.of(args));
    }

    static Message.Error callExpectingError(TestClient client, String procedure, Payload payload) {
        long request = client.call(procedure, payload);
        Message.Error error = client.next(Message.Error.class);
        assertThat(error.requestType()).isEqualTo(Message.CALL);
        assertThat(error.request()).isEqualTo(request);
        return error;
    }

    static Payload withKwarg(List<Object> args, String keyword, Object value) {
        return Payload.of(args, Map.of(keyword, value));
    }
}
