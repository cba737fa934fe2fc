package io.patchbay.migration;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.crypto.Ed25519;
import io.patchbay.support.crypto.RandomSecrets;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Creates a user with a Cryptosign key for each component that a Crossbar router hosted. */
final class CrossbarComponents {

    private CrossbarComponents() {}

    static void translate(
            List<ConfigReader> components, Map<String, CrossbarRealm> realms, ImportResult result) {
        int number = 0;
        for (ConfigReader component : components) {
            CrossbarRealm realm = realms.get(component.getString("realm", ""));
            String role = component.getString("role", "anonymous");
            if (realm == null || !realm.hasRole(role)) {
                result.report(
                        component,
                        "This component's realm or role does not exist, so it got no credentials. Define them and import again.");
                continue;
            }
            do {
                number++;
            } while (realm.hasUser("component-" + number));
            String authid = "component-" + number;
            byte[] privateKey = RandomSecrets.bytes(Ed25519.KEY_BYTES);
            String publicKey = HexFormat.of().formatHex(Ed25519.publicKey(privateKey));
            realm.addComponent(new Login("cryptosign", authid, role, "", Set.of(publicKey)));
            result.files.put(
                    "etc/" + authid + ".env",
                    "WAMP_REALM=%s\nWAMP_AUTHID=%s\nWAMP_PRIVATE_KEY=%s\n"
                            .formatted(realm.uri, authid, HexFormat.of().formatHex(privateKey)));
            result.report(
                    component,
                    "Patchbay does not host components. Run %s as a client on this machine with the credentials in etc/%s.env; see docs/guides/migrating-from-crossbar.md."
                            .formatted(component.getString("classname", "this one"), authid));
        }
    }
}
