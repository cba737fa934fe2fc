/** The security records, with their keys, JSON form and limits. Private to the bundle. */
@NullMarked
package io.patchbay.security.record;

import org.jspecify.annotations.NullMarked;
