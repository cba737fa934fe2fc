package io.patchbay.transport.longpoll;

import io.patchbay.api.config.InvalidSetting;
import io.patchbay.api.config.Settings;
import io.patchbay.api.serializer.Subprotocol;
import io.patchbay.http.wamp.Downstream;
import io.patchbay.http.wamp.Receiver;

import java.time.Duration;
import java.util.Optional;

/** A request for messages waits until there is one, and takes several if they come in batches. */
record LongPoll(Duration patience, int success) implements Downstream {
    private static final int DAY_MS = 86_400_000;
    private static final String SUCCESS = "success.status";

    /**
     * @throws InvalidSetting naming the key that cannot be used
     */
    static LongPoll of(Settings settings) {
        int success = settings.integer(SUCCESS, 200, 299);
        if (success != 202 && success != 204) {
            throw settings.invalid(SUCCESS, "202 or 204");
        }
        return new LongPoll(
                Duration.ofMillis(settings.integer("poll.timeout.ms", 1, DAY_MS)), success);
    }

    @Override
    public String name() {
        return "longpoll";
    }

    @Override
    public String method() {
        return "POST";
    }

    @Override
    public String suffix() {
        return "";
    }

    @Override
    public boolean carries(Subprotocol subprotocol) {
        return true;
    }

    /** Who asks again has got what was sent before, if it does not say otherwise. */
    @Override
    public Optional<Receiver> receive(Asked asked) {
        if (!asked.resumes()) {
            return Optional.empty();
        }
        asked.outbox().forget(0);
        return Optional.of(new Poll(asked.subprotocol(), asked.answer()));
    }
}
