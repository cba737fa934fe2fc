package io.patchbay.core.broker;

import io.patchbay.core.registry.LongMap;
import io.patchbay.core.session.RouterSession;

/**
 * The broker's state for one session. Confined to the session's event loop.
 *
 * @param subscriptions the session's subscriptions by ID
 */
public record BrokerSession(RouterSession session, LongMap<Subscriber> subscriptions) {}
