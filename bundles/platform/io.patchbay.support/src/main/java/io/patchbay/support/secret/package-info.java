/** Resolution and redaction of secrets in configuration. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.support.secret;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
