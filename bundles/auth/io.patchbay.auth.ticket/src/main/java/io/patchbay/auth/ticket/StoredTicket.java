package io.patchbay.auth.ticket;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.spi.token.FederatedLogins.ProviderSession;
import io.patchbay.spi.token.TokenBinding;
import io.patchbay.spi.token.TokenRecords;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The stored metadata of a ticket, without its signature.
 *
 * @param binding the account and roles of the issuing session
 * @param browser null unless a federated login issued the ticket
 * @param replaced see {@link TokenRecords#REPLACED}
 */
record StoredTicket(
        Ticket ticket,
        TokenBinding binding,
        @Nullable Browser browser,
        Map<String, Long> replaced) {
    /** How long the sessions of a replaced ticket have to present its successor. */
    private static final Duration RENEWAL_PERIOD = Duration.ofMinutes(1);

    /** More than one, because a client repeats a request whose response was lost. */
    private static final int MAX_REPLACED = 8;

    /** How long an expired login is kept, so that it can still be ended at the provider. */
    private static final Duration LOGOUT_PERIOD = Duration.ofDays(1);

    /**
     * The browser that holds a ticket.
     *
     * @param id the same for the successive logins of a browser, whose tabs may use any of them
     */
    record Browser(String id, ProviderSession session) {
        static Browser read(ConfigReader json) {
            return new Browser(
                    json.get("id").asString(),
                    new ProviderSession(
                            json.get("provider").asString(), json.get("id_token").asString("")));
        }

        Map<String, Object> toJson() {
            return Map.of("id", id, "provider", session.provider(), "id_token", session.idToken());
        }
    }

    static StoredTicket read(ConfigReader json) {
        var replaced = new HashMap<String, Long>();
        if (json.has(TokenRecords.REPLACED)) {
            ConfigReader times = json.get(TokenRecords.REPLACED);
            times.asMap().keySet().forEach(id -> replaced.put(id, times.get(id).asLong()));
        }
        return new StoredTicket(
                Ticket.read(json),
                TokenBinding.read(json),
                json.has("browser") ? Browser.read(json.get("browser")) : null,
                replaced);
    }

    /** Returns {@code replaced} for a ticket that replaces this one at the given time. */
    Map<String, Long> replacedAt(long now) {
        var times = new HashMap<String, Long>();
        replaced.entrySet().stream()
                .filter(entry -> entry.getValue() > now)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_REPLACED - 1)
                .forEach(entry -> times.put(entry.getKey(), entry.getValue()));
        times.put(ticket.id(), now + RENEWAL_PERIOD.toSeconds());
        return times;
    }

    /** Returns the ID of the browser, or else that of the ticket. */
    String holderId() {
        return browser == null ? ticket.id() : browser.id();
    }

    /** Returns whether a logout may still need this ticket after a login of the given browser. */
    boolean awaitsLogout(@Nullable Browser latest) {
        return browser != null && (latest == null || !latest.id().equals(browser.id()));
    }

    Map<String, Object> toJson() {
        Map<String, Object> json = ticket.claims();
        binding.write(json);
        if (!replaced.isEmpty()) {
            json.put(TokenRecords.REPLACED, replaced);
        }
        if (browser != null) {
            json.put("browser", browser.toJson());
            json.put(TokenRecords.REMOVE_AT, ticket.expiresAt() + LOGOUT_PERIOD.toSeconds());
        }
        return json;
    }
}
