package io.patchbay.auth.ticket;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.spi.token.TokenBinding;

import java.util.Map;

/**
 * The stored metadata of a ticket. Contains no usable credentials.
 *
 * @param binding the account and roles of the issuing session
 */
record StoredTicket(Ticket ticket, TokenBinding binding) {

    static StoredTicket read(ConfigReader json) {
        return new StoredTicket(Ticket.read(json), TokenBinding.read(json));
    }

    Map<String, Object> toJson() {
        Map<String, Object> json = ticket.claims();
        binding.write(json);
        return json;
    }
}
