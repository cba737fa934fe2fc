package io.patchbay.migration;

import io.patchbay.api.config.ConfigReader;

/**
 * A translated WAMP endpoint. Endpoints with the same name have equal {@code auth} objects.
 *
 * @param name the listener name by which sources refer to the endpoint
 * @param auth the endpoint's {@code auth} object, possibly absent
 */
record CrossbarListener(String name, ConfigReader auth) {}
