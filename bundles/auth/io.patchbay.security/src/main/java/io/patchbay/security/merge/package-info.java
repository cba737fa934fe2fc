/**
 * The merge metadata of security records, and the rules that resolve concurrent changes. Private to
 * the bundle.
 */
@NullMarked
package io.patchbay.security.merge;

import org.jspecify.annotations.NullMarked;
