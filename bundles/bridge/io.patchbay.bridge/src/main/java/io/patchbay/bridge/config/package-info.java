/** Secret resolution, and storage of link and mapping specifications. */
@NullMarked
package io.patchbay.bridge.config;

import org.jspecify.annotations.NullMarked;
