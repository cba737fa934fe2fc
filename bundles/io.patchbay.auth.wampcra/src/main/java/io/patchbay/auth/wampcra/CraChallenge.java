package io.patchbay.auth.wampcra;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;

import io.patchbay.api.auth.AuthRequest;
import io.patchbay.api.session.Identity;
import io.patchbay.support.crypto.RandomSecrets;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Builds WAMP-CRA challenges: JSON objects with the session details and a nonce. */
final class CraChallenge {
    private static final int NONCE_BYTES = 24;
    private static final JsonFactory JSON = new JsonFactory();

    private CraChallenge() {}

    static String of(AuthRequest request) {
        var text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            json.writeStartObject();
            // Echo the client's authid: the resolved username would reveal that it is an alias.
            json.writeStringField("authid", request.details().string("authid", ""));
            json.writeStringField("authrole", request.details().string("authrole", "default"));
            json.writeStringField("authmethod", CraAuth.NAME);
            json.writeStringField("authprovider", Identity.REALM_USER);
            json.writeStringField("nonce", RandomSecrets.base64Url(NONCE_BYTES));
            json.writeStringField(
                    "timestamp", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString());
            json.writeNumberField("session", request.session());
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // StringWriter does not throw
        }
        return text.toString();
    }
}
