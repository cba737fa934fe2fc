/**
 * The keys, accounts and records behind the tickets and tokens that other bundles issue. Private to
 * the bundle.
 */
@NullMarked
package io.patchbay.security.token;

import org.jspecify.annotations.NullMarked;
