/** The runtime state of realms: effective policies, role resolution and permission checks. */
@NullMarked
package io.patchbay.security.realm;

import org.jspecify.annotations.NullMarked;
