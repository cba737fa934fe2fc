/** Test doubles and helpers that the router's own modules share. */
@NullMarked
package io.patchbay.testsupport;

import org.jspecify.annotations.NullMarked;
