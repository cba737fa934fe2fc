/** The plugin-name service for Patchbay. */
@NullMarked
package plugin_package;

import org.jspecify.annotations.NullMarked;
