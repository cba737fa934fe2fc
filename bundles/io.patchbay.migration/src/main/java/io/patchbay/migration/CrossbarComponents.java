package io.patchbay.migration;

import io.patchbay.api.config.ConfigReader;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.EdECPrivateKey;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Creates a user with a Cryptosign key for each component that a Crossbar router hosted. */
final class CrossbarComponents {
    private static final int KEY_BYTES = 32;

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
            KeyPair keys = generateKeys();
            byte[] encoded = keys.getPublic().getEncoded(); // X.509, which ends with the raw key
            String publicKey =
                    HexFormat.of().formatHex(encoded, encoded.length - KEY_BYTES, encoded.length);
            realm.addComponent(new Login("cryptosign", authid, role, "", Set.of(publicKey)));
            result.files.put(
                    "etc/" + authid + ".env",
                    "WAMP_REALM=%s\nWAMP_AUTHID=%s\nWAMP_PRIVATE_KEY=%s\n"
                            .formatted(
                                    realm.uri,
                                    authid,
                                    HexFormat.of()
                                            .formatHex(
                                                    ((EdECPrivateKey) keys.getPrivate())
                                                            .getBytes()
                                                            .orElseThrow())));
            result.report(
                    component,
                    "Patchbay does not host components. Run %s as a client on this machine with the credentials in etc/%s.env; see docs/guides/migrating-from-crossbar.md."
                            .formatted(component.getString("classname", "this one"), authid));
        }
    }

    private static KeyPair generateKeys() {
        try {
            return KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This Java runtime does not support Ed25519", e);
        }
    }
}
