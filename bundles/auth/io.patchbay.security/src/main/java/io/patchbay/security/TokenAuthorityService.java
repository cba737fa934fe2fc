package io.patchbay.security;

import io.patchbay.security.token.StoredTokenAuthority;
import io.patchbay.spi.token.TokenAuthority;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.time.InstantSource;

/** Publishes the {@link TokenAuthority} for as long as the realms are available. */
@Component(service = TokenAuthority.class)
public final class TokenAuthorityService extends StoredTokenAuthority {
    @Activate
    public TokenAuthorityService(@Reference SecurityComponent security) {
        super(security.directory(), security.executor(), InstantSource.system());
    }
}
