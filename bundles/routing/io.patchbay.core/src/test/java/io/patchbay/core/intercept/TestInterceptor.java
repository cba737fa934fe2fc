package io.patchbay.core.intercept;

import io.patchbay.api.intercept.InterceptedMessage;
import io.patchbay.api.intercept.Interceptor;
import io.patchbay.api.intercept.InterceptorScope;
import io.patchbay.api.intercept.Selector;
import io.patchbay.api.intercept.Verdict;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** An interceptor made of functions. */
public record TestInterceptor(
        String name,
        int order,
        Consumer<InterceptorScope> onAttach,
        Function<InterceptedMessage, Verdict> decision)
        implements Interceptor {

    public static TestInterceptor of(
            String name,
            int order,
            Selector selector,
            Function<InterceptedMessage, Verdict> decision) {
        return new TestInterceptor(name, order, scope -> scope.select(List.of(selector)), decision);
    }

    @Override
    public void attach(InterceptorScope scope) {
        onAttach.accept(scope);
    }

    @Override
    public Verdict intercept(InterceptedMessage message) {
        return decision.apply(message);
    }
}
