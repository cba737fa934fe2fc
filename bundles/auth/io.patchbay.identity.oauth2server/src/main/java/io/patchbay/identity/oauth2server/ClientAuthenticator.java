package io.patchbay.identity.oauth2server;

import com.github.benmanes.caffeine.cache.Caffeine;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.identity.oauth2server.OAuthHttpMessages.Fields;
import io.patchbay.spi.token.AccessTokens;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.Uri;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Authenticates the clients of a realm by {@code client_secret_basic} or {@code client_secret_post}
 * (RFC 6749, section 2.3.1), and identifies public clients. Thread-safe.
 */
final class ClientAuthenticator {
    /** The largest form that is parsed before the client has authenticated. */
    private static final int MAX_FORM_BYTES = 32 << 10;

    private static final int MAX_REMEMBERED_CLIENTS = 1000;

    private final Uri realm;
    private final AccessTokens tokens;
    private final PasswordAuthenticator passwords;

    /** The IDs of the clients that last authenticated with a space encoded as a plus sign. */
    private final Set<String> formEncodingClients =
            Collections.newSetFromMap(
                    Caffeine.newBuilder()
                            .executor(Runnable::run)
                            .maximumSize(MAX_REMEMBERED_CLIENTS)
                            .<String, Boolean>build()
                            .asMap());

    /**
     * An identified client.
     *
     * @param identity empty for a public client, which has proved nothing
     */
    record Client(String id, Optional<Identity> identity) {}

    ClientAuthenticator(Uri realm, AccessTokens tokens, PasswordAuthenticator passwords) {
        this.realm = realm;
        this.tokens = tokens;
        this.passwords = passwords;
    }

    /** Returns the client of a request. Throws or fails with {@link OAuthException}. */
    CompletionStage<Client> authenticate(HttpRequest request) {
        List<String> headers = request.header("authorization");
        if (!headers.isEmpty()) {
            return authenticateBasic(basicCredentials(headers), request);
        }
        if (request.body().length == 0 || request.body().length > MAX_FORM_BYTES) {
            throw OAuthException.invalidClient();
        }
        Fields form = OAuthHttpMessages.parseForm(request);
        return authenticate(form.get("client_id"), form.get("client_secret"), request);
    }

    /**
     * Like {@link #authenticate(HttpRequest)}, but first waits for a token in the form that another
     * node has just issued, because its client may be in transit too.
     */
    CompletionStage<Client> authenticateTokenHolder(HttpRequest request) {
        return presentedToken(request)
                .map(
                        token ->
                                tokens.introspect(realm, token)
                                        .thenCompose(claims -> authenticate(request)))
                .orElseGet(() -> authenticate(request));
    }

    private static Optional<String> presentedToken(HttpRequest request) {
        if (request.body().length > MAX_FORM_BYTES) {
            return Optional.empty();
        }
        try {
            return Stream.of("refresh_token", "code", "token")
                    .map(OAuthHttpMessages.parseForm(request)::get)
                    .filter(token -> !token.isEmpty())
                    .findFirst();
        } catch (OAuthException malformed) {
            return Optional.empty(); // reported once the client has authenticated
        }
    }

    private CompletionStage<Client> authenticate(String id, String secret, HttpRequest request) {
        if (id.isEmpty()) {
            throw OAuthException.invalidClient();
        }
        if (secret.isEmpty()) {
            passwords.requireServing(realm);
            return CompletableFuture.completedStage(
                    tokens.accountInfo(realm, id)
                            .filter(account -> account.isClient() && account.isPublic())
                            .map(account -> new Client(account.username(), Optional.empty()))
                            .orElseThrow(OAuthException::invalidClient));
        }
        return passwords
                .authenticateClient(realm, id, secret, request)
                .thenApply(identity -> new Client(identity.authid(), Optional.of(identity)));
    }

    /**
     * RFC 6749 encodes a space as a plus sign, but many clients send their credentials unencoded.
     * Both readings are tried, starting with the one that last succeeded, because each failure
     * counts towards login throttling.
     */
    private CompletionStage<Client> authenticateBasic(String credentials, HttpRequest request) {
        if (!credentials.contains("+")) {
            return authenticatePair(credentials, request);
        }
        String id = credentials.substring(0, credentials.indexOf(':'));
        String withSpaces = credentials.replace('+', ' ');
        boolean isFormEncoding = formEncodingClients.contains(id);
        return authenticatePair(isFormEncoding ? withSpaces : credentials, request)
                .exceptionallyCompose(
                        failure ->
                                isInvalidClient(failure)
                                        ? authenticatePair(
                                                        isFormEncoding ? credentials : withSpaces,
                                                        request)
                                                .thenApply(
                                                        client ->
                                                                remember(
                                                                        id,
                                                                        !isFormEncoding,
                                                                        client))
                                        : CompletableFuture.failedStage(failure));
    }

    private static boolean isInvalidClient(Throwable failure) {
        return WampException.unwrap(failure) instanceof OAuthException error
                && error.error().equals("invalid_client");
    }

    private Client remember(String id, boolean isFormEncoding, Client client) {
        if (isFormEncoding) {
            formEncodingClients.add(id);
        } else {
            formEncodingClients.remove(id);
        }
        return client;
    }

    private CompletionStage<Client> authenticatePair(String credentials, HttpRequest request) {
        String[] pair = credentials.split(":", 2);
        return authenticate(percentDecode(pair[0]), percentDecode(pair[1]), request);
    }

    /** Decodes a single Basic header to text that contains a colon. */
    private static String basicCredentials(List<String> headers) {
        String header = headers.getFirst();
        if (headers.size() != 1 || !header.regionMatches(true, 0, "Basic ", 0, 6)) {
            throw OAuthException.invalidClient();
        }
        String credentials;
        try {
            credentials =
                    new String(
                            Base64.getDecoder().decode(header.substring(6).strip()),
                            StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw OAuthException.invalidClient();
        }
        if (!credentials.contains(":")) {
            throw OAuthException.invalidClient();
        }
        return credentials;
    }

    /** Decodes a credential, or returns it unchanged if the client has not encoded it. */
    private static String percentDecode(String text) {
        try {
            return PercentEncoding.decode(text);
        } catch (IllegalArgumentException notEncoded) {
            return text;
        }
    }
}
