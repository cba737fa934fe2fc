/**
 * The expression language of API and bridge specifications, for example {@code {{request.body |>
 * get(name)}}}. Compile a document once with {@link io.patchbay.expression.ExpressionCompiler},
 * then evaluate the resulting {@link io.patchbay.expression.Template} as often as needed.
 *
 * <p>Expressions can only read, convert and combine values. There are no loops, and cost and
 * nesting depth are limited, so evaluation always terminates.
 */
@NullMarked
@Export
@Version("1.0.0")
package io.patchbay.expression;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
