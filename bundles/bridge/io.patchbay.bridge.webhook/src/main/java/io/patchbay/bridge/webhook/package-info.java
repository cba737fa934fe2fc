/** Webhook connector for the bridge. Private to this bundle. */
@NullMarked
package io.patchbay.bridge.webhook;

import org.jspecify.annotations.NullMarked;
