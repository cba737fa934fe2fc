package io.patchbay.relay.spec;

import io.patchbay.api.transport.ConnectOptions;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The specification of a relay.
 *
 * @param isReconnectEnabled whether to reconnect after a connection failure
 * @param attemptsBeforeError the number of failed attempts after which an error is logged; zero for
 *     never
 * @param backoffMin the initial reconnect delay
 * @param backoffMax the maximum reconnect delay
 * @param isJittered whether the delay is randomized
 * @param maxOutage how long outbound messages are buffered while disconnected
 * @param outageBufferBytes the buffer capacity per realm
 * @param json the original specification
 */
public record RelaySpec(
        String name,
        boolean isEnabled,
        ConnectOptions connectOptions,
        boolean isReconnectEnabled,
        int attemptsBeforeError,
        Duration backoffMin,
        Duration backoffMax,
        boolean isJittered,
        Duration maxOutage,
        int outageBufferBytes,
        List<RealmSpec> realms,
        Map<String, Object> json) {}
