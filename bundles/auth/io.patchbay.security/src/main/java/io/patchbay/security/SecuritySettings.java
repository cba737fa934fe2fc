package io.patchbay.security;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsCheck;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.security.authentication.LoginService;
import io.patchbay.security.authentication.RealmAutoCreateLimiter;
import io.patchbay.security.dynamic.AuthProcedureClient;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.security.file.RealmFileWatcher;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.support.reload.FileReloader;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The settings of the security component. */
@SettingsFile(pid = SecurityComponent.PID)
@Description("Realms, authentication and authorization. See docs/guides/realms.md.")
record SecuritySettings(
        @Setting(key = "realms.file", byDefault = SecuritySettings.DEFAULT_REALMS_FILE)
                @Description("File that declares realms. It is reloaded when it changes.")
                Path realmsFile,
        RealmAutoCreateLimiter.Limits realmAutoCreate,
        @Setting(key = "admin.password.file")
                @Description(
                        "File that contains only the password of the first administrator."
                                + " `PATCHBAY_ADMIN_PASSWORD` takes precedence. If neither is set, a"
                                + " password is generated and written to `data/admin-password`.")
                Optional<Path> adminPasswordFile,
        PasswordHashExecutor.Limits passwordHashing,
        LoginService.ThrottleSettings loginThrottle,
        AuthProcedureClient.Limits dynamicAuth,
        DynamicAuthorizer.CacheSettings authorizerCache)
        implements SettingsCheck {

    static final String DEFAULT_REALMS_FILE = "etc/realms.json";

    /** Only the default realm file may be absent. */
    boolean isRealmsFileRequired(Path base) {
        return !realmsFile.normalize().equals(base.resolve(DEFAULT_REALMS_FILE).normalize());
    }

    @Override
    public List<String> check(Path base) {
        if (isRealmsFileRequired(base)) {
            FileReloader.requireExists(realmsFile, "realms.file");
        }
        return FileReloader.isAbsent(realmsFile)
                ? List.of()
                : RealmFileWatcher.validate(realmsFile);
    }
}
