package io.patchbay.support.plugin;

import io.patchbay.api.auth.AuthExchange;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.Converter;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.WampException;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleReference;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Guards calls to plug-ins and attributes failures to bundles. Thread-safe. */
public final class PluginGuard {
    /** The interfaces that services return and that are guarded like the service itself. */
    private static final Set<Class<?>> GUARDED_RESULTS =
            Set.of(
                    AuthExchange.class,
                    BrokerConnection.class,
                    Converter.class,
                    Sink.class,
                    Source.class,
                    ValueReader.class,
                    ValueWriter.class);

    private static final RateLimitedLog LIMITED_LOG =
            new RateLimitedLog(LoggerFactory.getLogger(PluginGuard.class), 5, 200);

    private PluginGuard() {}

    /**
     * Returns a proxy that converts errors, undeclared checked exceptions and {@code null} results
     * to {@link PluginException}. Runtime exceptions pass unchanged, because many are part of a
     * contract. Proxies of the same service are equal.
     *
     * <p>A {@linkplain #isThirdParty third-party} service runs with its bundle's class loader as
     * the context class loader. A built-in serializer is returned as it is, because it is on the
     * message path.
     */
    public static <T> T guard(Class<T> type, T service) {
        Object target = unwrap(service);
        boolean isThirdParty = isThirdParty(target);
        return type == Serializer.class && !isThirdParty
                ? service
                : type.cast(new Guard(target, target, isThirdParty).proxy(type));
    }

    /** Returns the service behind a proxy of {@link #guard}, or else the argument. */
    public static Object unwrap(Object service) {
        return Proxy.isProxyClass(service.getClass())
                        && Proxy.getInvocationHandler(service) instanceof Guard guard
                ? guard.target
                : service;
    }

    /** Returns whether the service comes from a bundle that is not named {@code io.patchbay.*}. */
    public static boolean isThirdParty(Object service) {
        return bundleOf(service).filter(PluginGuard::isThirdPartyBundle).isPresent();
    }

    /** Returns whether the service comes from a bundle of the distribution. */
    public static boolean isShipped(Object service) {
        return bundleOf(service).filter(bundle -> !isThirdPartyBundle(bundle)).isPresent();
    }

    private static boolean isThirdPartyBundle(Bundle bundle) {
        String name = String.valueOf(bundle.getSymbolicName());
        return !name.startsWith("io.patchbay.") && !name.startsWith("org.apache.felix.");
    }

    static Optional<Bundle> bundleOf(Object service) {
        return unwrap(service).getClass().getClassLoader() instanceof BundleReference loader
                ? Optional.ofNullable(loader.getBundle())
                : Optional.empty();
    }

    /** Returns {@code bundle NAME VERSION}, or the class name if the service is in no bundle. */
    public static String describe(Object service) {
        return bundleOf(service)
                .map(PluginGuard::describeBundle)
                .orElseGet(() -> unwrap(service).getClass().getName());
    }

    /** Returns the symbolic name of a service's bundle, or an empty string outside OSGi. */
    public static String bundleName(Object service) {
        return bundleOf(service).map(Bundle::getSymbolicName).orElse("");
    }

    private static String describeBundle(Bundle bundle) {
        return "bundle " + bundle.getSymbolicName() + " " + bundle.getVersion();
    }

    /**
     * Logs an error with the responsible bundle, at most five times per minute for each place that
     * throws.
     *
     * @param service the service that failed, or {@code null} to find the bundle in the stack trace
     */
    public static void logFailure(
            Logger log, String message, @Nullable Object service, @Nullable Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        Throwable origin =
                cause instanceof PluginException && cause.getCause() != null
                        ? cause.getCause()
                        : cause;
        StackTraceElement[] stack =
                origin == null ? new StackTraceElement[0] : origin.getStackTrace();
        String source = service == null ? "" : describe(service);
        String key = log.getName() + source + (stack.length == 0 ? "" : stack[0]);
        LIMITED_LOG
                .limit(log.atError(), key)
                .addArgument(message)
                .addArgument(() -> service == null ? responsibleFor(stack) : source)
                .setCause(cause)
                .log("{} ({})");
    }

    /**
     * Describes the bundle of the innermost third-party frame, or else of the innermost frame.
     * Bundles without services are libraries and are skipped. Stack frames do not identify Felix
     * class loaders, so this searches the bundles for the class files.
     */
    public static String responsibleFor(StackTraceElement[] stack) {
        List<Bundle> bundles = bundlesWithServices();
        return Arrays.stream(stack)
                .map(frame -> frame.getClassName().replace('.', '/') + ".class")
                .filter(file -> !file.startsWith("java/") && !file.startsWith("jdk/"))
                .distinct()
                .flatMap(file -> bundles.stream().filter(bundle -> contains(bundle, file)))
                .min(Comparator.comparing(bundle -> !isThirdPartyBundle(bundle)))
                .map(PluginGuard::describeBundle)
                .orElse("unknown bundle");
    }

    private static List<Bundle> bundlesWithServices() {
        try {
            BundleContext context =
                    PluginGuard.class.getClassLoader() instanceof BundleReference loader
                            ? loader.getBundle().getBundleContext()
                            : null;
            return context == null
                    ? List.of()
                    : Arrays.stream(context.getBundles())
                            .filter(bundle -> bundle.getBundleId() != 0 && hasServices(bundle))
                            .toList();
        } catch (IllegalStateException stopped) {
            return List.of();
        }
    }

    private static boolean hasServices(Bundle bundle) {
        try {
            return bundle.getRegisteredServices() != null;
        } catch (IllegalStateException uninstalled) {
            return false;
        }
    }

    private static boolean contains(Bundle bundle, String file) {
        try {
            BundleWiring wiring = bundle.adapt(BundleWiring.class);
            if (wiring == null || bundle.getHeaders("").get(Constants.BUNDLE_CLASSPATH) == null) {
                return bundle.getEntry(file) != null;
            }
            int slash = file.lastIndexOf('/') + 1;
            var found =
                    wiring.listResources(
                            "/" + file.substring(0, slash),
                            file.substring(slash),
                            BundleWiring.LISTRESOURCES_LOCAL);
            return found != null && !found.isEmpty();
        } catch (IllegalStateException uninstalled) {
            return false;
        }
    }

    /**
     * @param service the registered OSGi service: either the target itself or the service that
     *     returned it
     */
    private record Guard(Object target, Object service, boolean setsLoader)
            implements InvocationHandler {
        Object proxy(Class<?> type) {
            // Define the proxy in the interface's class loader, so that it does not leak the
            // plug-in's.
            return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // services are compared by identity
        public @Nullable Object invoke(Object proxy, Method method, Object[] args)
                throws Throwable {
            if (method.getDeclaringClass() == Object.class) {
                return switch (method.getName()) {
                    case "equals" -> args[0] != null && unwrap(args[0]) == target;
                    case "hashCode" -> System.identityHashCode(target);
                    default -> describe(service);
                };
            }
            if (isDefaultCodec(method)) {
                // The codec must create its reader and writer through the proxy.
                return InvocationHandler.invokeDefault(proxy, method, args);
            }
            Object result = call(method, args);
            Class<?> type = method.getReturnType();
            if (result != null) {
                return GUARDED_RESULTS.contains(type)
                        ? new Guard(result, service, setsLoader).proxy(type)
                        : result;
            }
            if (type != void.class && !mayReturnNull(method)) {
                throw new PluginException(
                        describe(service) + " returned null from " + method.getName(), null);
            }
            return null;
        }

        private static boolean mayReturnNull(Method method) {
            Class<?> type = method.getDeclaringClass();
            return type == ValueReader.class
                    || (type == Converter.class && method.getName().equals("decode"));
        }

        private boolean isDefaultCodec(Method method) throws NoSuchMethodException {
            return method.getDeclaringClass() == Serializer.class
                    && method.getName().equals("codec")
                    && target.getClass().getMethod("codec", method.getParameterTypes()).isDefault();
        }

        private @Nullable Object call(Method method, Object[] args) throws Throwable {
            Thread thread = Thread.currentThread();
            ClassLoader previous = thread.getContextClassLoader();
            if (setsLoader) {
                thread.setContextClassLoader(service.getClass().getClassLoader());
            }
            try {
                return method.invoke(target, args);
            } catch (InvocationTargetException e) {
                Throwable cause = e.getTargetException();
                if (cause instanceof RuntimeException
                        || Arrays.stream(method.getExceptionTypes())
                                .anyMatch(declared -> declared.isInstance(cause))) {
                    throw cause;
                }
                throw new PluginException(
                        describe(service) + " failed in " + method.getName() + ": " + cause, cause);
            } finally {
                thread.setContextClassLoader(previous);
            }
        }
    }
}
