/** Invocation policies and load balancers for shared registrations. Internal to the core bundle. */
@NullMarked
package io.patchbay.core.balance;

import org.jspecify.annotations.NullMarked;
