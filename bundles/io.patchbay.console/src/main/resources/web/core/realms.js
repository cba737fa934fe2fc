// The list of realms, and the one that realm-scoped pages show.

import { MASTER_REALM, api, path } from './api.js';
import { Resource } from './resource.js';

const SELECTED_KEY = 'patchbay.realm';

/** Stands for all realms on the pages that can combine them. */
export const ALL_REALMS = '*';

export const realms = new Resource(() => api.get('/realms'));

/** Selects the requested realm, else the last one if it still exists, else the first tenant. */
export function selectRealm(requested) {
  const uris = realms.data?.map((realm) => realm.uri) ?? [];
  const last = localStorage.getItem(SELECTED_KEY);
  const selected = requested
    ?? uris.find((uri) => uri === last)
    ?? uris.find((uri) => uri !== MASTER_REALM)
    ?? MASTER_REALM;
  localStorage.setItem(SELECTED_KEY, selected);
  return selected;
}

export function realmPath(realm) {
  return path`/realms/${realm}`;
}
