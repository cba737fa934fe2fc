/** Exposes external HTTP services as WAMP procedures. Private to this bundle. */
@NullMarked
package io.patchbay.rpc;

import org.jspecify.annotations.NullMarked;
