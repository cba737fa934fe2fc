// The frame around every page: navigation, header and page title.

import { currentLogin, logOut, tenantRealm, unansweredNodes, withMasterAlias } from '../core/api.js';
import { plural } from '../core/format.js';
import { activeAlarms, monitor, monitoredNodes } from '../core/monitor.js';
import { ALL_REALMS, realms } from '../core/realms.js';
import { link, navigate } from '../core/router.js';
import { currentTheme, toggleTheme } from '../core/theme.js';
import { html, keyed, nothing, update } from '../core/view.js';
import { alert, icon, iconButton, loadingState, status } from './elements.js';
import { toast } from './overlays.js';
import { unansweredWarning } from './report.js';

let isMenuOpen = false;

function setMenuOpen(isOpen) {
  isMenuOpen = isOpen;
  update();
}

export function brand() {
  return html`<div class="brand"><img src="logo.svg" alt="" width="30" height="30">Patchbay</div>`;
}

export function themeButton() {
  return currentTheme() === 'dark'
    ? iconButton('Use the light theme', 'sun', toggleTheme)
    : iconButton('Use the dark theme', 'moon-stars', toggleTheme);
}

function sidebar(sections, currentEntry) {
  return html`
    <nav class="sidebar ${isMenuOpen ? 'open' : ''}" aria-label="Main" @click=${() => setMenuOpen(false)}>
      ${brand()}
      ${Object.entries(sections).map(([section, entries]) => html`
        <div class="nav-section">${section}</div>
        ${entries.map((pages) => html`
          <a href=${link(pages[0].id)} title=${pages.map((page) => page.title).join(', ')}
             aria-current=${pages === currentEntry ? 'page' : nothing}>
            ${icon(pages[0].icon)} ${pages[0].title}
          </a>`)}`)}
    </nav>`;
}

function pageTabs(pages, currentId) {
  return html`
    <nav class="nav nav-underline page-tabs" aria-label="Related pages">
      ${pages.map((page) => html`
        <a class="nav-link ${page.id === currentId ? 'active' : ''}" href=${link(page.id)}
           aria-current=${page.id === currentId ? 'page' : nothing}>${page.title}</a>`)}
    </nav>`;
}

function health() {
  if (monitor.error) {
    return monitor.error.status ? status('No metrics', 'secondary') : status('Unreachable', 'danger');
  }
  const alarms = activeAlarms();
  if (!alarms) {
    return status('Connecting', 'secondary');
  }
  if (alarms.length) {
    return status(plural(alarms.length, 'alarm'), alarms[0].level);
  }
  return status(monitoredNodes() ? 'No alarms' : 'No alarms on this node', 'success');
}

function header() {
  const onLogOut = () => logOut().catch((error) => toast(`The login was not revoked. ${error.message}`, true));
  return html`
    <header class="topbar">
      <span class="d-lg-none">${iconButton('Menu', 'list', () => setMenuOpen(!isMenuOpen))}</span>
      <a class="health text-truncate" href=${link('overview')}>${tenantRealm() ?? health()}</a>
      <span class="mono text-body-secondary d-none d-sm-inline">${location.host}</span>
      <span class="ms-auto text-truncate">${icon('person-circle')} ${currentLogin()?.authid}</span>
      ${themeButton()}
      ${iconButton('Log out', 'box-arrow-right', onLogOut)}
    </header>`;
}

function realmPicker(page, realm) {
  const onChange = (event) => navigate(page.id, { realm: event.target.value });
  const uris = new Set([...page.allowsAllRealms ? [ALL_REALMS] : [], ...realms.data?.map(({ uri }) => uri) ?? [], realm]);
  // A user who may not list the realms can still name one.
  return html`
    <div class="input-group realm-picker">
      <label class="input-group-text" for="realm-picker">Realm</label>
      ${realms.data ? html`
        <select id="realm-picker" class="form-select" @change=${onChange}>
          ${[...uris].map((uri) => html`
            <option .value=${uri} .selected=${uri === realm}>${uri === ALL_REALMS ? 'All realms' : withMasterAlias(uri)}</option>`)}
        </select>` : html`<input id="realm-picker" class="form-control" .value=${withMasterAlias(realm)} @change=${onChange}>`}
    </div>`;
}

function content({ page, realm, instance }) {
  return keyed(instance, html`
    <div class="page-header">
      <div>
        <h1>${instance?.title ?? page.title}</h1>
        <p>${withMasterAlias(instance?.description ?? page.description)}</p>
      </div>
      <div class="actions">${realm && !tenantRealm() ? realmPicker(page, realm) : nothing}${instance?.actions?.()}</div>
    </div>
    ${monitor.error?.status === 0
      ? alert('The router does not respond. The data may be out of date; the console keeps trying.')
      : nothing}
    ${unansweredWarning({ unanswered_nodes: unansweredNodes() })}
    ${instance ? instance.view() : loadingState()}`);
}

export function shell(sections, current) {
  const id = current.page.parent ?? current.page.id;
  const entry = Object.values(sections).flat().find((pages) => pages.some((page) => page.id === id));
  return html`
    ${sidebar(sections, entry)}
    <div class="workspace">
      ${header()}
      <main tabindex="-1">${entry?.length > 1 ? pageTabs(entry, id) : nothing}${content(current)}</main>
    </div>`;
}
