package io.patchbay.migration;

import java.util.Set;

/**
 * The credential of a static principal for one method. Equal instances on different transports are
 * the same login.
 *
 * @param password empty unless the method uses one
 * @param keys the authorized Cryptosign keys
 */
record Login(String method, String authid, String role, String password, Set<String> keys) {
    /** Returns whether one user cannot have both logins although their names match. */
    boolean conflictsWith(Login other) {
        boolean hasOtherPassword =
                !password.isEmpty()
                        && !other.password.isEmpty()
                        && !password.equals(other.password);
        return !equals(other)
                && CrossbarRealm.lowerCase(authid).equals(CrossbarRealm.lowerCase(other.authid))
                && (!authid.equals(other.authid)
                        || !role.equals(other.role)
                        || method.equals(other.method)
                        || hasOtherPassword);
    }
}
