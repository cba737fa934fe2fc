/** Retry policies, statistics and error messages shared by the bridge packages. */
@NullMarked
package io.patchbay.bridge.support;

import org.jspecify.annotations.NullMarked;
