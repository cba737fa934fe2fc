package io.patchbay.management.rest.api;

import io.patchbay.http.spi.HttpCredentials;
import io.patchbay.support.crypto.RandomSecrets;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Browser logins that exist only in this node's memory. Each stands for the credentials that the
 * browser presented. They are verified again for every request, so a changed password or a disabled
 * user ends the login. Thread-safe.
 */
final class TemporaryLogins {
    /** Short, because the password stays in memory. */
    static final Duration LIFETIME = Duration.ofMinutes(30);

    static final int CAPACITY = 64;

    private static final int PART_BYTES = 24;

    /**
     * @param token two random parts that a dot separates, like a ticket and its signature
     */
    record Login(String token, HttpCredentials credentials, Instant expiry) {
        private boolean hasToken(String presented) {
            return RandomSecrets.matches(token, presented);
        }
    }

    private final Deque<Login> logins = new ArrayDeque<>();
    private final InstantSource clock;

    TemporaryLogins(InstantSource clock) {
        this.clock = clock;
    }

    /** Adds a login for verified credentials. At the capacity, the oldest login ends. */
    synchronized Login add(HttpCredentials credentials) {
        if (logins.size() == CAPACITY) {
            logins.removeFirst();
        }
        String token =
                RandomSecrets.base64Url(PART_BYTES) + "." + RandomSecrets.base64Url(PART_BYTES);
        var login = new Login(token, credentials, clock.instant().plus(LIFETIME));
        logins.addLast(login);
        return login;
    }

    /** Returns the credentials of a login that has not ended, and discards the expired ones. */
    synchronized Optional<HttpCredentials> find(String token) {
        logins.removeIf(login -> !clock.instant().isBefore(login.expiry));
        return logins.stream()
                .filter(login -> login.hasToken(token))
                .findFirst()
                .map(Login::credentials);
    }

    /** Ends a login and returns whether it existed. */
    synchronized boolean remove(String token) {
        return logins.removeIf(login -> login.hasToken(token));
    }
}
