/** Webhook connector for the bridge. Private to this bundle. */
@NullMarked
package io.patchbay.bridge.http;

import org.jspecify.annotations.NullMarked;
