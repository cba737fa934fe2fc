/**
 * Message encoding and decoding. {@link io.patchbay.wamp.codec.MessageCodec} implements the WAMP
 * message structure independently of the format; {@link io.patchbay.wamp.format.Format} implements
 * a serialization format independently of WAMP.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.wamp.codec;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
