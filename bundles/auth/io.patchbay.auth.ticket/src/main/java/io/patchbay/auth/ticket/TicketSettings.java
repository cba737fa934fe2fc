package io.patchbay.auth.ticket;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.support.spec.AuthMethodNames;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/** The settings for issuing tickets. */
@SettingsFile(pid = TicketSettings.PID)
@Description("Tickets. See docs/guides/authentication.md.")
public record TicketSettings(
        @Setting(
                        key = "ticket.authmethods",
                        byDefault = "password,wampcra,wamp-scram,cryptosign,tls,trust,jwt")
                @Description(
                        "Authentication methods whose sessions may request tickets. `anonymous`,"
                                + " `oauth2` and `cookie` sessions never may.")
                Set<String> authmethods,
        @Setting(key = "ticket.lifetime", byDefault = "30d", min = "1s", max = "115d")
                @Description("Default and maximum lifetime of a ticket.")
                Duration lifetime,
        @Setting(key = "tickets.per.user.max", byDefault = "100", min = "1", max = "10000000")
                @Description(
                        "Maximum number of tickets per user. At the limit, the ticket that expires"
                                + " first is revoked.")
                int maxPerUser) {

    static final String PID = "io.patchbay.auth.ticket";

    /**
     * Methods that never qualify for tickets, because they do not use the user's own credentials.
     */
    private static final List<String> FORBIDDEN_METHODS = List.of("anonymous", "cookie", "oauth2");

    public TicketSettings {
        require(
                FORBIDDEN_METHODS.stream().noneMatch(authmethods::contains),
                "ticket.authmethods",
                "methods other than " + String.join(", ", FORBIDDEN_METHODS));
        var position = ConfigReader.at(PID + ".cfg", "ticket.authmethods", null);
        authmethods.forEach(method -> AuthMethodNames.warnIfMisspelled(position, method));
    }
}
