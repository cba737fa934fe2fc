package io.patchbay.json;

/** Builds JSON Pointers (RFC 6901). The pointer to the document root is the empty string. */
public final class JsonPointer {
    private JsonPointer() {}

    /** Appends an escaped field name to the pointer of an object. */
    public static String member(String object, String name) {
        return object + "/" + name.replace("~", "~0").replace("/", "~1");
    }

    /** Appends a zero-based index to the pointer of an array. */
    public static String item(String list, int index) {
        return list + "/" + index;
    }
}
