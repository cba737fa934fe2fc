package io.patchbay.gateway.rest.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.http.spi.PathPattern;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

class ApiRouteTableTest {
    private final ApiRouteTable routeTable = new ApiRouteTable();

    private record NamedEndpoint(String name) implements PathEndpoint {
        @Override
        public RequestHandling accept(HttpRequest head, Map<String, String> bindings) {
            return RequestHandling.aggregated(request -> new CompletableFuture<>());
        }
    }

    private void add(String host, String path) {
        for (PathPattern pattern : PathPattern.parse(path)) {
            routeTable.add(host, pattern, new NamedEndpoint(host + path));
        }
    }

    private String lookup(String host, String path) {
        var match = routeTable.find(host, path);
        return match.map(
                        result ->
                                ((NamedEndpoint) result.endpoint()).name()
                                        + " "
                                        + result.bindings())
                .orElse("");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            nullValues = "-",
            value = {
                "/api/items|_/api/[v1]/items {}",
                "/api/v1/items/|_/api/[v1]/items {}",
                "/api/v1/items/7|_/api/[v1]/items/:id {id=7}",
                "/api/items/a%2Fb%20c+d|_/api/[v1]/items/:id {id=a%2Fb%20c+d}",
                "/api/items/new|_/api/[v1]/items/new {}",
                "/api/items/new/parts|_/api/[v1]/items/:id/parts {id=new}",
                "/files/a/b|_/files/[...] {path=a/b}",
                "/files|_/files/[...] {path=}",
                "/api/items/7/other|-",
                "/api|-",
                "/|-"
            })
    void findsMostSpecificPath(String path, String expected) {
        add("_", "/api/[v1]/items");
        add("_", "/api/[v1]/items/:id");
        add("_", "/api/[v1]/items/new");
        add("_", "/api/[v1]/items/:id/parts");
        add("_", "/files/[...]");

        assertThat(lookup("localhost", path)).isEqualTo(expected == null ? "" : expected);
    }

    @Test
    void prefersHostSpecificRoutes() {
        add("_", "/a");
        add("shop.example.com", "/a");
        add("shop.:_", "/b");

        assertThat(lookup("shop.example.com", "/a")).startsWith("shop.example.com/a");
        assertThat(lookup("other.example.com", "/a")).startsWith("_/a");
        assertThat(lookup("shop.org", "/b")).startsWith("shop.:_/b");
        assertThat(lookup("shop.example.org", "/b")).isEmpty();
    }

    @Test
    void retainsExistingRouteOnConflict() {
        add("_", "/a/:id");

        Optional<PathPattern> existing =
                routeTable.add(
                        "_", PathPattern.parse("/a/:name").getFirst(), new NamedEndpoint("other"));

        assertThat(existing.orElseThrow()).hasToString("/a/:id");
        assertThat(lookup("localhost", "/a/1")).isEqualTo("_/a/:id {id=1}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/%zz", "/a/%2"})
    void rejectsInvalidPercentEncoding(String path) {
        assertThatThrownBy(() -> routeTable.find("localhost", path))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private boolean isAmbiguous(String path) {
        add("_", "/f/[...]");
        add("_", "/f/Private/[...]");
        add("_", "/f/admin");
        add("_", "/f/access keys");
        add("_", "/f/caf\u00e9");
        add("_", "/f/Readme");
        add("_", "/f/README");
        add("_", "/items/:id");
        return routeTable.isAmbiguous(
                "localhost", path, routeTable.find("localhost", path).orElseThrow().endpoint());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/f/Private%2Fx",
                "/f/%2fPrivate/x",
                "/f/Private%5Cx",
                "/f/Private\\x",
                "/f/Private%252Fx",
                "/f/%2550rivate/x",
                "/f/Private;a=b/x",
                "/f/;a%2Fb/Private/x",
                "/f/admin;x",
                "/f/admin%3Bx",
                "/f/admin%2F",
                "/f/admin%3Fx",
                "/f/admin.",
                "/f/admin%20",
                "/f/private/x",
                "/f/ADMIN;x",
                "/f/adm%C4%B1n", // dotless i
                "/f/ADM%C4%B0N", // capital I with dot
                "/f/adm%25C4%25B1n",
                "/f/acce%C5%BFs%20%E2%84%AAeys", // long s, Kelvin sign
                "/f/acce%E1%BA%9E%20keys", // capital sharp s
                "/f/access+keys",
                "/f/CAFE%CC%81", // decomposed
                "/f/%C3%A0dmin", // diacritic
                "/f/%EF%BD%81dmin", // fullwidth letter
                "/f/Private%EF%BC%8Fx", // fullwidth solidus
                "/f/Private%E2%88%95x", // division slash
                "/f/admin%EF%BC%9Bx", // fullwidth semicolon
                "/f/x/%E2%80%A5/admin", // two dot leader
                "/f/x/..%20/admin",
                "/f/ad%E2%80%8Cmin", // zero width non-joiner
                "/f/%E2%80%8B/admin",
                "/f/admin%C2%A0", // no-break space
                "/f/%20admin",
                "/f/admin%2509",
                "/f/admin::$DATA",
                "/f/Private:$I30:$INDEX_ALLOCATION/x",
                "/f/x/%252e%252e/admin",
                "/f/a%2Fb%5Cc%2541%3Bd/e;f/g%3Fh"
            })
    void pathThatUpstreamCouldRouteElsewhereIsAmbiguous(String path) {
        assertThat(isAmbiguous(path)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/f/a/B.txt",
                "/f/a%2Fb",
                "/f/a;v=1/b",
                "/f/100%25",
                "/f/a+b%20c",
                "/f//Private/x",
                "/f/Private/a%2Fb",
                "/f/admin/",
                "/f/caf%C3%A9",
                "/f/%E6%97%A5%E6%9C%AC%EF%BC%8F%C4%B1",
                "/f/admin:cancel",
                "/f/Readme",
                "/f/README",
                "/items/1%2Fadmin"
            })
    void pathThatStaysInItsRouteIsNotAmbiguous(String path) {
        assertThat(isAmbiguous(path)).isFalse();
    }
}
