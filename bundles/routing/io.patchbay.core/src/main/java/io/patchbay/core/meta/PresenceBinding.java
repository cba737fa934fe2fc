package io.patchbay.core.meta;

import io.patchbay.core.runtime.LoopState;
import io.patchbay.spi.presence.PresenceService;

/**
 * The presence service, which may start later than the core or be replaced.
 *
 * @param loopState the event loop on which the service runs
 */
public record PresenceBinding(PresenceService service, LoopState loopState) {}
