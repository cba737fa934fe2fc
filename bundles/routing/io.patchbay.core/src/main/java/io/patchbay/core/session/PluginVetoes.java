package io.patchbay.core.session;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.access.Decision;
import io.patchbay.api.intercept.MessageKind;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Session;
import io.patchbay.spi.realm.AuthorizerPlugins;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/** Asks the {@link Authorizer} plug-ins, for messages and for explanations alike. Thread-safe. */
public record PluginVetoes(SessionContext context) implements AuthorizerPlugins {
    private static final Logger LOG = LoggerFactory.getLogger(PluginVetoes.class);

    @Override
    public @Nullable Veto findVeto(Session session, Action action, Uri uri, MatchPolicy match) {
        return find(context.authorizers(), session, action, uri, match);
    }

    @Override
    public List<String> interceptorsOf(Uri realm, Action action, Uri uri) {
        if (action != Action.CALL && action != Action.PUBLISH) {
            return List.of();
        }
        MessageKind kind = action == Action.CALL ? MessageKind.CALL : MessageKind.PUBLICATION;
        return context.interceptors().chainOf(kind, realm, uri).stream()
                .map(String::valueOf)
                .toList();
    }

    static @Nullable Veto find(
            List<Authorizer> authorizers,
            Session session,
            Action action,
            Uri uri,
            MatchPolicy match) {
        for (Authorizer authorizer : authorizers) {
            try {
                Decision decision = authorizer.authorize(session, action, uri, match);
                if (decision != Decision.ALLOW) {
                    String reason = authorizer.explain(session, action, uri, match);
                    return veto(authorizer, decision, reason);
                }
            } catch (RuntimeException e) {
                PluginGuard.logFailure(
                        LOG, "Authorizer failed; denying the request", authorizer, e);
                return veto(authorizer, Decision.FAILED, "it threw an exception; see the log");
            }
        }
        return null;
    }

    private static Veto veto(Authorizer authorizer, Decision decision, String reason) {
        String verdict =
                "the authorizer of %s %s the request"
                        .formatted(
                                PluginGuard.describe(authorizer),
                                decision == Decision.DENY ? "denies" : "could not check");
        return new Veto(
                decision == Decision.FAILED, reason.isEmpty() ? verdict : verdict + ": " + reason);
    }
}
