/** Authentication tickets, valid in one realm or in all realms that share an SSO user. */
@NullMarked
package io.patchbay.security.ticket;

import org.jspecify.annotations.NullMarked;
