/** The security records, with their parsing, validation and storage. Private to the bundle. */
@NullMarked
package io.patchbay.security.record;

import org.jspecify.annotations.NullMarked;
