package io.patchbay.bridge.kafka;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Function;

/** Decorates objects of the Kafka client, whose classes cannot be extended. */
final class MethodOverride {
    private MethodOverride() {}

    /** Returns a proxy that replaces the methods with the given name and delegates all others. */
    static <T> T of(
            Class<T> type,
            T target,
            String name,
            Function<Object[], @Nullable Object> replacement) {
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    try {
                        return method.getName().equals(name)
                                ? replacement.apply(arguments)
                                : method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
