/** The plugin-name interceptor for Patchbay. */
@NullMarked
package plugin_package;

import org.jspecify.annotations.NullMarked;
