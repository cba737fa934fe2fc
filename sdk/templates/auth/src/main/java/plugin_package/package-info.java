/** The plugin-name authentication method for Patchbay. */
@NullMarked
package plugin_package;

import org.jspecify.annotations.NullMarked;
