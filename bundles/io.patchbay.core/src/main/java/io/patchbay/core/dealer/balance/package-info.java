/** Load balancers for shared registrations, one class per strategy. Internal to the core bundle. */
@NullMarked
package io.patchbay.core.dealer.balance;

import org.jspecify.annotations.NullMarked;
