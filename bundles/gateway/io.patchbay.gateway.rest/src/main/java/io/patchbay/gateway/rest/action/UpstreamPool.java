package io.patchbay.gateway.rest.action;

import io.patchbay.support.http.UrlBuilder;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The upstream servers of a {@code forward} action, which take turns. One that has failed is
 * avoided, apart from a periodic trial request, until it answers again. Thread-safe.
 */
final class UpstreamPool {
    static final Duration TRIAL_INTERVAL = Duration.ofSeconds(10);

    private final List<Server> servers;
    private final LongSupplier clock;
    private final String name;
    private int next;

    /** One upstream server. */
    static final class Server {
        final UrlBuilder url;
        final URI base;
        final String origin;
        private volatile boolean hasFailed;
        private volatile long nextTrialNanos;

        private Server(String baseUrl) {
            url = UrlBuilder.of(baseUrl);
            base = url.build();
            if (base.getRawQuery() != null) {
                throw new IllegalArgumentException("the upstream URL has a query");
            }
            origin = LetterCase.lower(base.getScheme() + "://" + base.getRawAuthority());
        }
    }

    /**
     * @param allowedHosts names such as {@code api.example.com} or {@code *.example.com}; if empty,
     *     all are allowed
     * @throws IllegalArgumentException if there is no URL, or one is invalid or not allowed
     */
    UpstreamPool(List<String> baseUrls, List<String> allowedHosts, LongSupplier clock) {
        this.servers = baseUrls.stream().distinct().map(Server::new).toList();
        this.clock = clock;
        this.name = servers.stream().map(server -> server.origin).collect(Collectors.joining(","));
        if (servers.isEmpty() || !servers.stream().allMatch(it -> isAllowed(it, allowedHosts))) {
            throw new IllegalArgumentException("the host is not allowed by forward.hosts");
        }
    }

    /** Returns the URLs in the value of {@code host}, which is one URL or a list. */
    static List<String> urlsOf(@Nullable Object host) {
        List<?> hosts = host instanceof List<?> list ? list : Collections.singletonList(host);
        return hosts.stream().map(String::valueOf).toList();
    }

    private static boolean isAllowed(Server server, List<String> patterns) {
        String host = LetterCase.lower(server.base.getHost());
        return patterns.isEmpty()
                || patterns.stream().anyMatch(pattern -> matches(host, LetterCase.lower(pattern)));
    }

    private static boolean matches(String host, String pattern) {
        return pattern.startsWith("*.")
                ? host.endsWith(pattern.substring(1))
                : host.equals(pattern);
    }

    /** Returns the origins of the servers. */
    String name() {
        return name;
    }

    List<Server> servers() {
        return servers;
    }

    /**
     * Selects the server for an attempt. Prefers one that the request has not tried, and among
     * those one that works. Failed servers are used rather than none.
     */
    Server select(Collection<Server> tried) {
        return servers.size() == 1 ? servers.getFirst() : selectAmongSeveral(tried);
    }

    private synchronized Server selectAmongSeveral(Collection<Server> tried) {
        long now = clock.getAsLong();
        int best = next;
        for (int offset = 1; offset < servers.size(); offset++) {
            int index = (next + offset) % servers.size();
            if (penalty(servers.get(index), tried, now) < penalty(servers.get(best), tried, now)) {
                best = index;
            }
        }
        next = (best + 1) % servers.size();
        Server selected = servers.get(best);
        if (isTrialDue(selected, now)) {
            selected.nextTrialNanos = now + TRIAL_INTERVAL.toNanos(); // one request at a time
        }
        return selected;
    }

    private static int penalty(Server server, Collection<Server> tried, long now) {
        boolean isAvoided = server.hasFailed && !isTrialDue(server, now);
        return (tried.contains(server) ? 2 : 0) + (isAvoided ? 1 : 0);
    }

    private static boolean isTrialDue(Server server, long now) {
        return server.hasFailed && now - server.nextTrialNanos >= 0;
    }

    /** Records the outcome of an attempt, and returns whether the server has just been dropped. */
    boolean report(Server server, boolean isFailure) {
        boolean hadFailed = server.hasFailed;
        if (isFailure) {
            server.nextTrialNanos = clock.getAsLong() + TRIAL_INTERVAL.toNanos();
        }
        if (isFailure != hadFailed) {
            server.hasFailed = isFailure;
        }
        return isFailure && !hadFailed && servers.size() > 1;
    }
}
