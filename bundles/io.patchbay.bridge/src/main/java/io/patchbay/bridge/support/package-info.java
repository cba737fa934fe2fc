/** Retry policies, statistics and I/O helpers shared by the bridge packages. */
@NullMarked
package io.patchbay.bridge.support;

import org.jspecify.annotations.NullMarked;
