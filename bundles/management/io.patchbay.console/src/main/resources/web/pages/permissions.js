import { api, withMasterAlias } from '../core/api.js';
import { sentence } from '../core/format.js';
import { realmPath } from '../core/realms.js';
import { Resource } from '../core/resource.js';
import { html, nothing } from '../core/view.js';
import { badges, button, card, emptyState, icon, loaded } from '../ui/elements.js';
import { Form } from '../ui/form.js';
import { table } from '../ui/table.js';
import { GRANT_COLUMNS, MATCH_POLICIES, addGrant, grantKey } from './grants.js';

const MATCHING_GRANTS = {
  key: (grant) => grantKey(grant) + grant.realm + grant.permissions,
  columns: [...GRANT_COLUMNS, { title: 'Defined in', cell: (grant) => withMasterAlias(grant.realm) }],
  empty: nothing,
};

function verdict(realm, { request, allowed, reason, message, roles, grants, nearest }) {
  const { authid, authrole, permission, uri, match } = request;
  const role = authid === 'anonymous' ? authrole ?? authid : `user/${authid}`;
  const allow = () => addGrant(realm, { roles: [role], uri, match, permissions: [permission] });
  return html`
    <div class="card-body flex-grow-0">
      <div class="verdict alert alert-${allowed ? 'success' : 'danger'}" role="status">
        ${icon(allowed ? 'shield-fill-check' : 'shield-fill-x')}
        <div><strong>${allowed ? 'Allowed' : 'Denied'}</strong><div>${sentence(message)}.</div></div>
      </div>
      <div class="d-flex align-items-center justify-content-between gap-3">
        <span>Active roles: ${badges(roles, 'none')}</span>
        ${reason === 'no_grant' ? button('Add a grant', 'plus-lg', allow, 'default') : nothing}
      </div>
    </div>
    ${table(grants, MATCHING_GRANTS)}
    ${nearest ? html`
      <h3 class="h6 px-3">The nearest grant that does not match</h3>
      ${table([nearest], MATCHING_GRANTS)}` : nothing}`;
}

export const permissionsPage = {
  id: 'permissions',
  title: 'Permission check',
  icon: 'shield-check',
  description: 'Find out which rule allows or denies an action.',
  isPerRealm: true,
  open({ realm, authid, authrole, permission = 'wamp.call', uri, match = 'exact' }) {
    let request = authid && uri ? { authid, authrole, permission, uri, match } : null;
    const result = new Resource(async () =>
      request && { request, ...await api.get(`${realmPath(realm)}/permission_check`, request) });
    const form = new Form([
      { name: 'authid', label: 'User', value: authid, isRequired: true, help: 'A username or "anonymous".' },
      { name: 'permission', label: 'Permission', value: permission, isRequired: true,
        help: 'For example wamp.call, wamp.register, wamp.publish or wamp.subscribe.' },
      { name: 'uri', label: 'Procedure or topic', value: uri, placeholder: 'com.example.add', isRequired: true },
      { name: 'match', label: 'Match', type: 'select', options: MATCH_POLICIES, value: match, isHalfWidth: true },
      { name: 'authrole', label: 'Role', value: authrole, placeholder: 'All roles', isHalfWidth: true },
    ], (values) => {
      request = { ...values, authrole: values.authrole || null };
      result.data = undefined;
      return result.load();
    });
    const placeholder = emptyState('shield-check', 'Nothing checked yet', 'Enter a user, a permission and a URI.');
    return {
      resources: [result],
      view: () => html`
        <div class="columns wide-right">
          ${card('Request', html`<div class="card-body">${form.view('Check')}</div>`)}
          ${card('Decision', loaded(result, (data) => (data ? verdict(realm, data) : placeholder)))}
        </div>`,
    };
  },
};
