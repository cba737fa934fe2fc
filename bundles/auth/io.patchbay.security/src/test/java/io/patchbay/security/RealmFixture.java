package io.patchbay.security;

import io.patchbay.api.session.Identity;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.authentication.RealmPasswordHasher;
import io.patchbay.security.definition.BlockingPasswordHasher;
import io.patchbay.security.file.RealmFileWatcher;
import io.patchbay.security.password.PasswordOptions;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.support.reload.FilePlan;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Uri;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** A test fixture that loads realms from a temporary realm file. */
public final class RealmFixture {
    private final MemoryStore store;
    private final SecurityRepository repository;
    private final StoredRealmDirectory directory;
    private final Path file;
    private final RealmFileWatcher watcher;
    private int writes;

    public RealmFixture(String json) {
        this(json, new MemoryStore());
    }

    public RealmFixture(String json, MemoryStore store) {
        this(
                json,
                store,
                new LoginFixture(LoginService.ThrottleSettings.DEFAULT),
                RealmFixture::fakeHash);
    }

    public RealmFixture(String json, LoginFixture loginFixture) {
        this(
                json,
                new MemoryStore(),
                loginFixture,
                new RealmPasswordHasher(loginFixture.hashExecutor()));
    }

    public RealmFixture(String json, MemoryStore store, BlockingPasswordHasher hasher) {
        this(json, store, new LoginFixture(LoginService.ThrottleSettings.DEFAULT), hasher);
    }

    private RealmFixture(
            String json,
            MemoryStore store,
            LoginFixture loginFixture,
            BlockingPasswordHasher hasher) {
        this.store = store;
        this.repository = new SecurityRepository(store);
        this.directory =
                new StoredRealmDirectory(
                        repository, loginFixture.loginService(), loginFixture.authorizer());
        try {
            Path tempDir = Files.createTempDirectory("patchbay");
            tempDir.toFile().deleteOnExit();
            file = tempDir.resolve("realms.json");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        file.toFile().deleteOnExit();
        watcher = new RealmFileWatcher(file, false, repository, hasher);
        editRealms(json);
    }

    /** Overwrites the realm file, reloads it and confirms its plan. */
    public void loadRealms(String json) {
        editRealms(json).ifPresent(plan -> watcher.ownership().apply(plan.id()));
    }

    /** Overwrites the realm file, reloads it and returns the plan that waits for confirmation. */
    public Optional<FilePlan> editRealms(String json) {
        try {
            // vary the size to force a reload
            Files.writeString(file, json + " ".repeat(writes++));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        watcher.reloadIfChanged();
        return watcher.ownership().plan();
    }

    /** Stores a password in clear text for assertions. */
    private static Map<String, Object> fakeHash(
            String username, String password, Uri realm, PasswordOptions options) {
        return Map.of("kept", password, "salt", realm + username, "options", options.toString());
    }

    public MemoryStore store() {
        return store;
    }

    public SecurityRepository repository() {
        return repository;
    }

    public StoredRealmDirectory directory() {
        return directory;
    }

    public StoredRealmSecurity security(String realm) {
        return directory.find(Uri.of(realm)).orElseThrow();
    }

    /**
     * Returns the identity of a password login; without an authentication record for an unknown
     * user.
     */
    public Identity authenticated(Uri realm, String username) {
        return Identity.ofUser(username, "password")
                .withAuthentication(
                        security(realm.toString())
                                .account(username)
                                .map(account -> account.authentication(realm, "password"))
                                .orElse(null));
    }
}
