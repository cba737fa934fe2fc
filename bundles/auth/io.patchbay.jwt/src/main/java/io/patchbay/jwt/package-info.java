/** What JWT issuers and OpenID providers share: discovery, keys, verification and claim mapping. */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.jwt;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
