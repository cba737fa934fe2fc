/** Exposes external HTTP services as WAMP procedures. Private to this bundle. */
@NullMarked
package io.patchbay.gateway.outbound;

import org.jspecify.annotations.NullMarked;
