/** The plugin-name connector for Patchbay. */
@NullMarked
package plugin_package;

import org.jspecify.annotations.NullMarked;
