// The users and groups of a realm.

import { api, path } from '../core/api.js';
import { realmPath } from '../core/realms.js';
import { PagedList, Resource } from '../core/resource.js';
import { link } from '../core/router.js';
import { html } from '../core/view.js';
import { badges, button, card, emptyState, iconButton, iconLink, status, withNote } from '../ui/elements.js';
import { changedValues } from '../ui/form.js';
import { confirmDialog, formDialog } from '../ui/overlays.js';
import { filteredTable, pagedTable, searchBox } from '../ui/table.js';

const MAX_GROUP_CHECKBOXES = 12;

function groupsField(label, names, value = []) {
  return names.length > 0 && names.length <= MAX_GROUP_CHECKBOXES
    ? { name: 'groups', label, type: 'checks', options: names, value }
    : { name: 'groups', label, type: 'list', value, help: 'Comma-separated group names.' };
}

function metaField(value = {}) {
  return { name: 'meta', label: 'Metadata', type: 'json', value, isRequired: true };
}

/** Omits the built-in group "anonymous", which can be neither edited nor joined. */
async function fetchGroups(realm) {
  const groups = await api.get(`${realmPath(realm)}/groups`);
  return groups.filter(({ name }) => name !== 'anonymous');
}

/** Returns no names if the groups cannot be listed; the user can then type them. */
async function groupNames(realm) {
  const groups = await fetchGroups(realm).catch(() => []);
  return groups.map(({ name }) => name);
}

function confirmDeletion(noun, name, target, consequence) {
  confirmDialog(`Delete ${noun}`, `This deletes ${name} and its grants. ${consequence}`, async () => {
    await api.delete(target());
    return `Deleted ${noun} ${name}.`;
  });
}

async function addUser(realm) {
  const groups = await groupNames(realm);
  formDialog({
    title: 'Add a user',
    submitLabel: 'Add',
    fields: [
      { name: 'username', label: 'Username', isRequired: true, isHalfWidth: true, help: 'At least 3 characters.' },
      { name: 'password', label: 'Password', type: 'password', autocomplete: 'new-password', isHalfWidth: true },
      groupsField('Groups', groups),
      { name: 'authorized_keys', label: 'Cryptosign keys', type: 'list', help: 'Comma-separated Ed25519 public keys.' },
    ],
    action: async (user) => {
      await api.post(`${realmPath(realm)}/users`, { ...user, password: user.password || undefined });
      return `Added user ${user.username}.`;
    },
  });
}

async function editUser(realm, user) {
  const groups = await groupNames(realm);
  const fields = [
    groupsField('Groups', groups, user.groups),
    { name: 'password', label: 'New password', type: 'password', autocomplete: 'new-password', value: '',
      help: 'Leave empty to keep the password. Changing it ends the sessions of the user.' },
    metaField(user.meta),
    { name: 'enabled', label: 'Enabled', type: 'switch', value: user.enabled ?? true },
  ];
  formDialog({
    title: `Edit ${user.username}`,
    fields,
    action: async (values) => {
      await api.put(path`/realms/${realm}/users/${user.username}`, changedValues(fields, values));
      return `Updated user ${user.username}.`;
    },
  });
}

function credentials(user) {
  return [user.has_password && 'password', user.has_authorized_keys && 'keys', user.sso_realm_uri && 'SSO'].filter(Boolean);
}

export const usersPage = {
  id: 'users',
  title: 'Users',
  icon: 'person',
  description: 'The accounts with which clients log in to a realm.',
  isPerRealm: true,
  open({ realm }) {
    const users = new PagedList((query) => api.get(`${realmPath(realm)}/users`, query), 'username');
    const remove = ({ username }) =>
      confirmDeletion('user', username, () => path`/realms/${realm}/users/${username}`, 'Its sessions will end.');
    const spec = {
      key: (user) => user.username,
      columns: [
        { title: 'Username', cell: (user) => withNote(html`<strong>${user.username}</strong>`, user.aliases?.join(', ')) },
        { title: 'Status', cell: (user) => (user.enabled === false ? status('disabled', 'secondary') : status('enabled', 'success')) },
        { title: 'Groups', cell: (user) => badges(user.groups) },
        { title: 'Credentials', cell: (user) => badges(credentials(user), 'None') },
      ],
      actions: (user) => html`
        ${iconLink(`Check the permissions of ${user.username}`, 'shield-check', link('permissions', { realm, authid: user.username }))}
        ${iconButton(`Delete ${user.username}`, 'trash', () => remove(user))}
        ${iconButton(`Edit ${user.username}`, 'pencil', () => editUser(realm, user))}`,
      empty: emptyState('person', 'No users', 'Add a user so that a client can log in to this realm.'),
    };
    return {
      resources: [users],
      actions: () => button('Add user', 'plus-lg', () => addUser(realm)),
      view: () => card('All users', pagedTable(users, spec), searchBox('Search users', '', (text) => users.setSearch(text))),
    };
  },
};

async function addGroup(realm) {
  const groups = await groupNames(realm);
  formDialog({
    title: 'Add a group',
    submitLabel: 'Add',
    fields: [{ name: 'name', label: 'Name', isRequired: true }, groupsField('Member of', groups)],
    action: async (group) => {
      await api.post(`${realmPath(realm)}/groups`, group);
      return `Added group ${group.name}.`;
    },
  });
}

async function editGroup(realm, group) {
  const groups = await groupNames(realm);
  const fields = [groupsField('Member of', groups.filter((name) => name !== group.name), group.groups), metaField(group.meta)];
  formDialog({
    title: `Edit ${group.name}`,
    fields,
    action: async (values) => {
      await api.put(path`/realms/${realm}/groups/${group.name}`, changedValues(fields, values));
      return `Updated group ${group.name}.`;
    },
  });
}

export const groupsPage = {
  id: 'groups',
  title: 'Groups',
  icon: 'people',
  description: 'Members inherit the grants of their groups.',
  isPerRealm: true,
  open({ realm }) {
    const groups = new Resource(() => fetchGroups(realm));
    const remove = ({ name }) =>
      confirmDeletion('group', name, () => path`/realms/${realm}/groups/${name}`, 'Its members are kept.');
    return {
      resources: [groups],
      actions: () => button('Add group', 'plus-lg', () => addGroup(realm)),
      view: filteredTable(groups, {
        noun: 'group',
        key: (group) => group.name,
        text: (group) => group.name,
        columns: [
          { title: 'Name', cell: (group) => html`<strong>${group.name}</strong>` },
          { title: 'Member of', cell: (group) => badges(group.groups) },
          { title: 'Metadata', cell: (group) => badges(Object.keys(group.meta ?? {})) },
        ],
        actions: (group) => html`
          ${iconButton(`Delete ${group.name}`, 'trash', () => remove(group))}
          ${iconButton(`Edit ${group.name}`, 'pencil', () => editGroup(realm, group))}`,
        empty: emptyState('people', 'No groups', 'Add a group to give several users the same grants.'),
      }),
    };
  },
};
