package io.patchbay.security.ticket;

import io.patchbay.security.realm.CredentialBinding;
import io.patchbay.security.record.InvalidRecord;
import io.patchbay.security.record.JsonCursor;

import java.util.Map;

/**
 * What is stored of a ticket: nothing by which anybody could come in.
 *
 * @param binding the account and roles of the issuing session
 */
record KeptTicket(Ticket ticket, CredentialBinding binding) {

    static KeptTicket read(JsonCursor json) throws InvalidRecord {
        return new KeptTicket(Ticket.read(json), CredentialBinding.read(json));
    }

    Map<String, Object> json() {
        Map<String, Object> json = ticket.claims();
        binding.write(json);
        return json;
    }
}
