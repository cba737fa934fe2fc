/** Build-time checks that the documentation is complete and that its examples work. */
@NullMarked
package io.patchbay.itests.docs;

import org.jspecify.annotations.NullMarked;
