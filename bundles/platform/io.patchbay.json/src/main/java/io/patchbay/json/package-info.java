/**
 * JSON as maps, lists, strings, numbers, booleans and nulls, for occasional use. WAMP messages use
 * the serializers instead.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.json;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
