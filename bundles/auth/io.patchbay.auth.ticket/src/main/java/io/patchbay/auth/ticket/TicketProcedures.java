package io.patchbay.auth.ticket;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.ManagementProcedure.ofSession;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.object;
import static io.patchbay.spi.management.Outcome.reporting;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.spi.management.Outcome;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.ticket.*} procedures. Thread-safe. */
public record TicketProcedures(TicketIssuer tickets) {
    private static final int MAX_ID_LENGTH = 200;
    private static final Uri BAD_SIGNATURE = Uri.of("bondy.error.bad_signature");

    private static final Schema ISSUED =
            object().required(STRING, "ticket", "id")
                    .required(INTEGER, "issued_at", "expires_at")
                    .required(OBJECT, "scope");

    public List<ManagementProcedure> procedures() {
        Parameter ticket = required("ticket", STRING);
        return List.of(
                ofSession(
                                "ticket.issue",
                                "Issue a ticket to the caller",
                                keyword("expiry_time_secs", INTEGER),
                                keyword("allow_sso", BOOLEAN),
                                keyword("client_id", STRING),
                                keyword("device_id", STRING),
                                keyword("client_ticket", STRING))
                        .replicated()
                        .returns(ISSUED)
                        .handledBy(this::issue),
                inRealm("ticket.verify", "Get the claims of a valid ticket", ticket)
                        .replicated()
                        .returns(OBJECT)
                        .readOnly()
                        .runs(call -> requireValidTicket(call).thenApply(Ticket::claims)),
                inRealm("ticket.revoke", "Revoke a ticket", ticket)
                        .replicated()
                        .mayReturn(Outcome.SCHEMA)
                        .handledBy(reporting(this::revoke)),
                inRealm("ticket.revoke_all", "Revoke a user's tickets", required("authid", STRING))
                        .replicated()
                        .mayReturn(Outcome.SCHEMA)
                        .handledBy(reporting(this::revokeAll)));
    }

    private CompletionStage<Payload> issue(ManagementCall call) {
        Session caller = call.caller();
        Identity identity = caller.identity();
        if (!identity.authprovider().equals(Identity.REALM_USER)
                || !tickets.allowsMethod(identity.authmethod())) {
            throw notAuthorized(
                    "sessions authenticated with '%s' cannot request tickets"
                            .formatted(identity.authmethod()));
        }
        TicketRequest request = parseRequest(call.keywords());
        String clientTicket = request.clientTicket();
        return clientTicket == null
                ? issue(caller, request)
                : tickets.awaitValid(caller.realm(), clientTicket)
                        .thenCompose(found -> issue(caller, request));
    }

    private CompletionStage<Payload> issue(Session caller, TicketRequest request) {
        Identity identity = caller.identity();
        TicketScope scope = tickets.resolveScope(caller.realm(), identity, request);
        checkPermission(caller, Action.ISSUE, scope.resource(), MatchPolicy.EXACT);
        return tickets.issue(caller.realm(), identity, caller.id(), scope, request.lifetimeS())
                .thenApply(TicketProcedures::toResult);
    }

    private static Payload toResult(TicketIssuer.IssuedTicket issued) {
        var result = new LinkedHashMap<String, Object>();
        result.put("ticket", issued.token());
        result.put("id", issued.ticket().id());
        result.put("issued_at", issued.ticket().issuedAt());
        result.put("expires_at", issued.ticket().expiresAt());
        result.put("scope", issued.ticket().scope().toJson());
        return Payload.of(result);
    }

    private static TicketRequest parseRequest(Map<String, Object> keywords) {
        return new TicketRequest(
                lifetimeSeconds(keywords),
                allowSso(keywords),
                optionalString(keywords, "client_ticket", Integer.MAX_VALUE),
                optionalString(keywords, "client_id", MAX_ID_LENGTH),
                optionalString(keywords, "device_id", MAX_ID_LENGTH));
    }

    private static long lifetimeSeconds(Map<String, Object> keywords) {
        return switch (keywords.get("expiry_time_secs")) {
            case null -> 0;
            case Long seconds when seconds > 0 -> seconds;
            default -> throw invalid("expiry_time_secs", "a positive integer number of seconds");
        };
    }

    private static boolean allowSso(Map<String, Object> keywords) {
        return switch (keywords.get("allow_sso")) {
            case null -> true;
            case Boolean allowed -> allowed;
            default -> throw invalid("allow_sso", "true or false");
        };
    }

    private static @Nullable String optionalString(
            Map<String, Object> keywords, String key, int maxLength) {
        return switch (keywords.get(key)) {
            case null -> null;
            case String text
                    when !text.isEmpty()
                            && text.length() <= maxLength
                            && text.chars().noneMatch(Character::isISOControl) ->
                    text;
            default ->
                    throw invalid(key, "a string of 1 to " + maxLength + " printable characters");
        };
    }

    private static RuntimeException invalid(String key, String expected) {
        return ManagementError.exception(
                ManagementError.INVALID_VALUE,
                "keyword argument '" + key + "' is not " + expected,
                key);
    }

    private CompletionStage<Ticket> requireValidTicket(ManagementCall call) {
        String message = "argument 'ticket' is not a valid ticket for this realm";
        return tickets.awaitValid(call.realm(), call.stringArg("ticket"))
                .thenApply(
                        found ->
                                found.orElseThrow(
                                        () ->
                                                ManagementError.exception(
                                                        BAD_SIGNATURE, message, "ticket")));
    }

    /**
     * Revokes a ticket, which must still be valid. Callers need no permission to revoke their own
     * tickets.
     */
    private CompletionStage<Outcome> revoke(ManagementCall call) {
        return requireValidTicket(call).thenCompose(ticket -> revoke(call, ticket));
    }

    private CompletionStage<Outcome> revoke(ManagementCall call, Ticket ticket) {
        if (!ticket.roles().isEmpty() || !call.isCaller(ticket.authid())) {
            checkPermission(
                    call.caller(), Action.REVOKE, ticket.scope().resource(), MatchPolicy.EXACT);
        }
        return tickets.revoke(ticket);
    }

    private CompletionStage<Outcome> revokeAll(ManagementCall call) {
        String authid = call.stringArg("authid");
        if (!call.isCaller(authid)) {
            Uri allScopes = Uri.of(TicketScope.RESOURCE_PREFIX);
            checkPermission(call.caller(), Action.REVOKE, allScopes, MatchPolicy.PREFIX);
        }
        return tickets.revokeAll(
                call.realm(), authid, ownsSsoAccount(call, authid), call.caller().realm());
    }

    /** Any tenant can link an SSO user, so a link alone gives no rights over other realms. */
    private static boolean ownsSsoAccount(ManagementCall call, String authid) {
        Authentication verified = call.caller().identity().authentication();
        return call.caller().realm().equals(RealmDirectory.MASTER)
                || (call.isCaller(authid)
                        && verified != null
                        && !verified.realm().equals(call.realm()));
    }

    private static void checkPermission(
            Session caller, Action action, Uri resource, MatchPolicy match) {
        if (!caller.permissions().isAllowed(action, resource, match)) {
            throw notAuthorized(action.permission() + " on '" + resource + "' is not granted");
        }
    }

    private static RuntimeException notAuthorized(String reason) {
        return ManagementError.exception(WampError.NOT_AUTHORIZED, reason);
    }
}
