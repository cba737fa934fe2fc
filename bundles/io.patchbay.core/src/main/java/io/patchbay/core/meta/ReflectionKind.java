package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCallException.invalidArgument;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/** The kinds of reflection definition, with the permissions needed to provide and to use each. */
enum ReflectionKind {
    PROCEDURE(Action.REGISTER, Action.CALL),
    TOPIC(Action.PUBLISH, Action.SUBSCRIBE),
    /** Errors are defined by callees and are visible to all sessions. */
    ERROR(Action.REGISTER, null);

    private final Action providerAction;
    private final @Nullable Action consumerAction;

    ReflectionKind(Action providerAction, @Nullable Action consumerAction) {
        this.providerAction = providerAction;
        this.consumerAction = consumerAction;
    }

    /** Returns the action that a session must be authorized for to add a definition. */
    Action providerAction() {
        return providerAction;
    }

    String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * @param type the {@code type} field of a definition
     */
    static ReflectionKind of(@Nullable Object type) {
        for (ReflectionKind kind : values()) {
            if (kind.wireName().equals(type)) {
                return kind;
            }
        }
        throw invalidArgument("type", type, "\"procedure\", \"topic\" or \"error\"");
    }

    boolean isVisibleTo(RouterSession session, Uri uri) {
        SessionPermissions permissions = session.permissions();
        return consumerAction == null
                || permissions.isAllowed(consumerAction, uri, MatchPolicy.EXACT)
                || permissions.isAllowed(providerAction, uri, MatchPolicy.EXACT);
    }
}
