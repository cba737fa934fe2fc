package io.patchbay.security;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.spi.realm.AuthorizerPlugins;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.spi.session.SessionTerminator;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.util.Collection;

/**
 * Binds the router services that the security component needs to call procedures and kill sessions.
 * This is a separate component to avoid a reference cycle with the router.
 */
@Component(
        immediate = true,
        service = {})
public final class RouterServiceInjector implements RealmDirectory.Listener {
    private final SecurityComponent security;
    private final AuthProcedureClient procedureClient;
    private final SessionRevoker revoker;
    private final ListenerRegistration registration;

    @Activate
    public RouterServiceInjector(
            @Reference SecurityComponent security,
            @Reference LocalSessions localSessions,
            @Reference SessionTerminator terminator,
            @Reference AuthorizerPlugins plugins) {
        this.security = security;
        this.procedureClient = security.procedureClient();
        this.revoker = security.revoker();
        this.registration = security.watch(this);
        procedureClient.connect(localSessions);
        revoker.setTerminator(terminator);
        security.setPlugins(plugins);
    }

    @Override
    public void onSnapshot(Collection<RealmSecurity> realms) {}

    @Override
    public void changed(RealmSecurity realm) {}

    @Override
    public void removed(RealmSecurity realm) {
        procedureClient.closeSession(realm.uri());
    }

    @Deactivate
    void deactivate() {
        registration.close();
        procedureClient.disconnect();
        revoker.setTerminator(null);
        security.setPlugins(null);
    }
}
