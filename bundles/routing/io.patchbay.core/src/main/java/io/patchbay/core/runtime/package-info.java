/** Event-loop state, timers, limits and counters. Internal to the core bundle. */
@NullMarked
package io.patchbay.core.runtime;

import org.jspecify.annotations.NullMarked;
