/** URI and pattern indexes for subscriptions and registrations. Internal to the core bundle. */
@NullMarked
package io.patchbay.core.registry;

import org.jspecify.annotations.NullMarked;
