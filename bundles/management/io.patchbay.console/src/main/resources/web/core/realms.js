// The list of realms, and the one that realm-scoped pages show.

import { MASTER_REALM, api, path } from './api.js';
import { Resource } from './resource.js';

const SELECTED_KEY = 'patchbay.realm';

/** Stands for all realms on the pages that can combine them. */
export const ALL_REALMS = '*';

export const realms = new Resource(() => api.get('/realms'));

/** Remembers the realm that the user has chosen, and returns it. */
export function selectRealm(realm) {
  localStorage.setItem(SELECTED_KEY, realm);
  return realm;
}

/**
 * Returns the last chosen realm if it still exists, else the first tenant.
 *
 * @param prefersTenant whether to pass over the master realm, which has no application traffic
 */
export function defaultRealm(prefersTenant = false) {
  const uris = realms.data?.map((realm) => realm.uri) ?? [];
  const tenants = uris.filter((uri) => uri !== MASTER_REALM);
  const last = localStorage.getItem(SELECTED_KEY);
  return (prefersTenant ? tenants : uris).find((uri) => uri === last) ?? tenants[0] ?? MASTER_REALM;
}

export function realmPath(realm) {
  return path`/realms/${realm}`;
}
