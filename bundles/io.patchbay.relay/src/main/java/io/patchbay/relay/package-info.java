/**
 * Router-to-router relays that link local realms to those of a remote router. The {@code bridge.*}
 * configuration keys follow Bondy and are unrelated to the bridge bundle. Private to this bundle.
 */
@NullMarked
package io.patchbay.relay;

import org.jspecify.annotations.NullMarked;
