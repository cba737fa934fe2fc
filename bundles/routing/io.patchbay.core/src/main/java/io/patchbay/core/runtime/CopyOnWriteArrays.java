package io.patchbay.core.runtime;

import java.util.ArrayList;
import java.util.Arrays;

/** Updates arrays that other threads read without locking. The arguments are not modified. */
public final class CopyOnWriteArrays {
    private CopyOnWriteArrays() {}

    /** Returns a copy with the element appended. */
    public static <T> T[] with(T[] array, T element) {
        T[] grown = Arrays.copyOf(array, array.length + 1);
        grown[array.length] = element;
        return grown;
    }

    /** Returns a copy without the first occurrence of the element, if there is one. */
    public static <T> T[] without(T[] array, T element) {
        var remaining = new ArrayList<>(Arrays.asList(array));
        remaining.remove(element);
        return remaining.toArray(Arrays.copyOf(array, 0));
    }
}
