/** The plugin-name serializer for Patchbay. */
@NullMarked
package plugin_package;

import org.jspecify.annotations.NullMarked;
