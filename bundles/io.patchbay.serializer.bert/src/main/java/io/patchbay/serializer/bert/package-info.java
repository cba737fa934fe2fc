/**
 * The BERT and Erlang term serializers.
 *
 * <p>Private to its bundle.
 */
@NullMarked
package io.patchbay.serializer.bert;

import org.jspecify.annotations.NullMarked;
