package io.patchbay.core.broker;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;

/** A serializer decorator that counts encoded documents. */
record CountingSerializer(Serializer delegate, AtomicInteger documents) implements Serializer {
    CountingSerializer(Serializer delegate) {
        this(delegate, new AtomicInteger());
    }

    @Override
    public String name() {
        return delegate.name();
    }

    @Override
    public int rawSocketId() {
        return delegate.rawSocketId();
    }

    @Override
    public boolean isText() {
        return delegate.isText();
    }

    @Override
    public ValueReader newReader() {
        return delegate.newReader();
    }

    @Override
    public ValueWriter newWriter() {
        ValueWriter writer = delegate.newWriter();
        return (ValueWriter)
                Proxy.newProxyInstance(
                        ValueWriter.class.getClassLoader(),
                        new Class<?>[] {ValueWriter.class},
                        (proxy, method, arguments) -> {
                            if (method.getName().equals("reset")) {
                                documents.incrementAndGet();
                            }
                            try {
                                return method.invoke(writer, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        });
    }
}
