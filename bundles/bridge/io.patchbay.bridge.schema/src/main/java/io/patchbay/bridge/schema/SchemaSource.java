package io.patchbay.bridge.schema;

import java.util.LinkedHashMap;
import java.util.List;

/**
 * The text of a schema and the schemas that it refers to. The references form an acyclic graph.
 *
 * @param name the name by which other schemas refer to it: an Avro full name or a Protobuf import
 *     path
 */
public record SchemaSource(String name, String text, List<SchemaSource> references) {
    /** The maximum number of schemas that one schema may refer to, directly or indirectly. */
    public static final int MAX_REFERENCES = 200;

    /** Returns this schema and all that it refers to, once each and after their own references. */
    public List<SchemaSource> inDependencyOrder() {
        var ordered = new LinkedHashMap<String, SchemaSource>();
        addTo(ordered);
        return List.copyOf(ordered.sequencedValues());
    }

    private void addTo(LinkedHashMap<String, SchemaSource> ordered) {
        for (SchemaSource reference : references) {
            if (!ordered.containsKey(reference.name)) {
                reference.addTo(ordered);
            }
        }
        ordered.putLast(name, this);
    }
}
