import { MASTER_REALM, api, withMasterAlias } from '../core/api.js';
import { integer } from '../core/format.js';
import { metricFor } from '../core/monitor.js';
import { realmPath, realms, selectRealm } from '../core/realms.js';
import { link } from '../core/router.js';
import { html, nothing } from '../core/view.js';
import { badge, badges, button, emptyState, iconButton, status, withNote } from '../ui/elements.js';
import { changedValues } from '../ui/form.js';
import { confirmDialog, formDialog, jsonDialog } from '../ui/overlays.js';
import { filteredTable } from '../ui/table.js';
import { AUTH_METHODS } from './grants.js';

function settingFields(realm) {
  return [
    { name: 'description', label: 'Description', value: realm.description ?? '' },
    { name: 'authmethods', label: 'Authentication methods', type: 'checks', options: AUTH_METHODS,
      value: realm.authmethods ?? [],
      help: realm.authmethods ? null : 'A selection replaces all the inherited or default methods.' },
  ];
}

function create() {
  formDialog({
    title: 'Create a realm',
    submitLabel: 'Create',
    fields: [
      { name: 'uri', label: 'URI', placeholder: 'com.example.shop', isRequired: true },
      ...settingFields({ authmethods: ['password'] }),
      { name: 'networks', label: 'Allow logins from', type: 'list', value: ['127.0.0.0/8', '::1/128'],
        help: 'Comma-separated networks. Each becomes a source for the selected methods.' },
    ],
    action: async ({ networks, ...realm }) => {
      const sources = realm.authmethods.flatMap((authmethod) => networks.map((cidr) =>
        ({ usernames: authmethod === 'anonymous' ? 'anonymous' : 'all', authmethod, cidr })));
      await api.post('/realms', { ...realm, sources });
      selectRealm(realm.uri);
      return `Added realm ${realm.uri}. Add users and grants next.`;
    },
  });
}

/** The console logs in with a password and continues with a ticket. */
function locksConsoleOut({ allow_connections: allowsConnections, authmethods }) {
  const lacksMethod = authmethods && !['password', 'ticket'].every((method) => authmethods.includes(method));
  return allowsConnections === false || lacksMethod;
}

async function save(uri, changes) {
  if (uri === MASTER_REALM && locksConsoleOut(changes)) {
    throw new Error('This would lock every administrator out of the console: the master realm must allow connections '
      + 'and the methods password and ticket. To do it anyway, use "patchbay realm update master".');
  }
  await api.put(realmPath(uri), changes);
  return `Updated realm ${uri}.`;
}

function edit(realm) {
  const fields = [
    ...settingFields(realm),
    { name: 'allow_connections', label: 'Allow connections', type: 'switch', value: realm.allow_connections ?? true },
    { name: 'security_enabled', label: 'Enforce security', type: 'switch', value: realm.security_status === 'enabled',
      help: 'Without security, clients may do anything. If the realm has no sources, it opens to every address.' },
  ];
  // Unchanged settings are not sent, so that they remain inherited from the prototype.
  formDialog({ title: `Edit ${realm.uri}`, fields, action: (values) => save(realm.uri, changedValues(fields, values)) });
}

function editJson(realm) {
  jsonDialog({ title: `Edit ${realm.uri}`, value: realm, action: (edited) => save(realm.uri, edited) });
}

/** Returns the APIs and mappings of a realm, as far as their features are installed and the user may list them. */
async function dependents(uri) {
  const [apis, mappings] = await Promise.all(['/api_specs', '/bridges'].map((target) => api.get(target).catch(() => [])));
  return [
    ...apis.filter((spec) => spec.realm_uri === uri).map(({ id }) => `API ${id}`),
    ...mappings.filter(({ match, action }) => (match ?? action).realm === uri).map((mapping) => `mapping ${mapping.name}`),
  ];
}

async function remove({ uri }) {
  const stopping = await dependents(uri);
  const consequence = stopping.length ? ` These will stop working: ${stopping.join(', ')}.` : '';
  confirmDialog('Delete realm', `This deletes ${uri} with its groups, grants and sources, and ends its sessions.${consequence}`,
    async ({ force }) => {
      await api.delete(realmPath(uri), { force });
      return `Deleted realm ${uri}.`;
    },
    [{ name: 'force', label: 'Also delete its users', type: 'switch' }]);
}

function name(realm) {
  const kinds = [realm.is_prototype && 'prototype', realm.is_sso_realm && 'SSO'];
  return html`
    <a class="fw-semibold" href=${link('users', { realm: realm.uri })}>${withMasterAlias(realm.uri)}</a>
    ${kinds.filter(Boolean).map((kind) => badge(kind, 'primary'))}`;
}

const REALMS = {
  noun: 'realm',
  key: (realm) => realm.uri,
  text: (realm) => `${withMasterAlias(realm.uri)} ${realm.description ?? ''}`,
  columns: [
    { title: 'Realm', cell: (realm) => withNote(name(realm), realm.description) },
    { title: 'Security', cell: ({ security_status: state }) => status(state, state === 'enabled' ? 'success' : 'warning') },
    { title: 'Authentication methods', cell: (realm) => badges(realm.authmethods, 'Inherited or default') },
    { title: 'Local sessions', isNumeric: true,
      cell: (realm) => integer(metricFor('patchbay_realm_sessions', 'realm', realm.uri)) },
  ],
  actions: (realm) => html`
    ${realm.uri === MASTER_REALM ? nothing : iconButton(`Delete ${realm.uri}`, 'trash', () => remove(realm))}
    ${iconButton(`Edit ${withMasterAlias(realm.uri)} as JSON`, 'code-slash', () => editJson(realm))}
    ${iconButton(`Edit ${withMasterAlias(realm.uri)}`, 'pencil', () => edit(realm))}`,
  empty: emptyState('boxes', 'No realms'),
};

export const realmsPage = {
  id: 'realms',
  title: 'Realms',
  icon: 'boxes',
  description: 'Isolated routing domains, each with its own users and grants.',
  open: () => ({
    resources: [realms],
    actions: () => button('Create realm', 'plus-lg', create),
    view: filteredTable(realms, REALMS),
  }),
};
