package io.patchbay.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.Authentication;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.util.List;

class IdentityCodecTest {
    @Test
    void preservesEveryField() {
        var plain =
                new Identity(
                        "ann",
                        "staff",
                        "ticket",
                        Identity.REALM_USER,
                        Dict.of("k", "v"),
                        List.of("staff"));
        for (Identity identity :
                List.of(
                        plain,
                        plain.withAuthentication(
                                new Authentication(Uri.of("sso"), "a", "c", null, 7)),
                        plain.withAuthentication(
                                new Authentication(Uri.of("sso"), "a", "c", List.of(), 7)))) {
            assertThat(IdentityCodec.decode(Dict.of(IdentityCodec.encode(identity))))
                    .isEqualTo(identity);
        }
    }
}
