package io.patchbay.serializer.flatbuffers;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Maps the fields of a FlatBuffers table to the elements of a WAMP message.
 *
 * @param root the root table, which holds the message type and the message table
 * @param elements the names of the elements between the type and the payload; {@link
 *     WampSchema#OPTIONS} denotes the options or details dictionary
 * @param options the indexes of the fields that belong to that dictionary
 */
record MessageSchema(
        TableSchema root, TableSchema table, List<String> elements, List<Integer> options) {
    /** The field indexes in the root table. */
    static final int TYPE = 0;

    static final int MESSAGE = 1;

    private static final List<String> NON_OPTION_FIELDS =
            List.of("", WampSchema.ARGS, WampSchema.KWARGS, WampSchema.PAYLOAD);

    /**
     * @param elements the element names, separated by spaces
     */
    static MessageSchema of(String elements, TableSchema table) {
        TableSchema root =
                TableSchema.EMPTY
                        .with(new FieldType.Unsigned(1), "type")
                        .with(new FieldType.Table(table), "message");
        List<String> names = List.of(elements.split(" "));
        List<Integer> options =
                IntStream.range(0, table.fields().size())
                        .filter(index -> isOption(table.fields().get(index).name(), names))
                        .boxed()
                        .toList();
        return new MessageSchema(root, table, names, options);
    }

    private static boolean isOption(String field, List<String> elements) {
        return !elements.contains(field) && !NON_OPTION_FIELDS.contains(field);
    }
}
