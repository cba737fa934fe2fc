/**
 * PEM files, private key formats and certificates, for the router's own bundles and tools. Only JDK
 * types appear in the signatures.
 */
@Export
@Version("1.0.0")
@NullMarked
package io.patchbay.pki;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
