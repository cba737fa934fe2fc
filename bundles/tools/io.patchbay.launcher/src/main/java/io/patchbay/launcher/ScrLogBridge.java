package io.patchbay.launcher;

import io.patchbay.api.config.ConfigException;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.log.Logger;
import org.osgi.service.log.LoggerFactory;
import org.slf4j.event.Level;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/**
 * Forwards the errors of Declarative Services to SLF4J; it would otherwise print them to standard
 * error. Implements only the {@link LoggerFactory} and {@link Logger} methods that Felix SCR calls.
 */
final class ScrLogBridge implements InvocationHandler {
    private static final org.slf4j.Logger LOG =
            org.slf4j.LoggerFactory.getLogger("org.apache.felix.scr");

    /** Errors that only repeat that another component is unavailable. */
    private static final String FOLLOW_UP_ERRORS =
            "(?s).*(Unable to get service for reference|Circular reference detected).*";

    private volatile String lastConfigError = "";

    private ScrLogBridge() {}

    static void register(BundleContext system) {
        Class<?>[] types = {LoggerFactory.class, Logger.class};
        Object proxy =
                Proxy.newProxyInstance(Logger.class.getClassLoader(), types, new ScrLogBridge());
        system.registerService(LoggerFactory.class, (LoggerFactory) proxy, null);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
            throws ReflectiveOperationException {
        if (method.getDeclaringClass() == Object.class) {
            return method.getName().equals("equals") ? proxy == arguments[0] : method.invoke(this);
        }
        return switch (method.getName()) {
            case "getLogger" -> proxy;
            case "isErrorEnabled" -> true;
            case "isWarnEnabled", "isInfoEnabled" -> LOG.isDebugEnabled();
            case "isDebugEnabled", "isTraceEnabled" -> LOG.isTraceEnabled();
            default -> {
                Throwable cause = arguments[arguments.length - 1] instanceof Throwable e ? e : null;
                log(method.getName().equals("error"), String.valueOf(arguments[0]), cause);
                yield null;
            }
        };
    }

    private void log(boolean isError, String message, @Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            // The bundles have their own copy of the exception class.
            if (cause.getClass().getName().equals(ConfigException.class.getName())) {
                logConfigError(String.valueOf(cause.getMessage()));
                return;
            }
        }
        Level level = isError && !message.matches(FOLLOW_UP_ERRORS) ? Level.ERROR : Level.DEBUG;
        LOG.atLevel(level).setCause(failure).log(message);
    }

    /** Logs the error once, although every dependent component retries the activation. */
    private void logConfigError(String message) {
        if (!message.equals(lastConfigError)) {
            lastConfigError = message;
            LOG.error("{}; the component stays inactive until this is corrected", message);
        }
    }
}
