package io.patchbay.relay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

class PrivateKeyRedactorTest {
    private static final Map<String, Object> SPEC =
            Map.of(
                    "realms",
                    List.of(
                            Map.of(
                                    "uri",
                                    "com.acme",
                                    "cryptosign",
                                    Map.of("pubkey", "aa", "privkey", "bb"))));

    @Test
    void redactsAndRestoresPrivateKey() {
        Map<String, Object> redacted = PrivateKeyRedactor.redact(SPEC);
        assertThat(redacted.toString()).contains("privkey=***").doesNotContain("bb");

        var submitted = new HashMap<>(redacted);
        PrivateKeyRedactor.restore(submitted, SPEC);

        assertThat(submitted).isEqualTo(SPEC);
    }
}
