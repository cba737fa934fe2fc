/** The replicated event logs and their durable subscriptions. Private to this bundle. */
@NullMarked
package io.patchbay.eventlog;

import org.jspecify.annotations.NullMarked;
