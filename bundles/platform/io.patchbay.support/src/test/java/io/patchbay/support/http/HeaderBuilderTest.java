package io.patchbay.support.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

class HeaderBuilderTest {
    private final HeaderBuilder headers = new HeaderBuilder();

    @ParameterizedTest
    @ValueSource(
            strings = {"", "a b", "a:b", "a\r\nb", "Host", "Transfer_Encoding", "Proxy", "proxy-x"})
    void rejectsInvalidNameAndConnectionHeader(String name) {
        assertThatIllegalArgumentException().isThrownBy(() -> headers.add(name, "x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\r\nx-admin: 1", "a\nb", "a\0"})
    void rejectsControlCharacters(String value) {
        assertThatIllegalArgumentException().isThrownBy(() -> headers.add("x", value));
        assertThatIllegalArgumentException().isThrownBy(() -> headers.set("x", value));
    }

    @Test
    void replacesAliasesOfHeaderThatRouterSets() {
        headers.add("X_User", "a").add("x.user", "b").add("api_key", "1").add("API_KEY", "2");

        assertThat(headers.set("X-User", "guest").build())
                .isEqualTo(Map.of("x-user", List.of("guest"), "api_key", List.of("1", "2")));
    }

    /** The low bytes of these characters are CR and LF. */
    @Test
    void sendsTextBeyondLatin1AsUtf8() {
        assertThat(headers.add("x", "\u010d\u010a").get("x"))
                .containsExactly("\u00c4\u008d\u00c4\u008a");
    }
}
