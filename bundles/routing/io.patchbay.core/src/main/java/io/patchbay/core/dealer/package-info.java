/** The WAMP dealer: registrations and call routing. Internal to the core bundle. */
@NullMarked
package io.patchbay.core.dealer;

import org.jspecify.annotations.NullMarked;
