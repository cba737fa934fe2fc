package io.patchbay.security.procedure;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.ManagementProcedure.ofSession;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.security.ticket.Ticket;
import io.patchbay.security.ticket.TicketIssuer;
import io.patchbay.security.ticket.TicketRequest;
import io.patchbay.security.ticket.TicketScope;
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
final class TicketProcedures {
    private static final int MAX_ID_LENGTH = 200;

    private final TicketIssuer tickets;

    TicketProcedures(TicketIssuer tickets) {
        this.tickets = tickets;
    }

    List<ManagementProcedure> all() {
        return List.of(
                ofSession("ticket.issue", this::issue),
                inRealm("ticket.verify", this::verify, "ticket"),
                inRealm("ticket.revoke", this::revoke, "ticket"),
                inRealm("ticket.revoke_all", this::revokeAll, "authid"));
    }

    private CompletionStage<Payload> issue(ManagementCall call) {
        Session caller = call.caller();
        Identity identity = caller.identity();
        if (!identity.authprovider().equals(Identity.REALM_USER)
                || !tickets.allowsMethod(identity.authmethod())) {
            throw notAuthorized(
                    "sessions authenticated with '"
                            + identity.authmethod()
                            + "' cannot request tickets");
        }
        TicketRequest request = parseRequest(call.keywords());
        TicketScope scope = tickets.resolveScope(caller.realm(), identity, request);
        checkPermission(caller, Action.ISSUE, scope.resource());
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

    private CompletionStage<Payload> verify(ManagementCall call) {
        return ProcedureResults.of(requireValidTicket(call).claims());
    }

    private Ticket requireValidTicket(ManagementCall call) {
        return tickets.verify(call.realm(), call.stringArg("ticket"))
                .orElseThrow(
                        () ->
                                ManagementError.exception(
                                        Uri.of("bondy.error.bad_signature"),
                                        "argument 'ticket' is not a valid ticket for this realm",
                                        "ticket"));
    }

    /**
     * Revokes a ticket, which must still be valid. Callers need no permission to revoke their own
     * tickets.
     */
    private CompletionStage<Payload> revoke(ManagementCall call) {
        Ticket ticket = requireValidTicket(call);
        if (!ticket.roles().isEmpty() || !isCaller(call, ticket.authid())) {
            checkPermission(call.caller(), Action.REVOKE, ticket.scope().resource());
        }
        return ProcedureResults.emptyAfter(tickets.revoke(ticket));
    }

    private CompletionStage<Payload> revokeAll(ManagementCall call) {
        String authid = call.stringArg("authid");
        if (!isCaller(call, authid)
                && !call.caller()
                        .permissions()
                        .isAllowed(
                                Action.REVOKE,
                                Uri.of(TicketScope.RESOURCE_PREFIX),
                                MatchPolicy.PREFIX)) {
            throw notGranted(Action.REVOKE, TicketScope.RESOURCE_PREFIX);
        }
        return ProcedureResults.emptyAfter(tickets.revokeAll(call.realm(), authid));
    }

    private static boolean isCaller(ManagementCall call, String authid) {
        Session caller = call.caller();
        return caller.identity().authprovider().equals(Identity.REALM_USER)
                && caller.identity().authid().equals(authid)
                && caller.realm().equals(call.realm());
    }

    private static void checkPermission(Session caller, Action action, Uri resource) {
        if (!caller.permissions().isAllowed(action, resource, MatchPolicy.EXACT)) {
            throw notGranted(action, resource.toString());
        }
    }

    private static RuntimeException notGranted(Action action, String resource) {
        return notAuthorized(action.permission() + " on '" + resource + "' is not granted");
    }

    private static RuntimeException notAuthorized(String reason) {
        return ManagementError.exception(WampError.NOT_AUTHORIZED, reason);
    }
}
