// The grants and sources of a realm.

import { api, path } from '../core/api.js';
import { realmPath } from '../core/realms.js';
import { Resource } from '../core/resource.js';
import { html } from '../core/view.js';
import { badge, badges, button, emptyState, iconButton, mono, muted, withNote } from '../ui/elements.js';
import { confirmDialog, formDialog } from '../ui/overlays.js';
import { filteredTable } from '../ui/table.js';

export const AUTH_METHODS = [
  'anonymous', 'password', 'ticket', 'wampcra', 'wamp-scram', 'cryptosign', 'tls', 'jwt', 'oauth2', 'cookie', 'trust',
];
export const MATCH_POLICIES = ['exact', 'prefix', 'wildcard'];
export const PERMISSIONS = ['wamp.call', 'wamp.register', 'wamp.publish', 'wamp.subscribe'];

export const GRANT_COLUMNS = [
  { title: 'Role', cell: (grant) => html`<strong>${grant.roles.join(', ')}</strong>` },
  { title: 'Effect', cell: ({ effect }) => badge(effect, effect === 'deny' ? 'danger' : 'success') },
  { title: 'Resource', cell: ({ resource }) => (resource.uri ? withNote(mono(resource.uri), resource.match) : muted('All URIs')) },
  { title: 'Permissions', cell: (grant) => badges(grant.permissions) },
];

export function grantKey({ roles, effect, resource }) {
  return JSON.stringify([roles, effect, resource]);
}

function permissionFields(selected) {
  return [
    { name: 'permissions', label: 'Permissions', type: 'checks', options: PERMISSIONS, value: selected },
    { name: 'others', label: 'Other permissions', type: 'list', placeholder: 'wamp.disclose_caller' },
  ];
}

/** Opens the dialog for a new grant. */
export function addGrant(realm, { roles, uri, match, permissions } = {}) {
  formDialog({
    title: 'Add a grant',
    submitLabel: 'Add',
    fields: [
      { name: 'roles', label: 'Roles', type: 'list', value: roles, isRequired: true, isHalfWidth: true,
        help: 'Users, groups, "all" or "anonymous".' },
      { name: 'effect', label: 'Effect', type: 'select', options: ['allow', 'deny'], isHalfWidth: true,
        help: 'A denial overrides other grants.' },
      { name: 'uri', label: 'URI', value: uri, placeholder: 'com.example.', isRequired: true, isHalfWidth: true,
        help: 'The prefix * matches every URI.' },
      { name: 'match', label: 'Match', type: 'select', options: MATCH_POLICIES, value: match ?? 'prefix', isHalfWidth: true },
      ...permissionFields(permissions),
    ],
    action: async ({ others, ...grant }) => {
      grant.permissions = [...grant.permissions, ...others];
      if (grant.permissions.length === 0) {
        throw new Error('Select at least one permission.');
      }
      const outcome = await api.post(`${realmPath(realm)}/grants`, grant);
      return outcome ? `Added the grant, but ${outcome.message}.` : 'Added the grant.';
    },
  });
}

function describe({ roles, resource }) {
  return `${roles.join(', ')} on ${resource.uri || 'all URIs'}`;
}

function editGrant(realm, grant) {
  const target = `${realmPath(realm)}/grants`;
  formDialog({
    title: `Edit the grant to ${describe(grant)}`,
    fields: permissionFields(grant.permissions),
    action: async ({ permissions, others }) => {
      const wanted = [...permissions, ...others];
      const added = wanted.filter((permission) => !grant.permissions.includes(permission));
      const removed = grant.permissions.filter((permission) => !wanted.includes(permission));
      if (added.length) {
        await api.post(target, { ...grant, permissions: added });
      }
      if (removed.length) {
        await api.put(target, { ...grant, permissions: removed });
      }
      return 'Updated the grant.';
    },
  });
}

function revokeGrant(realm, grant) {
  confirmDialog('Revoke grant', `Revoking the grant to ${describe(grant)} affects open sessions at once.`, async () => {
    const outcome = await api.put(`${realmPath(realm)}/grants`, grant);
    return outcome ? `Revoked a part of the grant; ${outcome.message}.` : 'Revoked the grant.';
  });
}

export const grantsPage = {
  id: 'grants',
  title: 'Grants',
  icon: 'key',
  description: 'An action is allowed if a grant allows it and none denies it.',
  isPerRealm: true,
  open({ realm }) {
    const grants = new Resource(() => api.get(`${realmPath(realm)}/grants`));
    return {
      resources: [grants],
      actions: () => button('Add grant', 'plus-lg', () => addGrant(realm)),
      view: filteredTable(grants, {
        noun: 'grant',
        key: grantKey,
        text: (grant) => `${describe(grant)} ${grant.effect} ${grant.permissions.join(' ')}`,
        columns: GRANT_COLUMNS,
        actions: (grant) => html`
          ${iconButton(`Revoke the grant to ${describe(grant)}`, 'trash', () => revokeGrant(realm, grant))}
          ${iconButton(`Edit the grant to ${describe(grant)}`, 'pencil', () => editGrant(realm, grant))}`,
        empty: emptyState('key', 'No grants', 'Clients can do nothing in this realm until a grant allows it.'),
      }),
    };
  },
};

function addSource(realm) {
  formDialog({
    title: 'Add a source',
    submitLabel: 'Add',
    fields: [
      { name: 'usernames', label: 'Users', type: 'list', value: ['all'], isRequired: true,
        help: 'Comma-separated usernames, "all" or "anonymous".' },
      { name: 'authmethod', label: 'Method', type: 'select', options: AUTH_METHODS, value: 'password', isHalfWidth: true },
      { name: 'cidr', label: 'Network', placeholder: '10.0.0.0/8', isRequired: true, isHalfWidth: true },
    ],
    action: async ({ usernames, ...source }) => {
      await api.post(`${realmPath(realm)}/sources`, { ...source, usernames: usernames.length > 1 ? usernames : usernames[0] });
      return 'Added the source.';
    },
  });
}

/** Merges the sources of one user and network, because the API deletes them together. */
function mergeSources(sources) {
  const merged = new Map();
  for (const { usernames, cidr, authmethod, listener, role } of sources) {
    const user = [usernames].flat()[0];
    const key = `${user} from ${cidr}`;
    const method = [authmethod, listener && `on ${listener}`, role && `as ${role}`].filter(Boolean).join(' ');
    merged.set(key, { key, user, cidr, methods: [...merged.get(key)?.methods ?? [], method] });
  }
  return [...merged.values()];
}

function deleteSource(realm, { key, user, cidr }) {
  confirmDialog('Delete source', `This deletes the source for ${key}, with all its methods. Logins that no other source allows will fail.`, async () => {
    await api.delete(path`/realms/${realm}/users/${user}/sources`, { cidr });
    return 'Deleted the source.';
  });
}

export const sourcesPage = {
  id: 'sources',
  title: 'Sources',
  icon: 'geo-alt',
  description: 'The networks and methods with which users may log in.',
  isPerRealm: true,
  open({ realm }) {
    const sources = new Resource(async () => mergeSources(await api.get(`${realmPath(realm)}/sources`)));
    return {
      resources: [sources],
      actions: () => button('Add source', 'plus-lg', () => addSource(realm)),
      view: filteredTable(sources, {
        noun: 'source',
        key: (source) => source.key,
        text: (source) => `${source.key} ${source.methods.join(' ')}`,
        columns: [
          { title: 'User', cell: (source) => html`<strong>${source.user}</strong>` },
          { title: 'Network', cell: (source) => mono(source.cidr) },
          { title: 'Methods', cell: (source) => badges(source.methods) },
        ],
        actions: (source) => iconButton(`Delete the source for ${source.key}`, 'trash', () => deleteSource(realm, source)),
        empty: emptyState('geo-alt', 'No sources', 'No client can log in to this realm until a source allows it.'),
      }),
    };
  },
};
