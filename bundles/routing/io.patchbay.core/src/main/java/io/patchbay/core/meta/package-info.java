/** Meta procedures and meta events. Internal to the core bundle. */
@NullMarked
package io.patchbay.core.meta;

import org.jspecify.annotations.NullMarked;
