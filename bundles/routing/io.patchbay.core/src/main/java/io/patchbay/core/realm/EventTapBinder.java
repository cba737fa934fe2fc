package io.patchbay.core.realm;

import io.patchbay.api.session.Identity;
import io.patchbay.core.broker.PublishTap;
import io.patchbay.spi.session.EventTaps;
import io.patchbay.spi.session.EventTaps.TapHandler;
import io.patchbay.support.health.Cause;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/** Attaches event taps to realms as either are created. Thread-safe; publishing takes no lock. */
public final class EventTapBinder implements EventTaps {
    private static final Logger LOG = LoggerFactory.getLogger(EventTapBinder.class);

    private final Map<Uri, Realm> realms = new HashMap<>();
    private final List<RegisteredTap> taps = new ArrayList<>();
    private final LongAdder rejected = new LongAdder();
    private final CompletableFuture<Void> attached = new CompletableFuture<>();

    EventTapBinder() {}

    @Override
    public synchronized Tap openTap(
            Identity owner, Uri realm, MatchPolicy match, Uri topic, TapHandler sink) {
        var tap = new RegisteredTap(owner, realm, match, topic, sink);
        taps.add(tap);
        tap.attach();
        return tap;
    }

    @Override
    public void markAttached(Identity owner) {
        closeSuspendedTaps(owner::equals);
        attached.complete(null);
    }

    /** Closes all suspended taps and stops waiting for new ones, because no bridge is installed. */
    public void markBridgeAbsent() {
        closeSuspendedTaps(owner -> true);
        attached.complete(null);
    }

    /** Returns a stage that completes once no published event can miss a tap. */
    public CompletionStage<Void> whenAttached() {
        return attached;
    }

    private synchronized void closeSuspendedTaps(Predicate<Identity> owners) {
        List.copyOf(taps).stream()
                .filter(tap -> tap.sink == null && owners.test(tap.owner))
                .forEach(RegisteredTap::remove);
    }

    /** Returns the number of events that suspended taps have rejected. */
    public long rejectedEvents() {
        return rejected.sum();
    }

    /** Must be called before sessions can join the realm. */
    synchronized void addRealm(Realm realm) {
        realms.put(realm.uri(), realm);
        reattach(realm.uri());
    }

    synchronized void removeRealm(Realm realm) {
        realms.remove(realm.uri());
        reattach(realm.uri());
    }

    private void reattach(Uri realm) {
        taps.stream().filter(tap -> tap.realmUri.equals(realm)).forEach(RegisteredTap::attach);
    }

    private final class RegisteredTap implements Tap, TapHandler {
        private final Identity owner;
        private final Uri realmUri;
        private final MatchPolicy match;
        private final Uri topic;
        private final AtomicBoolean hasWarned = new AtomicBoolean();

        /** Null once the tap is suspended. */
        private volatile @Nullable TapHandler sink;

        private volatile @Nullable String error;
        private @Nullable PublishTap publishTap;

        RegisteredTap(Identity owner, Uri realmUri, MatchPolicy match, Uri topic, TapHandler sink) {
            this.owner = owner;
            this.realmUri = realmUri;
            this.match = match;
            this.topic = topic;
            this.sink = sink;
        }

        void attach() {
            Realm realm = realms.get(realmUri);
            publishTap = null;
            if (realm == null) {
                error = Cause.missingRealm(realmUri);
            } else if (!isValidIn(realm)) {
                error = "cannot subscribe to '" + topic + "': invalid URI";
            } else {
                publishTap = realm.broker().taps().add(owner, match, topic, this);
                error =
                        publishTap == null
                                ? "cannot subscribe to '" + topic + "': too many wildcard patterns"
                                : null;
            }
        }

        private boolean isValidIn(Realm realm) {
            return match == MatchPolicy.EXACT
                    ? topic.isValid(realm.policy().uriRule())
                    : topic.isValidPattern(realm.policy().uriRule());
        }

        void remove() {
            Realm realm = realms.get(realmUri);
            if (taps.remove(this) && realm != null && publishTap != null) {
                realm.broker().taps().remove(publishTap);
            }
        }

        @Override
        public CompletionStage<Void> onPublish(long publication, Dict details, Payload payload) {
            TapHandler current = sink;
            if (current != null) {
                return current.onPublish(publication, details, payload);
            }
            rejected.increment();
            if (hasWarned.compareAndSet(false, true)) {
                LOG.warn(
                        "Rejecting events for '{}' in realm {} while sink '{}' is stopped",
                        topic,
                        realmUri,
                        owner.authid());
            }
            return CompletableFuture.failedFuture(new IllegalStateException("tap is suspended"));
        }

        @Override
        public void admit(Dict details, Payload payload) {
            TapHandler current = sink;
            if (current != null) {
                current.admit(details, payload);
            }
        }

        /**
         * A suspended tap cannot count a private event, and therefore rejects it like any other.
         */
        @Override
        public boolean includesPrivateEvents() {
            TapHandler current = sink;
            return current == null || current.includesPrivateEvents();
        }

        @Override
        public void onWithheld() {
            TapHandler current = sink;
            if (current != null) {
                current.onWithheld();
            }
        }

        @Override
        public String name() {
            TapHandler current = sink;
            return current == null ? "the stopped " + owner.authid() : current.name();
        }

        @Override
        public Optional<String> error() {
            return Optional.ofNullable(error);
        }

        @Override
        public void suspend() {
            sink = null;
        }

        @Override
        public void close() {
            synchronized (EventTapBinder.this) {
                if (sink != null) {
                    remove();
                }
            }
        }
    }
}
