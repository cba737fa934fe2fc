package io.patchbay.presence;

import io.patchbay.spi.presence.PresenceContext;
import io.patchbay.spi.presence.PresenceService;
import io.patchbay.spi.presence.RealmPresence;

import org.osgi.service.component.annotations.Component;

/** Provides presence to the core. */
@Component
public final class PresenceComponent implements PresenceService {
    @Override
    public RealmPresence open(PresenceContext context) {
        return new Topics(context);
    }
}
